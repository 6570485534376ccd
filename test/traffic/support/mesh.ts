import { once } from 'node:events';
import type { AddressInfo, Server } from 'node:net';
import { TestAgent } from '../../support/agent.ts';
import { freePorts, type TestProcess, until } from '../../support/process.ts';
import { createEchoApp } from './apps.ts';

interface ServiceOptions {
  /** Goes into the instance's Meta, and makes its id `NAME-VERSION`. */
  readonly version?: string;
  /** The application, or the port on which it listens. The default is an echo application with the instance's id as its name. */
  readonly app?: Server | number;
  readonly proxy?: object;
}

export const HTTP_EVERYWHERE = { Kind: 'proxy-defaults', Name: 'global', Config: { protocol: 'http' } };
export const SUBSETS = { v1: { Filter: 'Service.Meta.version == v1' }, v2: { Filter: 'Service.Meta.version == v2' } };

/** A development agent and sidecars as processes of the built command. The applications run in the test's process. */
export class TestMesh {
  readonly agent: TestAgent;
  readonly #apps: Server[] = [];

  private constructor(agent: TestAgent) {
    this.agent = agent;
  }

  static async start(...flags: readonly string[]): Promise<TestMesh> {
    return new TestMesh(await (await TestAgent.create()).start('-dev', ...flags));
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
    await once(app.listen(0, '127.0.0.1'), 'listening');
    return (app.address() as AddressInfo).port;
  }

  /** Starts an instance and returns its sidecar when that is healthy. The TTL check `service:ID` sets the instance's health. */
  async service(name: string, { version, app, proxy }: ServiceOptions = {}): Promise<TestProcess> {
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
    const sidecar = this.agent.spawn('lictor', 'connect', 'proxy', '-sidecar-for', id);
    const isHealthy = async (): Promise<boolean> => {
      const passing = await this.agent.json<{ Service: { Port: number } }[]>(`/v1/health/connect/${name}?passing`);
      return passing.some(({ Service }) => Service.Port === port);
    };
    await until(isHealthy, () => `the sidecar of ${id} is healthy:\n${sidecar.output}`);
    return sidecar;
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
