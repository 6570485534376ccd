import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { freePorts, LICTOR, type TestProcess } from '../../support/process.ts';
import type { TestMesh } from '../../traffic/support/mesh.ts';

const STEADY_TIME = `NODE_OPTIONS=--import=${new URL('steady-time.mjs', import.meta.url).href}`;

interface ProxyPlan {
  /** The value of `LICTOR_THREADS`. Default: one thread. */
  readonly threads?: string;
  /** How many sockets of all proxies together one of this proxy's pooled tunnels takes. Default: 2. */
  readonly socketsPerTunnel?: number;
}

export interface WatchedProxy {
  readonly process: TestProcess;
  readonly adminPort: number;
  /** Mesh and terminating gateways count a pooled tunnel as an open connection. */
  readonly countsTunnels: boolean;
  readonly socketsPerTunnel: number;
}

/** Proxy processes whose sockets, counters and logs a test examines. */
export class WatchedProxies {
  readonly #proxies: WatchedProxy[] = [];
  /** Connections to these ports carry no traffic of the mesh. */
  readonly #controlPorts = new Set<number>();

  /** Registers a proxy or a gateway without health checks, so that no fault changes the catalog, and starts it. */
  async start(mesh: TestMesh, registration: { Name: string } & Record<string, unknown>, plan: ProxyPlan = {}): Promise<WatchedProxy> {
    const { threads = '1', socketsPerTunnel = 2 } = plan;
    const [Port = 0, adminPort = 0] = await freePorts(2);
    await mesh.put('/v1/agent/service/register', { Kind: 'connect-proxy', Address: '127.0.0.1', Port, ...registration });
    const flags = [`-proxy-id=${registration.Name}`, `-admin-addr=127.0.0.1:${adminPort}`, '-drain-timeout=0s', '-log-level=debug'];
    const process = mesh.agent.spawn('env', STEADY_TIME, `LICTOR_THREADS=${threads}`, LICTOR, 'connect', 'proxy', ...flags);
    const proxy = { process, adminPort, socketsPerTunnel, countsTunnels: /^(?:mesh|terminating)-/.test(String(registration['Kind'])) };
    this.#proxies.push(proxy);
    this.#controlPorts.add(adminPort).add(mesh.agent.ports.http);
    await process.waitFor(threads === '1' ? /ready to serve/ : /a worker thread serves/);
    return proxy;
  }

  /** Counts the open streams, and the sockets apart from those of pooled tunnels and lanes. */
  async usage(): Promise<{ streams: number; sockets: number }> {
    const usage = { streams: 0, sockets: 0 };
    for (const proxy of this.#proxies) {
      const sumOf = await scrape(proxy);
      if (!proxy.countsTunnels) usage.streams += sumOf('lictor_proxy_(?:inbound|upstream)_conns|envoy_cluster_upstream_cx_active');
      usage.sockets += this.#socketsOf(proxy) - proxy.socketsPerTunnel * sumOf('lictor_proxy_idle_tunnels|lictor_proxy_lanes');
    }
    return usage;
  }

  /** Returns a function that lists the warnings and errors that have been logged since this call. */
  watchLogs(): () => string[] {
    const lengths = this.#proxies.map(({ process }) => process.output.length);
    return () => this.#proxies.flatMap(({ process }, at) => process.output.slice(lengths[at]).match(/\[(?:WARN|ERROR)\].*/g) ?? []);
  }

  /** @throws Error when a socket closes meanwhile */
  #socketsOf({ process: { pid } }: WatchedProxy): number {
    const links = readdirSync(`/proc/${pid}/fd`).map((descriptor) => readlinkSync(`/proc/${pid}/fd/${descriptor}`));
    const sockets = new Set(links.filter((link) => link.startsWith('socket:')));
    for (const line of readFileSync(`/proc/${pid}/net/tcp`, 'latin1').split('\n')) {
      const [, local = '', remote = '', , , , , , , inode] = line.trim().split(/\s+/);
      if ([local, remote].some((address) => this.#controlPorts.has(Number.parseInt(address.slice(-4), 16))))
        sockets.delete(`socket:[${inode}]`);
    }
    return sockets.size;
  }
}

/** Reads a proxy's metrics, and returns a function that sums the series whose names match a pattern. */
export async function scrape({ adminPort }: WatchedProxy): Promise<(names: string) => number> {
  const text = await (await fetch(`http://127.0.0.1:${adminPort}/metrics`)).text();
  return (names) =>
    text.matchAll(new RegExp(`^(?:${names})(?:\\{.*\\})? (\\S+)$`, 'gm')).reduce((sum, [, value]) => sum + Number(value), 0);
}
