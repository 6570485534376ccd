import { ServerList, ServerRouter } from '@lictor/client-agent/internal';
import type { RuntimeConfig } from '@lictor/config/internal';
import type { GossipPool } from '@lictor/gossip';
import { createAgentCalls } from '@lictor/server/agent-rpc';
import { serverSourceOf } from '../gossip/servers.ts';
import { createAutoConfigEnrollment } from './auto-config/enrollment.ts';
import { createAutoEncryptClient, createAutoEncryptEnrollment } from './auto-encrypt-client.ts';
import type { NodeRole, RoleDeps } from './role.ts';
import { rpcTlsIfUsed } from './rpc-tls.ts';
import { clientStats } from './stats.ts';

/** Creates the role of a client agent, which sends its calls to the servers. @throws LictorError for TLS files that cannot be used */
export function createClientRole(config: RuntimeConfig, lan: GossipPool, { logger: parent, machine, ...deps }: RoleDeps): NodeRole {
  const logger = parent.named('client');
  const enrollDeps = { ...deps, machine, logger: parent.named('auto_config') };
  const enrollment = createAutoEncryptEnrollment(deps.currentConfig) ?? createAutoConfigEnrollment(config, lan, enrollDeps);
  const enrolled = enrollment && createAutoEncryptClient(config, lan, enrollment, enrollDeps);
  const calls = enrolled?.calls ?? createAgentCalls(rpcTlsIfUsed(config, deps.rpcTls), { ...deps, logger });
  const servers = new ServerList({
    ...deps,
    logger,
    source: serverSourceOf(lan),
    onRebalance: ({ address }) => calls.keepSubscriptionsAt?.(machine.routeTo(address)),
  });
  const { rpcHoldMs: holdMs, defaultQueryTimeMs: defaultWaitMs, maxQueryTimeMs: maxWaitMs } = config;
  const limit = { rate: config.limits.rpcRate, burst: config.limits.rpcMaxBurst };
  let clientTimeoutMs = config.limits.rpcClientTimeoutMs;
  const rpc = new ServerRouter(
    { holdMs, defaultWaitMs, maxWaitMs, limit, clientTimeoutMs: () => clientTimeoutMs },
    { ...deps, logger, remote: { call: (address, ...call) => calls.call(machine.routeTo(address), ...call) }, servers },
  );
  return {
    rpc,
    ...(enrolled !== undefined && { httpsIdentity: enrolled.httpsIdentity }),
    start: async (signal) => {
      servers.start();
      await enrolled?.start(rpc, signal);
    },
    leave: () => Promise.resolve(),
    stop: () => {
      enrolled?.stop();
      servers.stop();
      return Promise.resolve(calls.close());
    },
    reload: ({ limits }, material) => {
      calls.reloadTls(material);
      clientTimeoutMs = limits.rpcClientTimeoutMs;
      limit.rate = limits.rpcRate;
      limit.burst = limits.rpcMaxBurst;
    },
    onServersFound: (listener) => servers.onArrival(listener),
    stats: () => clientStats(config, servers.all().length),
  };
}
