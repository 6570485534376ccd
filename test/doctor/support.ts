import { randomUUID } from 'node:crypto';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Clock, sleep } from '@lictor/base';
import { freePorts, SteadyClock } from '@lictor/base/testing';
import { run } from '@lictor/cli/internal/testing';
import type { DiskUsage, DoctorCheck, DoctorReport } from '@lictor/protocol/internal';
import type { RaftStorage } from '@lictor/server/internal';
import { until } from '@lictor/test-kit';
import { Faults, LocalCluster, TestAgent } from '@lictor/testing/cluster';
import { aclConfig, agentConfig, CALM_TIMING, relayCount } from '@lictor/testing/internal/testing';

export const ROOMY: DiskUsage = { freeBytes: 50 * 2 ** 30, totalBytes: 100 * 2 ** 30, freeInodes: 1e6, totalInodes: 2e6 };

/** The wall clock and the disk of one agent, which a test can break. */
export class Machine implements Clock {
  aheadMs = 0;
  disk: DiskUsage = ROOMY;
  /** The time that each write of the Raft log takes in addition. */
  syncMs = 0;
  readonly #base = new SteadyClock();
  readonly now = (): number => this.#base.now() + this.aheadMs;
  readonly monotonic = (): number => this.#base.monotonic();
  readonly setTimer: Clock['setTimer'] = (delayMs, callback) => this.#base.setTimer(delayMs, callback);
  readonly adapters = { clock: this, measureDisk: async (): Promise<DiskUsage> => this.disk };

  slowed(storage: RaftStorage): RaftStorage {
    const write = storage.log.write.bind(storage.log);
    storage.log.write = (batch) => (this.syncMs === 0 ? write(batch) : sleep(this, this.syncMs).then(() => write(batch)));
    return storage;
  }
}

/** Starts three servers and two clients with ACLs and links that can be cut, each on a `Machine` of its own. */
export async function startPatient(hclOf: (name: string, folder: string) => string) {
  const names = ['server-1', 'server-2', 'server-3', 'client-1', 'client-2'];
  const [folder, token] = [mkdtempSync(join(tmpdir(), 'lictor-doctor-')), randomUUID()];
  const free = await freePorts(3 * names.length + relayCount(3, 2));
  const places = names.map((name) => {
    const [http = 0, server = 0, serf = 0] = free.splice(0, 3);
    return { name, isServer: name.startsWith('server'), ports: { http, server, serf } };
  });
  const faults = new Faults(places, new SteadyClock());
  await faults.start(free);
  const machines = new Map<TestAgent, Machine>();
  const agents = places.map(({ name, isServer, ports }) => {
    const joins = places.slice(0, 3).map((place) => place.ports.serf);
    const hcl = [
      agentConfig({ name, dataDir: join(folder, name), ports, expect: isServer ? 3 : 0, joins }),
      aclConfig(token),
      hclOf(name, folder),
    ];
    const own = new Machine();
    const machine = { ...faults.machineOf(name), ...own.adapters, wrapStorage: (storage: RaftStorage) => own.slowed(storage) };
    const agent = new TestAgent(name, { hcl, token, machine, timing: CALM_TIMING, onLog: undefined });
    machines.set(agent, own);
    return agent;
  });
  const cluster = new LocalCluster({
    servers: agents.slice(0, 3),
    clients: agents.slice(3),
    folder,
    clock: undefined,
    faults,
    managementToken: token,
  });
  await Promise.all(agents.map((agent) => agent.start()));
  await cluster.leader();
  await cluster.clientsKnowLeader();
  await cluster.nodesAreHealthy();
  return { cluster, folder, machineOf: (agent: TestAgent): Machine => machines.get(agent) ?? new Machine() };
}

/** Runs `lictor doctor` against one agent. */
export class Doctor {
  readonly #options: { readonly agent: string; readonly env: Record<string, string> };

  constructor(agent: string, token = '') {
    this.#options = { agent, env: { CONSUL_HTTP_TOKEN: token } };
  }

  run(...flags: string[]): ReturnType<typeof run> {
    return run(['doctor', ...flags], this.#options);
  }

  /** Runs the command until its report satisfies the condition, because a fault takes a moment to show. */
  async until(isReached: (checks: Checks) => boolean, ...flags: string[]): Promise<{ exitCode: number; checks: Checks }> {
    let last = '';
    const look = async () => {
      const { exitCode, stdout, stderr } = await this.run('-format=json', ...flags);
      if (stdout === '') throw new Error(stderr);
      const checks = new Checks(JSON.parse(stdout) as DoctorReport);
      last = JSON.stringify(checks.all.filter(({ Status }) => Status !== 'passed'));
      return isReached(checks) && { exitCode, checks };
    };
    return until(look, () => `the report, which has ${last}`, { timeoutMs: 90_000 });
  }

  /** Waits until a check has exactly these findings, and returns them. */
  async finds(id: string, ...patterns: readonly RegExp[]): Promise<string[]> {
    return (await this.until((checks) => checks.has(id, ...patterns))).checks.findings(id);
  }
}

export class Checks {
  readonly all: readonly DoctorCheck[];

  constructor({ Checks: all }: DoctorReport) {
    this.all = all;
  }

  get(id: string): DoctorCheck | undefined {
    return this.all.find(({ ID }) => ID === id);
  }

  /** The IDs of the checks with this status. */
  with(status: DoctorCheck['Status']): string[] {
    return this.all.filter(({ Status }) => Status === status).map(({ ID }) => ID);
  }

  /** Whether a check has one finding for each pattern, in their order, and no other. */
  has(id: string, ...patterns: readonly RegExp[]): boolean {
    const findings = this.findings(id);
    return findings.length === patterns.length && patterns.every((pattern, at) => pattern.test(findings[at] ?? ''));
  }

  /** Each finding as `severity subject: problem -> remedy`. */
  findings(id: string): string[] {
    return (this.get(id)?.Findings ?? []).map(
      ({ Severity, Subject, Problem, Remedy }) => `${Severity} ${Subject}: ${Problem} -> ${Remedy}`,
    );
  }
}
