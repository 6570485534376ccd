import { once } from 'node:events';
import { createServer, type Server, type Socket } from 'node:net';
import { silentMetrics } from '@lictor/base';
import { freePort, systemClock, systemRandom } from '@lictor/base/system';
import { MemoryLogger } from '@lictor/base/testing';
import { type CheckServiceNode, connectProxyConfig, decode } from '@lictor/protocol/internal';
import { boundPort } from '@lictor/traffic/internal';
import { DEFAULTS, type ProxyConfig } from '../config/types.ts';
import { parseUpstreamFlag } from '../config/upstream-flag.ts';
import type { ProxyDeps, ProxyOptions } from '../options.ts';
import { createProxy, type Proxy } from '../proxy.ts';
import { type Authority, createAuthority } from './authority.ts';
import { FakeMesh } from './fake-control-plane.ts';

export interface RunningProxy {
  readonly proxy: Proxy;
  readonly log: MemoryLogger;
  /** Port of the first upstream listener. */
  readonly upstreamPort: number;
  readonly publicPort: number;
}

/** A mesh on loopback with real sockets and certificates. `close` closes everything that was started through it. */
export class Harness {
  readonly mesh = new FakeMesh();
  readonly authority: Authority;
  readonly #cleanups: (() => unknown)[] = [];

  static async create(): Promise<Harness> {
    const harness = new Harness(await createAuthority());
    harness.publishRoots(harness.authority);
    harness.mesh.setDefault(true);
    return harness;
  }

  private constructor(authority: Authority) {
    this.authority = authority;
  }

  publishRoots(...authorities: readonly Authority[]): void {
    const roots = authorities.map(({ root }, index) => ({ ...root, Active: index === 0 }));
    this.mesh.roots.set({ ActiveRootID: roots[0]?.ID ?? '', TrustDomain: this.authority.trustDomain, Roots: roots });
  }

  /** Starts a local application and returns its port. */
  async application(onConnection: (socket: Socket) => void): Promise<number> {
    const sockets = new Set<Socket>();
    const server: Server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
      sockets.add(socket);
      socket.on('error', () => undefined);
      socket.on('close', () => sockets.delete(socket));
      onConnection(socket);
    });
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    this.#cleanups.push(() => {
      server.close();
      for (const socket of sockets) socket.destroy();
    });
    return boundPort(server, 0);
  }

  echo(): Promise<number> {
    return this.application((socket) => socket.pipe(socket));
  }

  /** Starts the sidecar of `service` and waits until it is ready. */
  async sidecar(
    service: string,
    config: Partial<ProxyConfig>,
    options: Partial<ProxyOptions> = {},
    deps: Partial<ProxyDeps> = {},
  ): Promise<RunningProxy> {
    const started = await this.start(service, config, options, deps);
    await started.proxy.ready;
    return { ...started, upstreamPort: [...started.proxy.upstreamPorts.values()][0] ?? 0, publicPort: started.proxy.publicPort ?? 0 };
  }

  async start(
    service: string,
    config: Partial<ProxyConfig>,
    options: Partial<ProxyOptions> = {},
    deps: Partial<ProxyDeps> = {},
  ): Promise<{ readonly proxy: Proxy; readonly log: MemoryLogger }> {
    if (this.mesh.leaf(service).value === undefined) this.mesh.leaf(service).set(await this.authority.issue({ service }));
    const log = new MemoryLogger('proxy');
    const proxy = createProxy(
      { source: { kind: 'static', config: { service, upstreams: [], ...config } }, drainTimeoutMs: 0, ...options },
      { controlPlane: this.mesh.controlPlane(), clock: systemClock, random: systemRandom, logger: log, metrics: silentMetrics, ...deps },
    );
    this.#cleanups.push(() => proxy.stop());
    proxy.start();
    return { proxy, log };
  }

  /** Starts the sidecar of the application on `applicationPort` and adds it to the instances of `service`. */
  async destination(service: string, applicationPort: number, options: Partial<ProxyOptions> = {}): Promise<RunningProxy> {
    const running = await this.sidecar(service, { publicListener: publicListener(applicationPort) }, options);
    this.addInstance(service, running.publicPort);
    return running;
  }

  addInstance(service: string, port: number): void {
    const known = this.mesh.instancesOf(service).value ?? [];
    this.mesh.instancesOf(service).set([...known, instance(service, port)]);
  }

  /** Starts a sidecar with one upstream. */
  async source(
    service: string,
    destination: string,
    options: Partial<ProxyOptions> = {},
    deps: Partial<ProxyDeps> = {},
  ): Promise<RunningProxy> {
    return this.sidecar(service, { upstreams: [upstreamTo(destination, await freePort())] }, options, deps);
  }

  async close(): Promise<void> {
    for (const cleanup of this.#cleanups.splice(0).reverse()) await cleanup();
  }
}

export function publicListener(applicationPort: number): NonNullable<ProxyConfig['publicListener']> {
  return {
    host: '127.0.0.1',
    port: 0,
    applicationHost: '127.0.0.1',
    applicationPort,
    localConnectTimeoutMs: DEFAULTS.localConnectTimeoutMs,
    handshakeTimeoutMs: DEFAULTS.handshakeTimeoutMs,
    maxConnections: DEFAULTS.maxConnections,
  };
}

export function upstreamTo(service: string, port: number): ProxyConfig['upstreams'][number] {
  return { ...parseUpstreamFlag('service:0'), service, port };
}

/** Creates the catalog entry of a sidecar on loopback, with the fields that a proxy reads. */
export function instance(service: string, port: number): CheckServiceNode {
  const index = { CreateIndex: 1, ModifyIndex: 1 };
  return {
    Node: { ID: '', Node: `node-${port}`, Address: '127.0.0.1', Datacenter: 'dc1', TaggedAddresses: null, Meta: null, ...index },
    Service: {
      Kind: 'connect-proxy',
      ID: `${service}-sidecar-proxy`,
      Service: `${service}-sidecar-proxy`,
      Tags: [],
      Address: '',
      TaggedAddresses: null,
      Meta: null,
      Port: port,
      SocketPath: '',
      Weights: { Passing: 1, Warning: 1 },
      EnableTagOverride: false,
      Proxy: decode(connectProxyConfig, { DestinationServiceName: service }),
      Connect: { Native: false },
      PeerName: '',
      ...index,
    },
    Checks: [],
  };
}
