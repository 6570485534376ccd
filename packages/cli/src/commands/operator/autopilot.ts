import { formatDuration } from '@lictor/protocol/internal';
import {
  ApiError,
  type AutopilotConfiguration,
  type AutopilotHealth,
  type AutopilotServer,
  type AutopilotState,
  type LictorClient,
  type QueryOptions,
  type ServerHealth,
} from '@lictor/sdk';
import { CommandFailure, defineApiCommand, EXIT, withErrorPrefix } from '../../framework/command.ts';
import { booleanFlag, durationFlag, formatFlag, integerFlag, stringFlag } from '../../framework/flags.ts';
import { consistencyOf, serverFlags } from '../../framework/http-flags.ts';
import { print } from '../../framework/io.ts';
import { columnize } from '../../text/columns.ts';

const HEALTH_HEADER = ['Node', 'ID', 'Address', 'Status', 'Healthy', 'Voter', 'Leader', 'Last Contact', 'Last Index', 'Stable Since'];

export const getConfigCommand = defineApiCommand({
  usage: `
Usage: {program} operator autopilot get-config [options]

  Prints the settings of Autopilot, which watches and removes servers.
`,
  flags: serverFlags,
  takesNoArguments: true,
  run: async ({ flags, io, client }) => {
    const config = await withErrorPrefix('Error querying Autopilot configuration', () =>
      client().operator.autopilotConfiguration(consistencyOf(flags)),
    );
    print(io, `CleanupDeadServers = ${config.CleanupDeadServers}`);
    print(io, `LastContactThreshold = ${config.LastContactThreshold}`);
    print(io, `MaxTrailingLogs = ${config.MaxTrailingLogs}`);
    print(io, `MinQuorum = ${config.MinQuorum}`);
    print(io, `ServerStabilizationTime = ${config.ServerStabilizationTime}`);
    print(io, `RedundancyZoneTag = ${JSON.stringify(config.RedundancyZoneTag)}`);
    print(io, `DisableUpgradeMigration = ${config.DisableUpgradeMigration}`);
    print(io, `UpgradeVersionTag = ${JSON.stringify(config.UpgradeVersionTag)}`);
  },
});

export const setConfigCommand = defineApiCommand({
  usage: `
Usage: {program} operator autopilot set-config [options]

  Changes the given settings of Autopilot and keeps the others. The command
  fails if the settings change at the same time.

      $ {program} operator autopilot set-config -min-quorum=3
`,
  flags: {
    ...serverFlags,
    'cleanup-dead-servers': booleanFlag('Remove failed servers from the Raft group while enough servers remain. A new cluster has true.'),
    'max-trailing-logs': integerFlag(
      'Treat a server as unhealthy if it is more than this many log entries behind the leader. A new cluster has 250.',
    ),
    'min-quorum': integerFlag('Do not remove failed servers if fewer voters than this would remain. A new cluster has 0.'),
    'last-contact-threshold': durationFlag(
      'Treat a server as unhealthy if it has not heard from the leader for this long. A new cluster has 200ms.',
    ),
    'server-stabilization-time': durationFlag(
      'Promote a new server to voter after it has been healthy for this long. A new cluster has 10s.',
    ),
    'redundancy-zone-tag': stringFlag('Store this setting of Consul Enterprise. It has no effect.'),
    'disable-upgrade-migration': booleanFlag('Store this setting of Consul Enterprise. It has no effect.'),
    'upgrade-version-tag': stringFlag('Store this setting of Consul Enterprise. It has no effect.'),
  },
  takesNoArguments: true,
  run: async ({ flags, given, io, client }) => {
    const { operator } = client();
    const current = await withErrorPrefix('Error querying Autopilot configuration', () => operator.autopilotConfiguration());
    const changes: Partial<AutopilotConfiguration> = {
      ...(given.has('cleanup-dead-servers') ? { CleanupDeadServers: flags['cleanup-dead-servers'] } : {}),
      ...(given.has('max-trailing-logs') ? { MaxTrailingLogs: flags['max-trailing-logs'] } : {}),
      ...(given.has('min-quorum') ? { MinQuorum: flags['min-quorum'] } : {}),
      ...(given.has('last-contact-threshold') ? { LastContactThreshold: formatDuration(flags['last-contact-threshold']) } : {}),
      ...(given.has('server-stabilization-time') ? { ServerStabilizationTime: formatDuration(flags['server-stabilization-time']) } : {}),
      ...(given.has('redundancy-zone-tag') ? { RedundancyZoneTag: flags['redundancy-zone-tag'] } : {}),
      ...(given.has('disable-upgrade-migration') ? { DisableUpgradeMigration: flags['disable-upgrade-migration'] } : {}),
      ...(given.has('upgrade-version-tag') ? { UpgradeVersionTag: flags['upgrade-version-tag'] } : {}),
    };
    const isSet = await withErrorPrefix('Error setting Autopilot configuration', () =>
      operator.setAutopilotConfiguration({ ...current, ...changes }, { cas: current.ModifyIndex }),
    );
    print(io, isSet ? 'Configuration updated!' : 'Configuration could not be atomically updated, please try again');
    return isSet ? EXIT.ok : EXIT.failure;
  },
});

