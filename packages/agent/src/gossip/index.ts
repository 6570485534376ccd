import { findServers, memberName, retryJoin } from '@lictor/client-agent/internal';
import type { JoinConfig, RuntimeConfig } from '@lictor/config/internal';
import type { GossipPool } from '@lictor/gossip';
import type { DatacenterDirectory, GatewayFederation, GossipKeyrings } from '@lictor/server/internal';
import { createPool, type PoolDeps } from './create-pool.ts';
import { discoverAddresses } from './discover.ts';
import { Federation } from './federation.ts';
import { keyringsOf } from './keyrings.ts';
import { MemberSnapshotStore } from './member-snapshot-store.ts';
import { datacentersOf } from './servers.ts';
import { floodJoin, floodLeave } from './wan-flood.ts';

/** This agent's membership: the LAN pool and, on servers, the WAN pool. */
export interface Gossip {
  readonly pools: { readonly lan: GossipPool; readonly wan?: GossipPool };
  /** Undefined without a WAN pool. */
  readonly datacenters: DatacenterDirectory | undefined;
  /** Present when other datacenters are reached through their mesh gateways. */
  readonly federation?: GatewayFederation | undefined;
  readonly keyrings: GossipKeyrings;
  /** Whether the node was a living member of the LAN pool when this agent last ran. */
  readonly wasMember?: (name: string) => boolean;
  /** Joins the configured addresses. Resolves with true when a member has answered, with false when all attempts were used up. */
  join(): Promise<boolean>;
  /** Resolves when this agent knows another member of the LAN pool, or at once when no member is to be joined. */
  readonly inPool: Promise<void>;
  /** Tells the other members that this agent leaves for good. */
  leave(): Promise<void>;
  stop(): Promise<void>;
}

interface StartedPool {
  readonly pool: GossipPool;
  readonly join: JoinConfig;
  readonly port: number;
  /** Undefined when nothing is kept on disk. */
  readonly snapshotStore: MemberSnapshotStore | undefined;
}

/** Starts the pools, each with this agent as its only member. @throws LictorError, GossipError when a port is taken or a key cannot be used */
export async function startGossip(currentConfig: () => RuntimeConfig, { logger, ...deps }: PoolDeps): Promise<Gossip> {
  const config = currentConfig();
  const { lan, wan, federation: gateways } = config.gossip;
  const started: StartedPool[] = [];
  const stopping = new AbortController();
  const stop = async (): Promise<void> => {
    stopping.abort();
    for (const { snapshotStore } of started) snapshotStore?.stop();
    await Promise.all(started.map(({ pool }) => pool.stop()));
  };
  // Each search takes the entries of the current configuration, because a reload may have changed their credentials.
  const discoverFor = (pool: 'lan' | 'wan') => () =>
    discoverAddresses(currentConfig().gossip[pool]?.join.addresses ?? [], { ...deps, logger }, stopping.signal);
  const depsOf = (isWan: boolean): PoolDeps => ({ ...deps, logger: logger.named(isWan ? 'serf.wan' : 'serf.lan') });
  const start = async (isWan: boolean, given?: GossipPool): Promise<GossipPool> => {
    const poolConfig = isWan && wan !== null ? wan : lan;
    const pool = given ?? createPool(config, poolConfig, isWan, depsOf(isWan));
    const snapshotStore = config.dataDir === null ? undefined : new MemberSnapshotStore(pool, config.dataDir, isWan, { ...deps, logger });
    started.push({ pool, join: poolConfig.join, port: poolConfig.port, snapshotStore });
    await pool.start();
    return pool;
  };
  try {
    const lanPool = await start(false);
    const federation = wan && gateways ? new Federation(config, { ...wan, ...gateways }, lanPool, depsOf(true)) : undefined;
    const wanPool = wan === null ? undefined : await start(true, federation?.pool);
    const pools = { lan: lanPool, ...(wanPool !== undefined && { wan: wanPool }) };
    if (wanPool !== undefined) {
      const endJoining = floodJoin({ clock: deps.clock, logger, lan: lanPool, wan: wanPool, config });
      const endLeaving = floodLeave(lanPool, wanPool, (name) => memberName({ ...config, nodeName: name }, true));
      for (const end of [endJoining, endLeaving]) stopping.signal.addEventListener('abort', end, { once: true });
    }
    const inPool = Promise.withResolvers<void>();
    lanPool.onEvent((event) => event.type === 'join' && event.member.name !== lanPool.self.name && inPool.resolve());
    return {
      pools,
      inPool: inPool.promise,
      datacenters: wanPool === undefined ? undefined : datacentersOf(wanPool),
      federation,
      keyrings: keyringsOf(lanPool, wanPool),
      wasMember: (name) => started.some(({ pool, snapshotStore }) => pool === lanPool && snapshotStore?.wasMember(name) === true),
      join: async () => {
        for (const { snapshotStore } of started) void snapshotStore?.rejoin(config.gossip.rejoinsAfterLeave, stopping.signal);
        void federation?.followPrimary(() => currentConfig().gossip.federation?.primaryGateways ?? [], stopping.signal);
        const joined = started.map(async ({ pool, join, port }) => {
          const discover = discoverFor(pool === lanPool ? 'lan' : 'wan');
          const hasJoined = await retryJoin(join, { ...deps, logger, pool, discover, defaultPort: port }, stopping.signal);
          if (hasJoined && pool === lanPool) inPool.resolve();
          return hasJoined;
        });
        const hasJoined = (await Promise.all(joined)).every(Boolean);
        if (hasJoined && !config.server && !stopping.signal.aborted) {
          const { addresses, intervalMs } = lan.join;
          const discover = discoverFor('lan');
          const end = findServers({ ...deps, logger, pool: lanPool, addresses, discover, defaultPort: lan.port, intervalMs });
          stopping.signal.addEventListener('abort', end, { once: true });
        }
        return hasJoined;
      },
      leave: async () => {
        stopping.abort();
        for (const { snapshotStore } of started) snapshotStore?.noteLeave();
        await Promise.all(started.map(({ pool }) => pool.leave()));
      },
      stop,
    };
  } catch (thrown) {
    await stop();
    throw thrown;
  }
}
