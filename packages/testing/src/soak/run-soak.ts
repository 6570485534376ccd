import { mkdtemp, rm } from 'node:fs/promises';
import type { Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '@lictor/base/testing';
import { Program, until } from '@lictor/test-kit';
import { type AgentProcess, LICTOR } from '../processes/agent-process.ts';
import { leaderOf, planProcesses } from '../processes/server-processes.ts';
import { type LoadCount, Loads, MANAGEMENT_TOKEN, startEcho } from './loads.ts';
import { probeEnvironment, Recorder } from './recorder.ts';
import type { Verdict } from './verdict.ts';

export interface SoakOptions {
  readonly minutes: number;
  readonly sampleEveryMs: number;
  readonly restartClientEveryMs: number;
  readonly killLeaderEveryMs: number;
  readonly warmUpMs: number;
  readonly onEvent?: (text: string) => void;
}

export interface SoakResult {
  readonly verdicts: readonly Verdict[];
  readonly loads: readonly LoadCount[];
}

const READY_MS = 60_000;
const DOWN_MS = 5_000;
/** With a short Raft log, memory that still grows after some minutes is a leak. */
const SHORT_LOGS = 'raft_snapshot_threshold = 2048 raft_trailing_logs = 1024 raft_snapshot_interval = "5s"';
const ACLS = `acl { enabled = true default_policy = "allow" tokens { initial_management = "${MANAGEMENT_TOKEN.reveal()}" } }`;

/** Runs three servers, two client agents and two sidecars under load, restarts a client agent, kills leaders, and samples all processes. */
export async function runSoak(options: SoakOptions): Promise<SoakResult> {
  const soak = new Soak(options, await mkdtemp(join(tmpdir(), 'lictor-soak-')));
  try {
    return await soak.run();
  } finally {
    await soak.stop();
  }
}

class Soak {
  readonly #options: SoakOptions;
  readonly #folder: string;
  readonly #recorder: Recorder;
  readonly #loads = new Loads();
  #servers: readonly AgentProcess[] = [];
  #clients: readonly AgentProcess[] = [];
  #sidecars: readonly Program[] = [];
  #echo: Server | undefined;

  constructor(options: SoakOptions, folder: string) {
    this.#options = options;
    this.#folder = folder;
    this.#recorder = new Recorder(folder);
  }

  async run(): Promise<SoakResult> {
    const environment = probeEnvironment(this.#folder);
    const planned = await planProcesses({ folder: this.#folder, servers: 3, clients: 2, hcl: `${SHORT_LOGS} ${ACLS}`, environment });
    this.#servers = planned.servers;
    this.#clients = planned.clients;
    for (const agent of [...this.#servers, ...this.#clients]) agent.start();
    await leaderOf(this.#servers);
    const steady = this.#client(1);
    await until(async () => (await steady.client.status.leader()) || undefined, 'the client has a leader', {
      timeoutMs: READY_MS,
      retryErrors: true,
    });
    this.#loads.startTraffic(await this.#startMesh(steady, environment));
    this.#loads.startApi(steady.client);
    await this.#live();
    await this.#loads.stop();
    return { verdicts: this.#recorder.judge(this.#options.warmUpMs), loads: this.#loads.counts };
  }

  async stop(): Promise<void> {
    await this.#loads.stop();
    await Promise.all(this.#sidecars.map((sidecar) => sidecar.kill()));
    await Promise.all([...this.#clients, ...this.#servers].map((agent) => agent.stop()));
    this.#echo?.close();
    await rm(this.#folder, { recursive: true, force: true });
  }

  #client(at: number): AgentProcess {
    const client = this.#clients[at];
    if (client === undefined) throw new RangeError(`no client ${at}`);
    return client;
  }

  /** Starts two services with sidecars. @returns the port of the caller's upstream */
  async #startMesh({ client, httpAddress }: AgentProcess, environment: Readonly<Record<string, string>>): Promise<number> {
    this.#echo = await startEcho();
    const address = this.#echo.address();
    const Port = typeof address === 'object' && address !== null ? address.port : 0;
    const [echoPort = 0, webPort = 0, upstreamPort = 0] = await freePorts(3);
    await client.agent.registerService({ Name: 'echo', Port, Connect: { SidecarService: { Port: echoPort } } });
    const Proxy = { Upstreams: [{ DestinationName: 'echo', LocalBindPort: upstreamPort }] };
    await client.agent.registerService({ Name: 'web', Port, Connect: { SidecarService: { Port: webPort, Proxy } } });
    this.#sidecars = ['echo', 'web'].map((service) => {
      const args = ['connect', 'proxy', `-sidecar-for=${service}`, `-http-addr=${httpAddress}`];
      return new Program({ name: `sidecar of ${service}`, command: LICTOR, args, folder: this.#folder, environment });
    });
    for (const sidecar of this.#sidecars) sidecar.start();
    for (const service of ['echo', 'web']) {
      const passing = async (): Promise<true | undefined> =>
        (await client.health.connect(service, { passingOnly: true })).value.length > 0 || undefined;
      await until(passing, `the sidecar of ${service} serves`, { timeoutMs: READY_MS, retryErrors: true });
    }
    return upstreamPort;
  }

  /** Restarts and kills agents until the time has passed. */
  async #live(): Promise<void> {
    const { minutes, sampleEveryMs, restartClientEveryMs, killLeaderEveryMs } = this.#options;
    const endMs = performance.now() + minutes * 60_000;
    let nextRestartMs = performance.now() + restartClientEveryMs;
    let nextKillMs = performance.now() + killLeaderEveryMs;
    let disturbance = Promise.resolve();
    for (let restarts = 0; performance.now() < endMs; ) {
      this.#recorder.look([...this.#servers, ...this.#clients, ...this.#sidecars]);
      await new Promise((resolve) => setTimeout(resolve, sampleEveryMs));
      if (performance.now() > nextRestartMs) {
        nextRestartMs += restartClientEveryMs;
        const signal = restarts++ % 2 === 0 ? 'SIGTERM' : 'SIGKILL';
        disturbance = disturbance.then(() => this.#restart(this.#client(0), signal));
      }
      // The last kill comes early enough to measure what follows it.
      if (performance.now() > nextKillMs && performance.now() < endMs - killLeaderEveryMs / 2) {
        nextKillMs += killLeaderEveryMs;
        disturbance = disturbance.then(async () => this.#restart(await leaderOf(this.#servers), 'SIGKILL'));
      }
    }
    await disturbance;
  }

  async #restart(agent: AgentProcess, signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    await agent.kill(signal);
    await new Promise((resolve) => setTimeout(resolve, DOWN_MS));
    agent.start();
    await until(async () => (await agent.client.status.leader()) || undefined, `${agent.name} is back`, {
      timeoutMs: READY_MS,
      retryErrors: true,
    });
    this.#options.onEvent?.(`${agent.name} was ended by ${signal}, and is back`);
  }
}
