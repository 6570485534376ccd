import { createSniService, type GrpcCall, type SniService } from '@lictor/api/internal';
import { silentMetrics } from '@lictor/base';
import { fireInPool } from '@lictor/client-agent/internal';
import type { RuntimeConfig } from '@lictor/config/internal';
import type { GossipPool } from '@lictor/gossip';
import { type AutoConfigReply, formatDuration, isServerMember } from '@lictor/protocol/internal';
import {
  countProxies,
  createServer,
  createServerConfig,
  type DatacenterDirectory,
  PEERING_GRPC,
  type PeeringPort,
} from '@lictor/server/internal';
import { measureDisk } from '../system-adapters.ts';
import { candidatesOf, memberPoolOf } from '../gossip/servers.ts';
import { snapshotPlanOf } from './snapshot-plan.ts';
import { createCaProviders } from './ca-providers.ts';
import { systemMemoryGauge } from './memory-gauge.ts';
import type { NodeRole, RoleDeps } from './role.ts';
import { rpcTlsIfUsed } from './rpc-tls.ts';
import { serverStats } from './stats.ts';

/** Creates the role of a server, which keeps the replicated state and votes in Raft. @throws LictorError for TLS files that cannot be used */
export function createServerRole(
  config: RuntimeConfig,
  { lan, wasMember, datacenters, keyrings, serverTiming, machine, rpcTls, currentConfig, ...deps }: RoleDeps,
): NodeRole {
  const { serverSettings } = config;
  // Without gossip no other server can find this one, so it does not listen for them.
  const network = lan === undefined ? null : { ...serverSettings.network, tls: rpcTlsIfUsed(config, rpcTls) };
  const acl = config.aclEnabled
    ? { ...config.aclOptions, defaultPolicy: config.aclDefaultPolicy, primaryDatacenter: config.primaryDatacenter }
    : null;
  const failed = Promise.withResolvers<Error>();
  const server = createServer(createServerConfig({ ...config, ...serverSettings, network, acl, ...serverTiming }), {
    ...deps,
    snapshotPlan: snapshotPlanOf(currentConfig),
    caProviders: createCaProviders(config.connect, deps),
    routeTo: machine.routeTo,
    wrapStorage: machine.wrapStorage,
    measureDisk: machine.measureDisk ?? measureDisk,
    memory: machine.memory ?? systemMemoryGauge(),
    onFailure: failed.resolve,
    ...(lan !== undefined && {
      candidates: candidatesOf(lan),
      pool: memberPoolOf(lan, wasMember),
      fireEvent: (event) => fireInPool(lan, event),
    }),
    ...(lan !== undefined && { clientSettings: () => clientSettingsOf(config, lan) }),
    ...(datacenters !== undefined && { datacenters }),
    ...(keyrings !== undefined && { keyrings }),
  });
  return {
    rpc: server.port,
    ...(server.peering && { sniService: createPeeringService(server.peering, config, deps) }),
    leader: server.consensus,
    countProxies: () => countProxies(server.store.plainReader()),
    failed: failed.promise,
    vitals: () => server.vitals(),
    start: () => server.start(),
    leave: () => server.leave(),
    stop: () => server.stop(),
    reload: (next, material) => {
      server.reloadTls(material);
      server.setSnapshotLimits(next.serverSettings);
      server.setRequestLimits(next.serverSettings.requestLimits);
    },
    onServersFound: (listener) => server.consensus.onLeaderChange(listener),
    stats: () => serverStats(config, server, countDatacenters(datacenters)),
  };
}

/** Returns at least 1, because the directory is empty without a WAN pool. */
function countDatacenters(directory: DatacenterDirectory | undefined): number {
  return Math.max(1, new Set(directory?.servers().map(({ datacenter }) => datacenter)).size);
}

/** Creates the gRPC service on `ports.grpc_tls` that hands the streams of peered clusters to the server. */
function createPeeringService(port: PeeringPort, config: RuntimeConfig, { clock, logger }: Pick<RoleDeps, 'clock' | 'logger'>): SniService {
  const { service, method, maxMessageBytes } = PEERING_GRPC;
  const serve = (call: GrpcCall): Promise<void> => {
    // The server authenticates the stream itself: it closes a stream whose first message has no valid peering secret.
    call.markAuthorized();
    return new Promise((close) => port.accept({ incoming: messagesOf(call), send: (message) => call.send(message), close }));
  };
  return createSniService(
    {
      secureContextFor: (name) => port.secureContextFor(name),
      services: { [service]: { [method]: serve } },
      settings: config.grpc,
      maxMessageBytes,
    },
    // Metrics are off, because this service would overwrite the gauge of gRPC streams that the agent's other services set.
    { clock, logger: logger.named('grpc'), metrics: silentMetrics },
  );
}

async function* messagesOf(call: GrpcCall): AsyncGenerator<Uint8Array> {
  for (let message = await call.read(); message !== undefined; message = await call.read()) yield message;
}

/** The options that a server hands to client agents. Those of gossip come from the pool, whose servers and keys change while it runs. */
function clientSettingsOf(config: RuntimeConfig, lan: GossipPool): Pick<AutoConfigReply, 'Settings' | 'Secrets'> {
  const { gossip, aclOptions } = config;
  const servers = lan.members().filter((member) => isServerMember(member) && member.status !== 'left');
  const [key] = lan.keyring.own();
  return {
    Settings: {
      primary_datacenter: config.primaryDatacenter,
      retry_join: servers.map((member) => member.address).toSorted(),
      encrypt_verify_incoming: gossip.verifyIncoming,
      encrypt_verify_outgoing: gossip.verifyOutgoing,
      ...(config.defaultIntentionPolicy !== '' && { default_intention_policy: config.defaultIntentionPolicy }),
      'acl.enabled': config.aclEnabled,
      'acl.default_policy': config.aclDefaultPolicy,
      'acl.down_policy': aclOptions.downPolicy,
      'acl.token_ttl': formatDuration(aclOptions.tokenTtlMs),
      'acl.enable_key_list_policy': aclOptions.hasKeyListPolicy,
      'tls.internal_rpc.verify_server_hostname': config.internalRpcTls.verifyServerHostname,
    },
    Secrets: key === undefined ? {} : { encrypt: key.reveal() },
  };
}
