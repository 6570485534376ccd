// Runs the shop of plan.ts: one server with ACLs and default deny, an application for each instance, the node proxy, and steady calls.
import { Agent, createServer, request, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { delimiter, dirname } from 'node:path';
import type { HealthCheck, ObservedTraffic } from '@lictor/protocol/internal';
import { TestAgent } from '../../support/agent.ts';
import { type Finished, freePorts, LICTOR, run, until } from '../../support/process.ts';
import { configEntries, instancesOf, type PlannedInstance, roundOfCalls, TCP_SERVICES, UPSTREAMS } from './plan.ts';

export const ADMIN = '5ec2e700-0000-4000-8000-000000000015';
const CONFIG = `
acl { enabled = true default_policy = "deny" tokens { initial_management = "${ADMIN}" agent = "${ADMIN}" } }
check_update_interval = "0s"
limits { http_max_conns_per_client = 1000 }
ui_config { dashboard_url_templates { service = "https://grafana.example/d/mesh?service={{Service.Name}}" } }`;
const CALL_INTERVAL_MS = 35;
const PATHS = ['/items', '/items/1042', '/items/77/details', '/status'];

export class Mesh {
  readonly agent: TestAgent;
  readonly #applications: Server[] = [];
  readonly #edges = new Map<string, { readonly port: number; calls: number }>();
  readonly #connections = new Agent({ keepAlive: true });
  #calls: NodeJS.Timeout | undefined;

  private constructor(agent: TestAgent) {
    this.agent = agent;
  }

  static async create(): Promise<Mesh> {
    return new Mesh(await TestAgent.create());
  }

  /** Resolves when the checks have their planned status, and the servers know every edge that has calls. */
  async start(): Promise<void> {
    await this.agent.start('-dev', '-node=shop-1', '-log-level=info', `-hcl=${CONFIG}`);
    await until(() => this.api('GET', '/v1/acl/token/self').catch(() => undefined), 'ACLs are ready');
    for (const entry of configEntries()) await this.api('PUT', '/v1/config', entry);
    for (const service of Object.keys(UPSTREAMS)) for (const instance of instancesOf(service)) await this.#deploy(service, instance);
    this.agent.spawn('lictor', 'connect', 'proxy', '-all', `-token=${ADMIN}`);
    await until(async () => {
      const checks = await this.api<HealthCheck[]>('GET', '/v1/health/state/any');
      const failing = checks.filter(({ Status }) => Status !== 'passing').map(({ ServiceID }) => ServiceID);
      return checks.some(({ ServiceID }) => ServiceID === 'kafka-sidecar-proxy') && failing.sort().join() === 'search-2-sidecar-proxy,sms';
    }, 'the sidecars listen');
    const round = roundOfCalls();
    let next = 0;
    this.#calls = setInterval(() => void this.call(...round[next++ % round.length]!), CALL_INTERVAL_MS);
    const edges = new Set(round.map(String)).size;
    await until(async () => (await this.api<ObservedTraffic>('GET', '/v1/connect/traffic')).Edges.length >= edges, 'all edges have calls');
  }

  /** Calls through both sidecars. Every second call of an edge is a POST. @returns the status, or 0 when the connection was closed */
  call(source: string, destination: string, path?: string): Promise<number> {
    const edge = this.#edges.get(`${source} ${destination}`);
    if (edge === undefined) throw new Error(`${source} has no upstream ${destination}`);
    const call = edge.calls++;
    const options = {
      host: '127.0.0.1',
      port: edge.port,
      method: call % 2 === 0 ? 'GET' : 'POST',
      path: path ?? PATHS[call % PATHS.length],
      // A call to a TCP service is a connection, so each needs its own.
      agent: TCP_SERVICES.includes(destination) ? false : this.#connections,
    };
    return new Promise((resolve) => {
      request(options, (response) => response.resume().on('close', () => resolve(response.statusCode ?? 0)))
        .on('error', () => resolve(0))
        .end();
    });
  }

  api<Answer>(method: string, path: string, body?: object | string): Promise<Answer> {
    const content = typeof body === 'object' ? JSON.stringify(body) : body;
    return this.agent.json<Answer>(path, { method, headers: { 'X-Consul-Token': ADMIN }, body: content ?? null });
  }

  /** Runs a command as an operator who pastes it into a shell. */
  paste(command: string): Promise<Finished> {
    const env = { ...this.agent.environment, CONSUL_HTTP_TOKEN: ADMIN, PATH: dirname(LICTOR) + delimiter + process.env['PATH'] };
    return run('bash', ['-c', command], { cwd: this.agent.folder, env });
  }

  async stop(): Promise<void> {
    clearInterval(this.#calls);
    this.#connections.destroy();
    for (const application of this.#applications) application.close().closeAllConnections();
    await this.agent.stop();
  }

  async #deploy(Name: string, instance: PlannedInstance): Promise<void> {
    const upstreams = UPSTREAMS[Name] ?? [];
    const [sidecarPort, ...ports] = await freePorts(1 + upstreams.length);
    const Upstreams = upstreams.map((DestinationName, at) => ({ DestinationName, LocalBindPort: ports[at]! }));
    for (const { DestinationName, LocalBindPort } of instance.hasDeadSidecar ? [] : Upstreams)
      this.#edges.set(`${Name} ${DestinationName}`, { port: LocalBindPort, calls: 0 });
    const Port = await this.#serve(instance);
    // The checks have long timeouts, so that a busy machine changes no status.
    const patient = { Interval: '1m', Timeout: '1m' };
    const listening = { Name: 'Connect Sidecar Listening', TCP: `127.0.0.1:${sidecarPort}`, Interval: '2s', Timeout: '1m' };
    await this.api('PUT', '/v1/agent/service/register', {
      Name,
      ID: instance.id,
      Address: '127.0.0.1',
      Port,
      Tags: [instance.version],
      Meta: { version: instance.version, ...(instance.hasDeadSidecar && { 'lictor-node-proxy': 'false' }) },
      Check: { Name: 'Answers HTTP', HTTP: `http://127.0.0.1:${Port}/health`, Status: Name === 'sms' ? 'warning' : 'passing', ...patient },
      Connect: { SidecarService: { Port: sidecarPort, Proxy: { Upstreams }, Checks: [{ ...listening, FailuresBeforeCritical: 3 }] } },
    });
  }

  /** @returns the port of a new application */
  async #serve({ id, delayMs, failures }: PlannedInstance): Promise<number> {
    let requests = 0;
    const application = createServer(({ url }, response) => {
      if (url === '/health') return void (id === 'sms' ? response.writeHead(429).end('The queue is 85 % full') : response.end('ok'));
      // Multiplying by 7 spreads the failures over the 20 requests.
      const status = (requests++ * 7) % 20 < failures ? 500 : 200;
      setTimeout(() => response.writeHead(status).end(id), delayMs);
    });
    this.#applications.push(application);
    await new Promise<void>((resolve) => application.listen(0, '127.0.0.1', resolve));
    return (application.address() as AddressInfo).port;
  }
}
