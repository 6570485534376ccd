import { spawnSync } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePorts } from '@lictor/base/testing';
import { aclFlag, AGENT_PORTS, MANAGEMENT_TOKEN, portFlags } from '@lictor/test-kit';
import { BenchProgram } from './bench-program.ts';
import type { Scope } from './scope.ts';
import type { Target } from './target.ts';

const POLL_MS = 5;

/** Consul must not call its maker during a measurement, and by default it allows a client only 200 connections. */
const CONFIG = 'disable_update_check = true limits { http_max_conns_per_client = 10000 }';
const TLS_PORT_FLAG = '-grpc-tls-port';
const TERM_TIMEOUT_MS = 10_000;

const helpTexts = new Map<string, string>();

export interface Gauge {
  readonly Name: string;
  readonly Value: number;
}

/** An agent of Lictor or of any Consul, which runs beside others on one machine. */
export class BenchAgent extends BenchProgram {
  readonly target: Target;
  readonly port: number;
  readonly dnsPort: number;
  readonly grpcPort: number;
  readonly rpcAddress: string;
  protected headers: Record<string, string> = {};

  constructor(target: Target, scope: Scope, node: string, ports: readonly number[], flags: readonly string[]) {
    const { command, environment = {} } = target;
    const args = ['agent', `-node=${node}`, ...flags, `-hcl=${CONFIG}`, ...portFlags(ports)];
    // Every server of Consul 1.21 would listen on port 8503, and Consul 1.8.7 does not know the flag.
    if (helpOf(command).includes(TLS_PORT_FLAG)) args.push(`${TLS_PORT_FLAG}=-1`);
    super(scope, { name: `${target.name} ${node}`, command, args, environment });
    this.target = target;
    this.port = ports[0] ?? 0;
    this.dnsPort = ports[1] ?? 0;
    this.grpcPort = ports[2] ?? 0;
    this.rpcAddress = `127.0.0.1:${ports[3] ?? 0}`;
  }

  /** Sends a text or a blob as it is, and any other body as JSON. @throws Error for an error status */
  async api(method: string, path: string, content?: unknown, signal: AbortSignal | null = null): Promise<Response> {
    const body = typeof content === 'string' || content instanceof Blob ? content : JSON.stringify(content);
    const response = await fetch(`http://127.0.0.1:${this.port}${path}`, { method, body, signal, headers: this.headers });
    if (!response.ok) throw new Error(`${this.name} ${method} ${path}: ${response.status} ${await response.text()}`);
    return response;
  }

  /** Returns the body of a GET request; undefined for an error status or a failed connection. */
  get(path: string, timeoutMs = 1000): Promise<string | undefined> {
    return maybeText(this.api('GET', path, undefined, AbortSignal.timeout(timeoutMs)));
  }

  async put(path: string, body: string, timeoutMs = 1000): Promise<boolean> {
    return (await maybeText(this.api('PUT', path, body, AbortSignal.timeout(timeoutMs))))?.trim() === 'true';
  }

  /** The event-loop delays of the last interval of ten seconds; none while the agent does not answer. */
  async loopDelays(): Promise<Gauge[]> {
    const { Gauges = [] } = JSON.parse((await this.get('/v1/agent/metrics')) ?? '{}') as { Gauges?: Gauge[] };
    return Gauges.filter(({ Name }) => Name.includes('event_loop_delay'));
  }

  /** The index of the last log entry that this server has applied; 0 while it does not answer. */
  async appliedIndex(): Promise<number> {
    return Number((await this.#raftStats())['applied_index'] ?? 0);
  }

  async term(): Promise<number> {
    return Number((await this.#raftStats(TERM_TIMEOUT_MS))['term']);
  }

  async #raftStats(timeoutMs?: number): Promise<Record<string, string>> {
    const self = JSON.parse((await this.get('/v1/agent/self', timeoutMs)) ?? '{}') as { Stats?: { raft?: Record<string, string> } };
    return self.Stats?.raft ?? {};
  }
}

/** A running `agent -dev` of a target. */
export class DevAgent extends BenchAgent {
  /** The time from the start of the process until it named a leader. */
  startMs = 0;

  /** Resolves when the agent has a leader. With ACLs it denies by default. */
  static async start(target: Target, scope: Scope, { hasAcls = false } = {}): Promise<DevAgent> {
    const flags = ['-dev', '-log-level=error', ...(hasAcls ? [aclFlag('default_policy = "deny"')] : [])];
    const agent = new DevAgent(target, scope, 'bench', await freePorts(AGENT_PORTS.length), flags);
    if (hasAcls) agent.headers = { 'X-Consul-Token': MANAGEMENT_TOKEN };
    const startedMs = performance.now();
    agent.start();
    await agent.#until(async () => (await (await agent.api('GET', '/v1/status/leader')).text()).includes(':'));
    agent.startMs = performance.now() - startedMs;
    // Consul 1.8.7 starts in its legacy ACL mode, and refuses policies until it has left it.
    if (hasAcls) await agent.#until(async () => (await agent.api('PUT', '/v1/acl/policy', { Name: 'first' })).ok);
    return agent;
  }

  /** Reads `/v1/agent/connect/ca/PATH`. A leader may answer before it has set up its CA, so this waits for the CA first. */
  async readCa<T>(path: string): Promise<T> {
    await this.#until(async () => (await (await this.api('GET', '/v1/connect/ca/roots')).text()).includes('CERTIFICATE'));
    return (await (await this.api('GET', `/v1/agent/connect/ca/${path}`)).json()) as T;
  }

  async #until(condition: () => Promise<boolean>): Promise<void> {
    while (!(await condition().catch(() => false))) {
      this.mustRun();
      await sleep(POLL_MS);
    }
  }
}

function helpOf(command: string): string {
  let text = helpTexts.get(command);
  if (text === undefined) {
    const { stdout, stderr, error } = spawnSync(command, ['agent', '-help'], { encoding: 'utf8' });
    if (error !== undefined) throw new Error(`cannot run ${command}`, { cause: error });
    text = stdout + stderr;
    helpTexts.set(command, text);
  }
  return text;
}

function maybeText(answer: Promise<Response>): Promise<string | undefined> {
  return answer.then((response) => response.text()).catch(() => undefined);
}