/** Lictor's own command; Consul has only the HTTP endpoint. */
export const healthCommand = defineApiCommand({
  usage: `
Usage: {program} operator autopilot health [options]

  Shows the health of each server. The exit code is 2 if a server is unhealthy,
  so that scripts can wait for a healthy cluster.
`,
  flags: { ...serverFlags, format: formatFlag },
  takesNoArguments: true,
  run: async ({ flags, io, client }) => {
    const health = await withErrorPrefix('Error querying Autopilot health', () => client().operator.autopilotHealth(consistencyOf(flags)));
    if (flags.format !== 'pretty' && flags.format !== 'json') throw new CommandFailure(`Unknown format: ${flags.format}`);
    print(io, flags.format === 'json' ? JSON.stringify(health, undefined, '    ') : formatHealth(health));
    return health.Healthy ? EXIT.ok : EXIT.other;
  },
});

export const stateCommand = defineApiCommand({
  usage: `
Usage: {program} operator autopilot state [options]

  Shows the role and health of each server, and how many servers can fail
  without an outage.
`,
  flags: { ...serverFlags, format: formatFlag },
  takesNoArguments: true,
  run: async ({ flags, io, client }) => {
    const state = await withErrorPrefix('Error querying Autopilot state', () => readState(client().operator, consistencyOf(flags)));
    if (flags.format !== 'pretty' && flags.format !== 'json') throw new CommandFailure(`Unknown format: ${flags.format}`);
    print(io, flags.format === 'json' ? JSON.stringify(state, undefined, '    ') : formatState(state));
  },
});

function formatHealth(health: AutopilotHealth): string {
  const servers = health.Servers ?? [];
  return [
    `Healthy:           ${health.Healthy}`,
    `Failure Tolerance: ${health.FailureTolerance}`,
    '',
    columnize([HEALTH_HEADER, ...servers.map(healthRow)]),
  ].join('\n');
}

function healthRow(server: ServerHealth): string[] {
  const { Name, ID, Address, SerfStatus, Healthy, Voter, Leader, LastContact, LastIndex, StableSince } = server;
  return [Name, ID, Address, SerfStatus, String(Healthy), String(Voter), String(Leader), LastContact, String(LastIndex), StableSince];
}

/** Reads the state; Consul before 1.9 has only the health endpoint. */
async function readState(operator: LictorClient['operator'], options: QueryOptions): Promise<AutopilotState> {
  try {
    return await operator.autopilotState(options);
  } catch (error) {
    if (!(error instanceof ApiError) || error.status !== 404) throw error;
    return stateOf(await operator.autopilotHealth(options));
  }
}

function stateOf({ Healthy, FailureTolerance, Servers }: AutopilotHealth): AutopilotState {
  const servers = Servers.map((server): AutopilotServer => {
    const { SerfStatus: NodeStatus, Leader, Voter, ...shared } = server;
    return {
      ...shared,
      NodeStatus,
      Status: Leader ? 'leader' : Voter ? 'voter' : 'non-voter',
      NodeType: 'voter',
      ReadReplica: false,
      Meta: null,
    };
  });
  return {
    Healthy,
    FailureTolerance,
    OptimisticFailureTolerance: FailureTolerance,
    Leader: Servers.find(({ Leader }) => Leader)?.ID ?? '',
    Voters: Servers.filter(({ Voter }) => Voter).map(({ ID }) => ID),
    Servers: Object.fromEntries(servers.map((server) => [server.ID, server])),
  };
}

/** Formats the state. It ends with an empty line, as in Consul. */
function formatState(state: AutopilotState): string {
  return [
    `Healthy:                      ${state.Healthy}`,
    `Failure Tolerance:            ${state.FailureTolerance}`,
    `Optimistic Failure Tolerance: ${state.OptimisticFailureTolerance}`,
    `Leader:                       ${state.Leader}`,
    'Voters:',
    ...(state.Voters ?? []).map((id) => `   ${id}`),
    'Servers:',
    ...Object.keys(state.Servers)
      .sort()
      .flatMap((id) => formatServer(state.Servers[id] as AutopilotServer)),
    '',
  ].join('\n');
}

function formatServer(server: AutopilotServer): string[] {
  const meta = Object.entries(server.Meta ?? {}).sort(([left], [right]) => (left < right ? -1 : 1));
  return [
    `   ${server.ID}`,
    `      Name:            ${server.Name}`,
    `      Address:         ${server.Address}`,
    `      Version:         ${server.Version}`,
    `      Status:          ${server.Status}`,
    `      Node Type:       ${server.NodeType}`,
    `      Node Status:     ${server.NodeStatus}`,
    `      Healthy:         ${server.Healthy}`,
    `      Last Contact:    ${server.LastContact}`,
    `      Last Term:       ${server.LastTerm}`,
    `      Last Index:      ${server.LastIndex}`,
    ...(server.RedundancyZone ? [`      Redundancy Zone: ${server.RedundancyZone}`] : []),
    ...(server.UpgradeVersion ? [`      Upgrade Version: ${server.UpgradeVersion}`] : []),
    ...(server.ReadReplica ? ['      Read Replica:    true'] : []),
    ...(meta.length > 0 ? ['      Meta'] : []),
    ...meta.map(([key, value]) => `         ${JSON.stringify(key)}: ${JSON.stringify(value)}`),
  ];
}
