import { once } from 'node:events';
import { Server as HttpServer } from 'node:http';
import type { AddressInfo, Server } from 'node:net';
import type { ObservedTraffic } from '@lictor/protocol/internal';
import { findEnvoy } from '@lictor/test-kit';
import { TestAgent } from '../../support/agent.ts';
import { freePorts, type TestProcess, until } from '../../support/process.ts';
import { createEchoApp } from './apps.ts';

export type ProxyKind = 'built-in' | 'Envoy';

export const ENVOY = findEnvoy();
/** The kinds of proxy that this machine can run, for `describe.each`. */
export const PROXIES: readonly ProxyKind[] = ENVOY === undefined ? ['built-in'] : ['built-in', 'Envoy'];

interface ServiceOptions {
  /** Goes into the instance's Meta, and makes its id `NAME-VERSION`. */
  readonly version?: string;
  /** The application, or the port on which it listens. The default is an echo application with the instance's id as its name. */
  readonly app?: Server | number;
  readonly proxy?: object;
  readonly kind?: ProxyKind;
}

export const HTTP_EVERYWHERE = { Kind: 'proxy-defaults', Name: 'global', Config: { protocol: 'http' } };
export const SUBSETS = { v1: { Filter: 'Service.Meta.version == v1' }, v2: { Filter: 'Service.Meta.version == v2' } };

/** A development agent and sidecars as processes of the built command. The applications run in the test's process. */
export class TestMesh {
  readonly agent: TestAgent;
  readonly kind: ProxyKind;
  /** The admin port of each Envoy, by the id of its proxy or gateway. */
  readonly adminPorts = new Map<string, number>();
  /** More flags for the command of a proxy, by its id. */
  readonly flags = new Map<string, readonly string[]>();
  /** How long an Envoy keeps the connections of a filter chain that has changed. */
  drainSeconds = 1;
  readonly #apps: Server[] = [];

  constructor(agent: TestAgent, kind: ProxyKind) {
    this.agent = agent;
    this.kind = kind;
  }

  static start(...flags: readonly string[]): Promise<TestMesh> {
    return TestMesh.startWith('built-in', ...flags);
  }

  static async startWith(kind: ProxyKind, ...flags: readonly string[]): Promise<TestMesh> {
    return new TestMesh(await (await TestAgent.create()).start('-dev', ...flags), kind);
  }

  async put(path: string, body?: object): Promise<void> {
    await this.agent.json(path, { method: 'PUT', body: JSON.stringify(body) });
  }

  async write(...entries: readonly object[]): Promise<void> {
    for (const entry of entries) await this.put('/v1/config', entry);
  }

  async remove(kind: string, name: string): Promise<void> {
    await this.agent.json(`/v1/config/${kind}/${name}`, { method: 'DELETE' });
  }

  async listen(app: Server): Promise<number> {
    this.#apps.push(app);
    // A server that closes an idle connection fails the request that a proxy sends on it at that moment.
    if (app instanceof HttpServer) app.keepAliveTimeout = 0;
    // Envoy connects to the application for each health check of its own port, and resets that connection.
    app.on('connection', (socket) => socket.on('error', () => undefined));
    await once(app.listen(0, '127.0.0.1'), 'listening');
    return (app.address() as AddressInfo).port;
  }

  /** Starts an instance and returns its sidecar when that is healthy. The TTL check `service:ID` sets the instance's health. */
  async service(name: string, { version, app, proxy, kind }: ServiceOptions = {}): Promise<TestProcess> {
    const id = version === undefined ? name : `${name}-${version}`;
    const [port] = await freePorts(1);
    // These are the default checks, with a shorter interval.
    const checks = [
      { Name: 'listening', TCP: `127.0.0.1:${port}`, Interval: '1s' },
      { Name: 'alias', AliasService: id },
    ];
    await this.put('/v1/agent/service/register', {
      ID: id,
      Name: name,
      Port: typeof app === 'number' ? app : await this.listen(app ?? createEchoApp(id)),
      Meta: { version },
      Check: { TTL: '1h', Status: 'passing' },
      Connect: { SidecarService: { Port: port, Checks: checks, Proxy: proxy } },
    });
    const sidecar = await this.run(`${id}-sidecar-proxy`, kind);
    const isHealthy = async (): Promise<boolean> => {
      const passing = await this.agent.json<{ Service: { Port: number } }[]>(`/v1/health/connect/${name}?passing`);
      return passing.some(({ Service }) => Service.Port === port);
    };
    await until(isHealthy, () => `the sidecar of ${id} is healthy:\n${sidecar.output}`);
    return sidecar;
  }

  /** Registers a gateway under the name of its kind, or the one in `fields`, and starts it. */
  async gateway(
    Kind: string,
    fields: { readonly Name?: string; readonly [field: string]: unknown } = {},
  ): Promise<{ port: number; process: TestProcess }> {
    const [port = 0] = await freePorts(1);
    await this.put('/v1/agent/service/register', { Kind, Name: Kind, Address: '127.0.0.1', Port: port, ...fields });
    return { port, process: await this.run(fields.Name ?? Kind) };
  }

  /** Starts the process of a registered proxy or gateway. An Envoy has its configuration when this resolves. */
  async run(id: string, kind = this.kind): Promise<TestProcess> {
    const given = this.flags.get(id) ?? [];
    if (kind === 'built-in') return this.agent.spawn('lictor', 'connect', 'proxy', '-proxy-id', id, ...given);
    const [port = 0] = await freePorts(1);
    this.adminPorts.set(id, port);
    const flags = [`-proxy-id=${id}`, `-envoy-binary=${ENVOY}`, `-admin-bind=127.0.0.1:${port}`];
    const own = `--disable-hot-restart --concurrency 1 --drain-strategy immediate --drain-time-s ${this.drainSeconds} --file-flush-interval-msec 100`;
    const envoy = this.agent.spawn('lictor', 'connect', 'envoy', ...flags, ...given, '--', ...own.split(' '));
    await until(
      async () => (await this.admin(id, '/ready').catch(String)).startsWith('LIVE'),
      () => `the Envoy of ${id} is ready:\n${envoy.output.slice(-3000)}`,
    );
    return envoy;
  }

  async traffic(destination: string): Promise<ObservedTraffic['Edges']> {
    return (await this.agent.json<ObservedTraffic>(`/v1/connect/traffic?destination=${destination}`)).Edges;
  }

  /** Reads a page of an Envoy's admin interface. */
  async admin(id: string, path: string): Promise<string> {
    return (await fetch(`http://127.0.0.1:${this.adminPorts.get(id)}${path}`)).text();
  }

  /** Starts the service `web` and returns the local ports of its upstreams. */
  async caller<Name extends string>(...names: readonly Name[]): Promise<Record<Name, number>> {
    const ports = await freePorts(names.length);
    await this.service('web', { proxy: { Upstreams: names.map((name, at) => ({ DestinationName: name, LocalBindPort: ports[at] })) } });
    return Object.fromEntries(names.map((name, at) => [name, ports[at]])) as Record<Name, number>;
  }

  async stop(): Promise<void> {
    await this.agent.stop();
    for (const app of this.#apps) app.close();
  }
}
