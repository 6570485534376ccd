import { once } from 'node:events';
import { Agent, createServer as createHttpServer, request } from 'node:http';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { type Clock, hashText, type Random, seededRandom, sleep } from '@lictor/base';
import type { RunningProgram, Launcher } from '../supervisor.ts';
import type { MergedLog } from '../merged-log.ts';
import { DEV_HOST, type PlannedInstance } from '../plan.ts';
import { variablePrefix } from '../project-file.ts';
import { SHOP, type ShopCall, type ShopProgram } from './shop.ts';

/** A program makes no further round while this many are under way, so that a slow machine is not buried. */
const MAX_OPEN_ROUNDS = 8;
const CALL_TIMEOUT_MS = 20_000;

export interface DemoDeps {
  readonly log: Pick<MergedLog, 'print'>;
  readonly clock: Clock;
}

/** Runs the shop's programs inside this process. Their calls are real: each goes through two sidecars and mutual TLS. */
export class DemoLauncher implements Launcher {
  readonly #deps: DemoDeps;

  constructor(deps: DemoDeps) {
    this.#deps = deps;
  }

  async launch(instance: PlannedInstance): Promise<RunningProgram> {
    const service = new ShopService(instance, SHOP[instance.launch.command] ?? {}, this.#deps);
    await service.start();
    return { ended: new Promise(() => undefined), stop: async () => service.stop() };
  }
}

class ShopService {
  readonly #instance: PlannedInstance;
  readonly #program: ShopProgram;
  readonly #deps: DemoDeps;
  readonly #random: Random;
  readonly #agent = new Agent({ keepAlive: true, timeout: CALL_TIMEOUT_MS });
  readonly #stopping = new AbortController();
  readonly #sockets = new Set<Socket>();
  #server: Server | undefined;
  #answers = 0;

  constructor(instance: PlannedInstance, program: ShopProgram, deps: DemoDeps) {
    this.#instance = instance;
    this.#program = program;
    this.#deps = deps;
    this.#random = seededRandom(hashText(instance.id));
  }

  async start(): Promise<void> {
    const { protocol, rounds } = this.#program;
    if (rounds !== undefined) void this.#makeRounds(rounds);
    if (protocol === undefined) return;
    this.#server = protocol === 'http' ? this.#httpServer() : this.#tcpServer();
    this.#server.on('connection', (socket: Socket) => this.#track(socket));
    await once(this.#server.listen(this.#instance.port, DEV_HOST), 'listening');
  }

  stop(): void {
    this.#stopping.abort();
    this.#server?.close();
    this.#agent.destroy();
    for (const socket of this.#sockets) socket.destroy();
  }

  #httpServer(): Server {
    return createHttpServer(({ url = '/' }, response) => {
      void this.#answer(url).then((status) => {
        const body = { service: this.#program.service ?? this.#instance.launch.command, version: this.#program.version, status };
        response.writeHead(status, { 'content-type': 'application/json' }).end(`${JSON.stringify(body)}\n`);
      });
    });
  }

  #tcpServer(): Server {
    return createServer((socket) => socket.once('data', () => void this.#answer('').then(() => socket.end('OK\n'))));
  }

  /** Resolves with the status of the answer. */
  async #answer(path: string): Promise<number> {
    const { latencyMs = 0, failure, routes = {}, report } = this.#program;
    const fails = failure !== undefined && this.#random.float() < failure.share;
    await this.#pause(latencyMs);
    if (fails) {
      this.#print(`${path} failed: ${failure.text}`);
      return 500;
    }
    const [, calls = []] = Object.entries(routes).find(([start]) => path.startsWith(start)) ?? [];
    if (!(await this.#callAll(calls))) return 502;
    this.#answers++;
    if (report !== undefined && (this.#answers === 1 || this.#answers % report.every === 0))
      this.#print(report.text.replace('#', String(this.#answers)));
    return 200;
  }

  async #makeRounds({ pauseMs, calls }: NonNullable<ShopProgram['rounds']>): Promise<void> {
    let open = 0;
    while (!this.#stopping.signal.aborted) {
      if (open < MAX_OPEN_ROUNDS) {
        open++;
        void this.#callAll(calls).then(() => open--);
      }
      await this.#pause(pauseMs);
    }
  }

  /** Makes the calls in their order, up to the first failure that matters. Resolves with whether there was none. */
  async #callAll(calls: readonly ShopCall[]): Promise<boolean> {
    for (const call of calls.filter(({ share = 1 }) => this.#random.float() < share)) {
      if (this.#stopping.signal.aborted) return false;
      const port = Number(this.#instance.launch.env[`${variablePrefix(call.to)}_PORT`]);
      const hasWorked = await (SHOP[call.to]?.protocol === 'tcp' ? this.#callTcp(port, call) : this.#callHttp(port, call));
      if (!hasWorked && call.isOptional !== true) return false;
    }
    return true;
  }

  #callHttp(port: number, call: ShopCall): Promise<boolean> {
    const [method, path] = call.request.split(' ');
    return new Promise((resolve) => {
      const sent = request({ host: DEV_HOST, port, method, path, agent: this.#agent, setHost: false, headers: { host: call.to } });
      sent.on('response', (response) => resolve(response.on('error', () => undefined).resume().statusCode === 200));
      sent.on('timeout', () => sent.destroy()).on('error', () => resolve(false));
      sent.end();
    });
  }

  #callTcp(port: number, call: ShopCall): Promise<boolean> {
    return new Promise((resolve) => {
      const socket = this.#track(connect({ host: DEV_HOST, port, timeout: CALL_TIMEOUT_MS }));
      socket.on('data', () => resolve(true)).on('close', () => resolve(false));
      socket.on('timeout', () => socket.destroy()).write(`${call.request}\n`);
    });
  }

  #track(socket: Socket): Socket {
    this.#sockets.add(socket);
    return socket.on('error', () => undefined).on('close', () => this.#sockets.delete(socket));
  }

  /** Waits for `usualMs` on average, with the long tail that real services have. */
  #pause(usualMs: number): Promise<void> {
    const delayMs = (usualMs / 2) * (1 - Math.log(1 - this.#random.float()));
    return sleep(this.#deps.clock, delayMs);
  }

  #print(line: string): void {
    this.#deps.log.print(this.#instance.id, [line]);
  }
}
