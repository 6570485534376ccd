import { delimiter, dirname } from 'node:path';
import { startServer, type TestServer } from '@lictor/test-kit';
import { TestCluster } from '../../cluster/support/cluster.ts';
import type { ClusterServer } from '../../cluster/support/server.ts';
import { type Finished, freePorts, LICTOR, run, TestProcess, until } from '../../support/process.ts';

export const ADMIN = '5ec2e700-0000-4000-8000-000000000015';
const CONFIG = `
acl { enabled = true default_policy = "deny" tokens { initial_management = "${ADMIN}" agent = "${ADMIN}" } }
ui_config { enabled = true dashboard_url_templates { service = "https://grafana.example/d/mesh?service={{Service.Name}}" } }
connect { enabled = true }
autopilot { server_stabilization_time = "1s" }`;

/** The services of a shop, and what each of them calls. */
const UPSTREAMS = { web: ['api'], api: ['db', 'payments'], reports: ['db'], payments: [], db: [] };
const CALL_INTERVAL_MS = 250;

/** Three servers with ACLs, and services with sidecars that keep calling each other. */
export class Shop {
  readonly cluster: TestCluster;
  readonly agent: ClusterServer;
  readonly #sidecars: TestProcess[] = [];
  readonly #ports = new Map<string, number>();
  #application: TestServer | undefined;
  #calls: NodeJS.Timeout | undefined;

  private constructor(cluster: TestCluster) {
    this.cluster = cluster;
    this.agent = cluster.servers[0]!;
  }

  static async create(): Promise<Shop> {
    // The browser keeps the processors busy, which must not cause elections.
    return new Shop(
      await TestCluster.create({ clients: 1, args: ['-retry-interval=1s', `-hcl=${CONFIG}`, '-hcl=performance { raft_multiplier = 3 }'] }),
    );
  }

  async start(): Promise<void> {
    const grpcPorts = await freePorts(3);
    await Promise.all(this.cluster.servers.map((server, at) => server.start(`-grpc-tls-port=${grpcPorts[at]}`)));
    await until(() => this.api('GET', '/v1/acl/token/self').catch(() => undefined), 'ACLs are ready');
  }

  async startServices(): Promise<void> {
    for (const Name of ['api', 'payments']) await this.api('PUT', '/v1/config', { Kind: 'service-defaults', Name, Protocol: 'http' });
    for (const [source, destination] of [
      ['web', 'api'],
      ['api', 'db'],
      ['api', 'payments'],
    ]) {
      await this.api('PUT', `/v1/connect/intentions/exact?source=${source}&destination=${destination}`, { Action: 'allow' });
    }
    let payments = 0;
    this.#application = await startServer(({ url }, response) => {
      response.writeHead(url === '/payments' && payments++ % 20 === 0 ? 500 : 200, { connection: 'close' }).end('ok');
    });
    const { address } = this.#application;
    await Promise.all(Object.entries(UPSTREAMS).map(([name, upstreams]) => this.#deploy(name, upstreams, address)));
    await until(async () => (await this.call('web', 'api')) === 200, 'web reaches api');
    this.#calls = setInterval(() => {
      for (const [source, upstreams] of Object.entries(UPSTREAMS)) for (const destination of upstreams) void this.call(source, destination);
    }, CALL_INTERVAL_MS);
  }

  /** @returns the status, or 0 when the connection was refused */
  async call(source: string, destination: string): Promise<number> {
    try {
      const response = await fetch(`http://127.0.0.1:${this.#ports.get(`${source} ${destination}`)}/${destination}`);
      await response.text();
      return response.status;
    } catch {
      return 0;
    }
  }

  async text(method: string, path: string, body?: object | string): Promise<string> {
    const content = typeof body === 'object' ? JSON.stringify(body) : body;
    const response = await this.agent.fetch(path, { method, headers: { 'X-Consul-Token': ADMIN }, body: content ?? null });
    if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${await response.text()}`);
    return response.text();
  }

  async api<Answer>(method: string, path: string, body?: object | string): Promise<Answer> {
    return JSON.parse((await this.text(method, path, body)) || 'null') as Answer;
  }

  /** Runs a command as an operator who pastes it into a shell. */
  paste(command: string): Promise<Finished> {
    return run('bash', ['-c', command], {
      cwd: this.cluster.folder,
      env: { ...this.#environment, PATH: dirname(LICTOR) + delimiter + process.env['PATH'] },
    });
  }

  async stop(): Promise<void> {
    clearInterval(this.#calls);
    await Promise.all(this.#sidecars.map((sidecar) => sidecar.stop('SIGKILL')));
    await this.cluster.stop();
    await this.#application?.close();
  }

  get #environment(): Record<string, string> {
    return { CONSUL_HTTP_ADDR: this.agent.httpAddress, CONSUL_HTTP_TOKEN: ADMIN };
  }

  async #deploy(Name: string, upstreams: readonly string[], application: string): Promise<void> {
    const [Port, ...ports] = await freePorts(1 + upstreams.length);
    const Upstreams = upstreams.map((DestinationName, at) => ({ DestinationName, LocalBindPort: ports[at]! }));
    for (const { DestinationName, LocalBindPort } of Upstreams) this.#ports.set(`${Name} ${DestinationName}`, LocalBindPort);
    await this.api('PUT', '/v1/agent/service/register', {
      Name,
      Address: '127.0.0.1',
      Port: Number(application.split(':').at(-1)),
      Tags: ['v1', 'shop'],
      Check: { Name: 'Answers HTTP', HTTP: `http://${application}/health`, Interval: '2s' },
      Connect: { SidecarService: { Port, Proxy: { Upstreams } } },
    });
    const sidecar = new TestProcess(LICTOR, ['connect', 'proxy', `-sidecar-for=${Name}`], { env: this.#environment });
    this.#sidecars.push(sidecar);
    await sidecar.waitFor(/ready to serve/);
  }
}
