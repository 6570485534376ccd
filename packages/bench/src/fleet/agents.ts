import { atMostAtATime, silentLogger, silentMetrics } from '@lictor/base';
import { systemClock } from '@lictor/base/system';
import { type CheckServiceNode, type ReadReply, type RpcMethod, type RpcRequest, Secret } from '@lictor/protocol/internal';
import { type AgentCalls, createAgentCalls } from '@lictor/server/agent-rpc';
import type { Scope } from '../targets/scope.ts';
import { type Fleet, type FleetMember, UPSTREAMS } from './fleet.ts';

type Read = { [M in RpcMethod]: readonly [M, RpcRequest<M>] }[RpcMethod];

const MAX_CONNECTING = 10;

/**
 * A simulated client agent for each node of a fleet. It has the real stream to one server, and the subscriptions that an agent holds for its
 * sidecars. It neither gossips nor requests certificates.
 */
export class FleetAgents {
  #expected: { readonly address: string; readonly missing: Set<FleetMember>; readonly resolve: () => void } | undefined;
  readonly #fleet: Fleet;
  readonly #streams: readonly { readonly calls: AgentCalls; readonly address: string; readonly members: readonly FleetMember[] }[];

  constructor(fleet: Fleet, scope: Scope) {
    const { servers } = fleet.cluster;
    this.#fleet = fleet;
    this.#streams = [...Map.groupBy(fleet.members, ({ node }) => node).values()].map((members, at) => {
      const calls = createAgentCalls(null, { clock: systemClock, logger: silentLogger, metrics: silentMetrics });
      scope.defer(() => calls.close());
      return { calls, members, address: servers[at % servers.length]!.rpcAddress };
    });
  }

  async connect(): Promise<void> {
    const inTurn = atMostAtATime(MAX_CONNECTING);
    await Promise.all(this.#streams.map(({ calls, address }) => inTurn(() => calls.call(address, 'Status.Leader', {}, {}))));
  }

  async subscribe(): Promise<void> {
    const inTurn = atMostAtATime(MAX_CONNECTING);
    await Promise.all(
      this.#streams.map(({ calls, address, members }) =>
        inTurn(() => Promise.all(members.flatMap((member) => readsOf(member).map((read) => this.#follow(calls, address, member, read))))),
      ),
    );
  }

  /** Makes a change, and resolves when each sidecar's agent has an instance with that address for it. */
  async receive(address: string, change: () => Promise<unknown>): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#expected = { address, missing: new Set(this.#fleet.members), resolve };
    await change();
    await promise;
  }

  async #follow(calls: AgentCalls, address: string, member: FleetMember, [method, request]: Read): Promise<void> {
    let reply: ReadReply<unknown>;
    // A follower that lags forwards the read, which then has no updates.
    do reply = (await calls.call(address, method, request, { token: new Secret(member.token), wantsUpdates: true })) as typeof reply;
    while (reply.updates === undefined);
    if (method !== 'Health.ServiceNodes') return;
    reply.updates.follow({ onUpdate: ({ value }) => this.#take(member, value as CheckServiceNode[]), onEnd: () => undefined });
  }

  #take(member: FleetMember, instances: readonly CheckServiceNode[]): void {
    const expected = this.#expected;
    if (expected === undefined || !instances.some(({ Service }) => Service.Address === expected.address)) return;
    if (expected.missing.delete(member) && expected.missing.size === 0) expected.resolve();
  }
}

function readsOf({ service }: FleetMember): readonly Read[] {
  return [
    ['ACL.ResolveToken', { datacenter: 'dc1' }],
    ['ConnectCA.Roots', {}],
    ['ConfigEntry.Get', { kind: 'mesh', name: 'mesh' }],
    ['ConfigEntry.Get', { kind: 'proxy-defaults', name: 'global' }],
    ['ConfigEntry.Get', { kind: 'service-defaults', name: service }],
    ['ConfigEntry.ResolveServiceConfig', { service, upstreams: UPSTREAMS }],
    ['Intention.Match', { by: 'destination', names: [service], withDefault: true }],
    ['Peering.TrustBundles', { service }],
    ...UPSTREAMS.flatMap((upstream): Read[] => [
      ['DiscoveryChain.Get', { service: upstream, compileDatacenter: '' }],
      ['Health.ServiceNodes', { service: upstream, connect: true, filter: '' }],
    ]),
  ];
}
