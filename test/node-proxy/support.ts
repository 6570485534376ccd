import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type NetConnectOpts, type Server, type Socket } from 'node:net';
import type { NodeProxyStatus } from '@lictor/proxy/internal';
import { createClient, type LictorClient, type ServiceRegistration } from '@lictor/sdk';
import { TestAgent } from '../support/agent.ts';
import { freePorts, LICTOR, TestProcess, until } from '../support/process.ts';

export const MANAGEMENT = 'b1e3c1de-0000-4000-8000-000000000001';
export const ACL_FLAG = `-hcl=acl { enabled = true, default_policy = "deny", tokens { initial_management = "${MANAGEMENT}", agent = "${MANAGEMENT}" } }`;

export interface Service {
  readonly name: string;
  readonly publicPort: number;
  /** The port at which the service reaches its upstream. */
  readonly upstreamPort: number;
  readonly application: Server;
}

export interface ServicePlan {
  /** Default: the service calls itself. */
  readonly calls?: string;
  readonly token?: string;
  readonly meta?: Readonly<Record<string, string>>;
  readonly publicPort?: number;
  /** The path of a Unix socket for the upstream, instead of a port. */
  readonly socketPath?: string;
  /** Default: one that answers each chunk with its name and the chunk. */
  readonly application?: Server;
}

/** A machine with a real agent, applications in this process, and proxies as processes. */
export class Machine {
  readonly agent: TestAgent;
  readonly client: LictorClient;
  readonly adminAddress: string;
  readonly #servers: Server[] = [];
  readonly #proxies: TestProcess[] = [];

  private constructor(agent: TestAgent, adminPort: number) {
    this.agent = agent;
    this.adminAddress = `127.0.0.1:${adminPort}`;
    this.client = createClient({ address: agent.address, token: MANAGEMENT });
  }

  static async create(): Promise<Machine> {
    const [adminPort = 0] = await freePorts(1);
    return new Machine(await TestAgent.create(), adminPort);
  }

  /** Starts `connect proxy` with the admin endpoint. */
  proxy(flags: readonly string[], env: NodeJS.ProcessEnv = {}, program = LICTOR): TestProcess {
    const args = ['connect', 'proxy', `-admin-addr=${this.adminAddress}`, ...flags];
    const started = new TestProcess(program, args, { env: { ...this.agent.environment, ...env } });
    this.#proxies.push(started);
    return started;
  }

  async add(name: string, plan: ServicePlan = {}): Promise<Service> {
    const { calls = name, token = '', meta = {}, socketPath, application = namedEcho(name) } = plan;
    const [freePort = 0, upstreamPort = 0] = await freePorts(2);
    const publicPort = plan.publicPort ?? freePort;
    const bind =
      socketPath === undefined ? { LocalBindPort: upstreamPort } : { LocalBindSocketPath: socketPath, LocalBindSocketMode: '0600' };
    const Proxy = { Upstreams: [{ DestinationName: calls, ...bind }] };
    const SidecarService = { Port: publicPort, Proxy, Token: token, Check: { TTL: '1h', Status: 'passing' } };
    const Port = await this.listen(application);
    await this.client.agent.registerService({ Name: name, Port, Meta: meta, Connect: { SidecarService } } as ServiceRegistration);
    return { name, publicPort, upstreamPort, application };
  }

  async listen(server: Server): Promise<number> {
    this.#servers.push(server);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return portOf(server);
  }

  async tokenFor(...services: readonly string[]): Promise<{ readonly SecretID: string; readonly AccessorID: string }> {
    const body = { ServiceIdentities: services.map((ServiceName) => ({ ServiceName })) };
    return this.client.http.write('PUT', '/v1/acl/token', body);
  }

  async setIntention(source: string, destination: string, action: 'allow' | 'deny'): Promise<void> {
    const entry = { Kind: 'service-intentions', Name: destination, Sources: [{ Name: source, Action: action }] };
    await this.client.http.write('PUT', '/v1/config', entry);
  }

  admin(path: string): Promise<Response> {
    return fetch(`http://${this.adminAddress}${path}`);
  }

  async status(): Promise<NodeProxyStatus> {
    return (await (await this.admin('/status')).json()) as NodeProxyStatus;
  }

  /** Waits until the node proxy reports this of a service's sidecar, and returns its row. */
  untilProxy(name: string, isReached: (row: NodeProxyStatus['Proxies'][number]) => boolean = (row) => row.State === 'ready') {
    const find = async () => (await this.status()).Proxies.find((row) => row.ID === `${name}-sidecar-proxy` && isReached(row));
    return until(find, () => `a state of ${name}:\n${this.#proxies.at(-1)?.output.slice(-3000)}`, { retryErrors: true });
  }

  async stop(): Promise<void> {
    await Promise.all(this.#proxies.map((proxy) => proxy.stop('SIGKILL')));
    await this.client.close();
    await this.agent.stop();
    for (const server of this.#servers) server.close();
  }
}

export function portOf(server: Server): number {
  return (server.address() as AddressInfo).port;
}

function namedEcho(name: string): Server {
  return createServer((socket) => socket.on('error', () => undefined).on('data', (chunk) => socket.write(`${name}:${chunk.toString()}`)));
}

/** Sends a text on a connection and returns the answer, or `closed`. */
export function ask(socket: Socket, text = 'hi'): Promise<string> {
  return new Promise((resolve) => {
    const onClose = (): void => resolve('closed');
    if (socket.destroyed) return onClose();
    socket.once('close', onClose).once('data', (chunk) => {
      socket.off('close', onClose);
      resolve(chunk.toString());
    });
    socket.write(text);
  });
}

export function open(to: Pick<Service, 'upstreamPort'> | string): Socket {
  const address: NetConnectOpts = typeof to === 'string' ? { path: to } : { host: '127.0.0.1', port: to.upstreamPort };
  return connect(address).on('error', () => undefined);
}

/** Asks a service's upstream on a new connection. */
export async function call(to: Pick<Service, 'upstreamPort'> | string, text = 'hi'): Promise<string> {
  const socket = open(to);
  return ask(socket, text).finally(() => socket.end());
}

export async function untilAnswer(to: Pick<Service, 'upstreamPort'> | string, answer: string): Promise<void> {
  await until(async () => (await call(to)) === answer, `the answer ${answer}`);
}
