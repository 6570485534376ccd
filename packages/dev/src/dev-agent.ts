import { isIP, type Server } from 'node:net';
import { agentEnvironment, loadAgentConfig, type ProcessAgent, startProcessAgent } from '@lictor/agent/internal';
import type { LogFields, LogLevel } from '@lictor/base';
import { freePort, isPortFree, systemClock } from '@lictor/base/system';
import { type FetchedLayer, NOTHING_REQUESTED, type RuntimeConfig } from '@lictor/config/internal';
import { sidecarId } from '@lictor/mesh/internal';
import { isSameName } from '@lictor/protocol/internal';
import { type ListeningSockets, OWN_SOCKETS } from '@lictor/proxy/internal';
import { createClient, type LictorClient } from '@lictor/sdk';
import { LogHub, type LogHubOptions } from '@lictor/telemetry';
import type { DevHost, DevNodeProxy } from './host.ts';
import type { MeshEvents } from './mesh-events.ts';
import { DEV_HOST, type PlannedInstance } from './plan.ts';

export interface DevPorts {
  readonly http: number;
  readonly dns: number;
}

export interface DevAgentOptions extends Pick<DevHost, 'createNodeProxy'> {
  /** The ports to take if they are free. */
  readonly ports: DevPorts;
  readonly defaultPolicy: 'allow' | 'deny';
  readonly events: Pick<MeshEvents, 'onCall' | 'onLog'>;
  /** Gets each line of the log from the level `info` on. Default: the lines are discarded. */
  readonly onLine: ((line: string) => void) | undefined;
}

/** A server in memory with its node proxy. It has no gossip, RPC or gRPC port, and listens on the loopback address only. */
export class DevAgent {
  readonly ports: DevPorts;
  readonly client: LictorClient;
  /** Resolves when `lictor leave` has asked the agent to end. */
  readonly left: Promise<void>;
  readonly #running: ProcessAgent;
  readonly #proxy: DevNodeProxy;
  readonly #events: DevAgentOptions['events'];
  /** The servers of the proxies by their ports. */
  readonly #servers = new Map<number, Server>();

  static async start(options: DevAgentOptions): Promise<DevAgent> {
    const { onLine, events } = options;
    const writers = onLine === undefined ? [] : [{ write: onLine, flush: () => undefined }];
    const logs = new ObservedLog({ level: 'info', json: false, writers, clock: systemClock }, events);
    const startAt = async (ports: DevPorts): Promise<DevAgent> =>
      new DevAgent(ports, await startAgent(ports, options, logs), logs, options);
    const choose = async (port: number): Promise<number> => (port !== 0 && (await isPortFree(port)) ? port : freePort());
    // A project that starts at the same moment can take a port after it was seen to be free, and DNS also needs its port for UDP.
    return startAt({ http: await choose(options.ports.http), dns: await choose(options.ports.dns) }).catch(async () =>
      startAt({ http: await freePort(), dns: await freePort() }),
    );
  }

  private constructor(ports: DevPorts, running: ProcessAgent, logs: LogHub, { events, createNodeProxy }: DevAgentOptions) {
    this.ports = ports;
    this.client = createClient({ address: `${DEV_HOST}:${ports.http}`, ssl: false, webProxy: false });
    this.left = running.left;
    this.#running = running;
    this.#proxy = createNodeProxy(logs.logger('agent.proxy'));
    this.#events = events;
  }

  /** Starts the sidecars. Those that are registered by now start at once, and later ones within a second. */
  startProxies(): void {
    const sockets: ListeningSockets = {
      ...OWN_SOCKETS,
      listen: async (server, address, logger) => {
        await OWN_SOCKETS.listen(server, { ...address, host: isLoopback(address.host) ? address.host : DEV_HOST }, logger);
        this.#servers.set(address.port, server);
      },
    };
    this.#proxy.start(this.#running.agent, { drainTimeoutMs: 0, socketsOf: () => sockets, accessLog: (call) => this.#events.onCall(call) });
  }

  /** Returns the name of the service for which a proxy stands. */
  serviceOf(proxyId: string): string {
    return this.#running.agent.services.list().get(proxyId)?.Proxy.DestinationServiceName || proxyId;
  }

  /** Whether the sidecar of an instance accepts calls to all its upstreams. */
  hasListeners({ listeners }: PlannedInstance): boolean {
    return listeners.every((port) => this.#servers.get(port)?.listening === true);
  }

  /** Returns the awaited upstreams of which the sidecar knows no healthy instance. */
  missingUpstreams({ id, awaited }: PlannedInstance): readonly string[] {
    const known = this.#proxy.statusOf(sidecarId(id))?.Upstreams ?? [];
    const served = known.filter(({ Targets }) => Targets.some(({ Endpoints }) => Endpoints > 0));
    return awaited.filter((name) => !served.some(({ Name }) => isSameName(Name, name)));
  }

  async stop(): Promise<void> {
    await this.#proxy.stop();
    await this.client.close();
    await this.#running.stop();
  }
}

/** A log whose lines also reach the events, before they are formatted. */
class ObservedLog extends LogHub {
  readonly #events: Pick<MeshEvents, 'onLog'>;

  constructor(options: LogHubOptions, events: Pick<MeshEvents, 'onLog'>) {
    super(options);
    this.#events = events;
  }

  override write(level: LogLevel, module: string, message: string, fields: LogFields): void {
    super.write(level, module, message, fields);
    this.#events.onLog(level, message, fields);
  }
}

function startAgent({ http, dns }: DevPorts, { defaultPolicy }: DevAgentOptions, logs: LogHub): Promise<ProcessAgent> {
  const hcl = `
    node_name = "dev"
    log_level = "info"
    default_intention_policy = "${defaultPolicy}"
    check_update_interval = "0s"
    limits { http_max_conns_per_client = 2000 }
    ports { http = ${http} dns = ${dns} grpc = -1 grpc_tls = -1 serf_lan = -1 serf_wan = -1 }`;
  const load = (nodeId?: string, fetched?: FetchedLayer): RuntimeConfig =>
    loadAgentConfig({ ...NOTHING_REQUESTED, isDevMode: true, hclFragments: [hcl], fetched }, agentEnvironment, nodeId);
  const config = load();
  const logger = logs.logger('agent');
  return startProcessAgent({ config, logs, logger, loadConfig: (fetched) => load(config.nodeId, fetched), onReload: () => undefined });
}

function isLoopback(host: string): boolean {
  return host === '::1' || (isIP(host) === 4 && host.startsWith('127.'));
}
