import { fireInPool } from '@lictor/client-agent/internal';
import type { RuntimeConfig } from '@lictor/config';
import { createServer, createServerConfig } from '@lictor/server';
import { countProxies, type DatacenterDirectory } from '@lictor/server/internal';
import { candidatesOf } from '../gossip/servers.ts';
import { createPeeringService } from './peering-service.ts';
import { withLocalWaits } from './local-waits.ts';
import type { NodeRole, RoleDeps } from './role.ts';
import { rpcTlsIfUsed } from './rpc-tls.ts';
import { serverStats } from './stats.ts';

/** Creates the role of a server, which keeps the replicated state and votes in Raft. @throws LictorError for TLS files that cannot be used */
export function createServerRole(
  config: RuntimeConfig,
  { lan, datacenters, keyrings, serverTiming, machine, rpcTls, ...deps }: RoleDeps,
): NodeRole {
  const { serverSettings } = config;
  // Without gossip no other server can find this one, so it does not listen for them.
  const network = lan === undefined ? null : { ...serverSettings.network, tls: rpcTlsIfUsed(config, rpcTls) };
  const acl = config.aclEnabled
    ? { ...config.aclOptions, defaultPolicy: config.aclDefaultPolicy, primaryDatacenter: config.primaryDatacenter }
    : null;
  const server = createServer(createServerConfig({ ...config, ...serverSettings, network, acl, ...serverTiming }), {
    ...deps,
    routeTo: machine.routeTo,
    wrapStorage: machine.wrapStorage,
    ...(lan !== undefined && { candidates: candidatesOf(lan), pool: lan, fireEvent: (event) => fireInPool(lan, event) }),
    ...(datacenters !== undefined && { datacenters }),
    ...(keyrings !== undefined && { keyrings }),
  });
  return {
    rpc: server.port,
    ...(server.peering && { sniService: createPeeringService(server.peering, config, deps) }),
    cacheRpc: withLocalWaits(server.port, config.datacenter, () => server.consensus.isLeader),
    leader: server.consensus,
    countProxies: () => countProxies(server.store.plainReader()),
    start: () => server.start(),
    leave: () => server.leave(),
    stop: () => server.stop(),
    reload: (next, material) => {
      server.reloadTls(material);
      server.setSnapshotLimits(next.serverSettings);
    },
    onServersFound: (listener) => server.consensus.onLeaderChange(listener),
    stats: () => serverStats(config, server, countDatacenters(datacenters)),
  };
}

/** Returns at least 1, because the directory is empty without a WAN pool. */
function countDatacenters(directory: DatacenterDirectory | undefined): number {
  return Math.max(1, new Set(directory?.servers().map(({ datacenter }) => datacenter)).size);
}
