import { shuffled } from '@lictor/base';
import type { SliceQueue } from '@lictor/base/system';
import type { GrpcService } from '../grpc/call.ts';
import type { LeaderGuard } from '../grpc/leader-guard.ts';
import type { GrpcApiDeps } from './deps.ts';
import type { LiveServers } from './live-servers.ts';
import { requireToken, watching } from './methods.ts';

/** Streams the live servers to dataplanes. The order is random, because a dataplane connects to the first one. */
export function serverDiscoveryService(
  { permissions, random }: GrpcApiDeps,
  live: LiveServers,
  slices: SliceQueue,
  leaderGuard?: LeaderGuard,
): GrpcService {
  return {
    WatchServers: watching('hashicorp.consul.serverdiscovery.WatchServers', async ({ wan }, call, send) => {
      await requireToken(call, permissions);
      leaderGuard?.add(call);
      live.watch(call.signal, async (found) => {
        await slices.turn();
        const servers = found.map(({ id, version, address, wanAddress }) => ({ id, version, address: wan ? wanAddress : address }));
        await send({ servers: shuffled(servers, random) });
      });
    }),
  };
}
