import { type Logger, silentMetrics } from '@lictor/base';
import { systemClock, systemRandom } from '@lictor/base/system';
import type { Agent } from '@lictor/client-agent/internal';
import type { RuntimeConfig } from '@lictor/config/internal';
import { NodeProxy, type NodeProxyDeps, type ProxyStatus, registrationsAt } from '@lictor/proxy/internal';
import type { ClientConfig } from '@lictor/sdk';
import { SharedConnections } from '@lictor/sdk/internal';
import type { Io } from '../../framework/io.ts';
import { containProxyFaults } from '../../threads/contain-faults.ts';
import { standardStreamsOf } from '../proxy/setup.ts';
import { ownApi } from './own-api.ts';

/** The drain follows the agent's leave, and both must fit into the time that a service manager allows for a stop. */
const DRAIN_TIMEOUT_MS = 5000;

/** What a command other than `agent` changes about its proxies. */
export interface ProxyOverrides extends Pick<NodeProxyDeps, 'accessLog' | 'socketsOf'> {
  readonly drainTimeoutMs?: number;
}

/**
 * Serves the agent's sidecars and gateways in its own process. Each proxy asks the agent's HTTP API with the token of its registration, so
 * it passes the same checks as a proxy outside.
 */
export class AgentNodeProxy {
  readonly #io: Io;
  readonly #logger: Logger;
  #running: { readonly proxy: NodeProxy; readonly connections: SharedConnections } | undefined;

  constructor(io: Io, logger: Logger) {
    this.#io = io;
    this.#logger = logger;
  }

  start(agent: Agent, { drainTimeoutMs = DRAIN_TIMEOUT_MS, ...overrides }: ProxyOverrides = {}): void {
    const io = this.#io;
    const { except = [], adminAddress = '' } = agent.config().nodeProxy ?? {};
    const connections = new SharedConnections(apiForProxies(agent.config()));
    const registrations = {
      ...registrationsAt(connections, ({ ID }) => agent.registrationToken(ID)),
      list: async () => [...agent.services.list().values()].filter(({ Kind }) => Kind !== ''),
      isGone: async () => true,
    };
    const outputs = { logger: this.#logger, metrics: silentMetrics, standardStreams: standardStreamsOf(io) };
    const proxy = new NodeProxy(
      { except, drainTimeoutMs, environment: io.env, ...(adminAddress !== '' && { prometheusBindAddr: adminAddress }) },
      { registrations, clock: systemClock, random: systemRandom, ...outputs, ...overrides },
    );
    this.#running = { proxy, connections };
    containProxyFaults(io);
    proxy.start();
  }

  statusOf(proxyId: string): ProxyStatus | undefined {
    return this.#running?.proxy.statusOf(proxyId);
  }

  /** Reads the agent's own certificate again, which the proxies present to an HTTPS port with `verify_incoming`. */
  reload(config: RuntimeConfig): void {
    const api = apiForProxies(config);
    if (api.tls?.certFile !== undefined) this.#running?.connections.renew(api);
  }

  /** Drains the proxies. They need the agent's API until then. */
  async stop(): Promise<void> {
    await this.#running?.proxy.stop();
    await this.#running?.connections.close();
  }
}

/** Prefers a Unix socket, whose connections do not count towards `limits.http_max_conns_per_client`. */
function apiForProxies(config: RuntimeConfig): ClientConfig {
  const sockets = config.httpListen.filter((address) => 'socketPath' in address);
  return ownApi(sockets.length > 0 ? { ...config, httpListen: sockets } : config);
}
