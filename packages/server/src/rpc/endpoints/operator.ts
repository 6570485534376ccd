import { type AutopilotState, LictorError, type RaftConfiguration, rejected } from '@lictor/protocol/internal';
import type { Consensus } from '../../consensus/types.ts';
import { AUTOPILOT_SET_CONFIG, type SetAutopilotBody } from '../../fsm/commands/system.ts';
import { countUsage } from '../../queries/usage.ts';
import { AUTOPILOT_KEY, autopilotTable } from '../../state/tables/system.ts';
import type { AsyncReadEndpoint, AsyncReadEndpoints, ReadEndpoints, WriteEndpoints } from '../types.ts';

/** The part of autopilot that the endpoints use. */
export interface AutopilotOperations {
  state(): AutopilotState;
  /** Tells that an operator has removed a server, so that autopilot does not add it again at once. */
  noteRemoved(id: string): void;
}

export const operatorReads = {
  'Operator.Usage': (reader) => countUsage(reader),
  'Operator.AutopilotGetConfiguration': (reader) => {
    const config = reader.get(autopilotTable, AUTOPILOT_KEY);
    if (config === undefined) throw rejected('autopilot config not initialized yet');
    return config;
  },
} satisfies ReadEndpoints;
export const operatorAutopilotWrites = {
  'Operator.AutopilotSetConfiguration': async ({ config, cas }, context) => {
    for (const name of ['LastContactThreshold', 'ServerStabilizationTime'] as const) {
      if (config[name] < 0) throw new LictorError('invalid-argument', `Error parsing autopilot config: ${name} must not be negative`);
    }
    const body: SetAutopilotBody = { config, ...(cas === undefined ? {} : { cas }) };
    const { index, result } = await context.propose<boolean>(AUTOPILOT_SET_CONFIG, body);
    return { index, value: result };
  },
} satisfies WriteEndpoints;

type Servers = RaftConfiguration['Servers'];

export function createOperatorAutopilotAsyncReads(autopilot: AutopilotOperations) {
  const state: AsyncReadEndpoint<'Operator.AutopilotState'> = async () => ({ index: 1, value: autopilot.state() });
  return { 'Operator.AutopilotState': state } satisfies AsyncReadEndpoints;
}

export function createOperatorRaftAsyncReads(consensus: Consensus, autopilot: AutopilotOperations) {
  return {
    'Operator.RaftGetConfiguration': async () => ({ index: 1, value: withObserved(consensus.configuration(), autopilot) }),
  } satisfies AsyncReadEndpoints;
}

export function createOperatorRaftWrites(consensus: Consensus, autopilot: AutopilotOperations) {
  return {
    'Operator.RaftRemovePeer': async (request, { logger }) => {
      const { ID: id, Address: address } = findPeer(consensus, request);
      autopilot.noteRemoved(id);
      await consensus.removeServer(id);
      logger.warn('an operator removed a server from Raft', { id, address });
      return { index: consensus.appliedIndex, value: undefined };
    },
    'Operator.RaftTransferLeader': async ({ id }, { logger }) => {
      refuseTarget(id, consensus);
      // Read the index first: after the transfer this server applies entries of the new leader.
      const index = consensus.appliedIndex;
      logger.info('an operator transfers leadership', { to: id });
      await consensus.transferLeadership(id === '' ? undefined : id);
      return { index, value: undefined };
    },
  } satisfies WriteEndpoints;
}

/**
 * Adds what autopilot has observed. Only the leader's Raft knows the log positions of other servers; followers learn them from autopilot's
 * probes.
 */
function withObserved(configuration: RaftConfiguration, autopilot: AutopilotOperations): RaftConfiguration {
  const observed = autopilot.state().Servers;
  const servers: Servers = configuration.Servers.map((server) => {
    const known = observed[server.ID];
    if (known === undefined) return server;
    const isUnknown = known.NodeStatus === 'unknown';
    return {
      ...server,
      ...(isUnknown ? { Node: '(unknown)', ProtocolVersion: 'unknown' } : {}),
      LastIndex: server.LastIndex === 0 ? known.LastIndex : server.LastIndex,
    };
  });
  return { ...configuration, Servers: servers };
}

/** @throws LictorError `rejected`, with Consul's message */
function findPeer(consensus: Consensus, { id, address }: { readonly id?: string; readonly address?: string }): Servers[number] {
  const { Servers: servers } = consensus.configuration();
  const byId = id !== undefined && id !== '';
  const found = servers.find((server) => (byId ? server.ID === id : server.Address === address));
  if (found !== undefined) return found;
  const what = byId ? `id ${JSON.stringify(id)}` : `address ${JSON.stringify(address ?? '')}`;
  throw rejected(`${what} was not found in the Raft configuration`);
}

/** Rejects a transfer without a possible target. @throws LictorError with Consul's message */
function refuseTarget(id: string, consensus: Consensus): void {
  const { Servers: servers } = consensus.configuration();
  if (id === '') {
    if (servers.some((server) => server.Voter && !server.Leader)) return;
    throw rejected('cannot find peer');
  }
  const target = servers.find((server) => server.ID === id);
  if (target === undefined) throw rejected(`Could not find address for server id ${id}`);
  if (target.Leader) throw rejected('cannot transfer leadership to itself');
  if (!target.Voter) throw rejected(`cannot transfer leadership to server ${id}, which has no vote`);
}
