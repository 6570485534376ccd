import { ok } from 'node:assert';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePorts } from '@lictor/base/testing';
import { LICTOR_COMMAND, Program, until } from '@lictor/test-kit';
import { planAgents } from '../cluster/agent-config.ts';
import { AgentProcess, createFolder, leaderOf } from '../processes/agent-process.ts';
import type { LeakReport } from './leaks.ts';
import { type LoadCount, Loads, MANAGEMENT_TOKEN } from './loads.ts';
import { probeEnvironment, Recorder } from './recorder.ts';

export interface SoakOptions {
  readonly minutes: number;
  readonly sampleEveryMs: number;
  readonly restartClientEveryMs: number;
  readonly killLeaderEveryMs: number;
  readonly warmUpMs: number;
  readonly onEvent?: (text: string) => void;
}

export interface SoakResult {
  readonly reports: readonly LeakReport[];
  readonly loads: readonly LoadCount[];
}

const SERVERS = 3;
const DOWN_MS = 5_000;
/** With a short Raft log, memory that still grows after some minutes is a leak. */
const SHORT_LOGS = 'raft_snapshot_threshold = 2048 raft_trailing_logs = 1024 raft_snapshot_interval = "5s"';
const ACLS = `acl { enabled = true default_policy = "allow" tokens { initial_management = "${MANAGEMENT_TOKEN.reveal()}" } }`;

/** Runs three servers, two client agents and two sidecars under load, restarts a client agent, kills leaders, and samples all processes. */
export async function runSoak(options: SoakOptions): Promise<SoakResult> {
  await using stack = new AsyncDisposableStack();
  const folder = await createFolder(stack, 'soak');
  const recorder = new Recorder(folder);
  const plans = await planAgents(folder, SERVERS, 2);
  const agents = plans.map((plan) => stack.use(new AgentProcess(plan, probeEnvironment(folder), `${SHORT_LOGS} ${ACLS}`)));
  const servers = agents.slice(0, SERVERS);
  const [restarted, steady] = agents.slice(SERVERS);
  ok(restarted && steady);
  for (const agent of agents) agent.start();
  await leaderOf(servers);
  await steady.waitForLeader();

  const { sidecars, upstreamPort } = await startMesh(stack, folder, steady);
  const loads = new Loads();
  stack.defer(() => loads.stop());
  loads.startTraffic(upstreamPort);
  loads.startApi(steady.client);
  await injectFaults(options, servers, restarted, () => recorder.record([...agents, ...sidecars]));
  await loads.stop();
  return { reports: recorder.findLeaks(options.warmUpMs), loads: loads.counts };
}

/** Starts an echo program and its caller, each with a sidecar. */
async function startMesh(stack: AsyncDisposableStack, folder: string, { client, httpAddress }: AgentProcess) {
  const [Port = 0, echoPort = 0, webPort = 0, upstreamPort = 0] = await freePorts(4);
  const echo = stack.use(createServer((socket) => socket.on('error', () => undefined).pipe(socket)));
  await once(echo.listen(Port, '127.0.0.1'), 'listening');
  await client.agent.registerService({ Name: 'echo', Port, Connect: { SidecarService: { Port: echoPort } } });
  const Proxy = { Upstreams: [{ DestinationName: 'echo', LocalBindPort: upstreamPort }] };
  await client.agent.registerService({ Name: 'web', Port, Connect: { SidecarService: { Port: webPort, Proxy } } });
  const environment = probeEnvironment(folder);
  const sidecars = ['echo', 'web'].map(async (service) => {
    const args = ['connect', 'proxy', `-sidecar-for=${service}`, `-http-addr=${httpAddress}`];
    const sidecar = new Program({ name: `sidecar of ${service}`, command: LICTOR_COMMAND, args, folder, environment });
    stack.defer(() => sidecar.kill());
    sidecar.start();
    const isPassing = async (): Promise<boolean> => (await client.health.connect(service, { passingOnly: true })).value.length > 0;
    await until(isPassing, `the sidecar of ${service} serves`, { retryErrors: true });
    return sidecar;
  });
  return { sidecars: await Promise.all(sidecars), upstreamPort };
}

/** Restarts the client agent and kills leaders until the time has passed. */
async function injectFaults(options: SoakOptions, servers: AgentProcess[], client: AgentProcess, sample: () => void): Promise<void> {
  const { minutes, sampleEveryMs, restartClientEveryMs, killLeaderEveryMs, onEvent } = options;
  const restart = async (agent: AgentProcess, signal: 'SIGTERM' | 'SIGKILL'): Promise<void> => {
    await agent.kill(signal);
    await sleep(DOWN_MS);
    agent.start();
    await agent.waitForLeader();
    onEvent?.(`${agent.name} was ended by ${signal}, and is back`);
  };
  const endMs = performance.now() + minutes * 60_000;
  let nextRestartMs = performance.now() + restartClientEveryMs;
  let nextKillMs = performance.now() + killLeaderEveryMs;
  let disturbance = Promise.resolve();
  for (let restarts = 0; performance.now() < endMs; ) {
    sample();
    await sleep(sampleEveryMs);
    if (performance.now() > nextRestartMs) {
      nextRestartMs += restartClientEveryMs;
      const signal = restarts++ % 2 === 0 ? 'SIGTERM' : 'SIGKILL';
      disturbance = disturbance.then(() => restart(client, signal));
    }
    // The last kill comes early enough to measure what follows it.
    if (performance.now() > nextKillMs && performance.now() < endMs - killLeaderEveryMs / 2) {
      nextKillMs += killLeaderEveryMs;
      disturbance = disturbance.then(async () => restart(await leaderOf(servers), 'SIGKILL'));
    }
  }
  await disturbance;
}
