import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { createClient, type LictorClient } from '@lictor/sdk';
import { expect } from 'vitest';
import { findConsul } from '../support/consul.ts';
import { type Finished, freePorts, LICTOR, run, TestProcess, until } from '../support/process.ts';

export const CONSUL = findConsul() ?? '';
export const ROOT_TOKEN = 'b00757a9-0000-4000-8000-000000000001';
/** LICTOR_CONSUL may name a later version than the one of CI. */
export const IS_CONSUL_1_8 = CONSUL !== '' && spawnSync(CONSUL, ['version'], { encoding: 'utf8' }).stdout.includes('v1.8.');

/** A node with one configuration folder and one `data_dir`, on which Consul's agent and Lictor's run in turn. */
export class Machine {
  readonly name: string;
  readonly folder = mkdtempSync(join(tmpdir(), 'lictor-migrate-'));
  readonly configDir = join(this.folder, 'consul.d');
  readonly dataDir = join(this.folder, 'data');
  readonly address: string;
  readonly gossipAddress: string;
  readonly api: LictorClient;
  /** The program whose agent runs, or ran last. */
  program = CONSUL;
  agent!: TestProcess;
  readonly #started: TestProcess[] = [];

  private constructor(name: string, [http, server, gossip]: readonly number[], settings: object) {
    this.name = name;
    this.address = `127.0.0.1:${http}`;
    this.gossipAddress = `127.0.0.1:${gossip}`;
    this.api = createClient({ address: this.address, token: ROOT_TOKEN, webProxy: false });
    mkdirSync(this.configDir);
    this.configure('agent', {
      node_name: name,
      data_dir: this.dataDir,
      bind_addr: '127.0.0.1',
      primary_datacenter: 'dc1',
      disable_update_check: true,
      encrypt: Buffer.alloc(32, 7).toString('base64'),
      ports: { http, server, serf_lan: gossip, serf_wan: -1, dns: -1, ...(!IS_CONSUL_1_8 && { grpc_tls: -1 }) },
      performance: { leave_drain_time: '200ms', raft_multiplier: 2 },
      connect: { enabled: true },
      acl: { enabled: true, default_policy: 'deny', tokens: { master: ROOT_TOKEN, agent: ROOT_TOKEN } },
      ...settings,
    });
  }

  static async create(name: string, settings: object = {}): Promise<Machine> {
    return new Machine(name, await freePorts(3), settings);
  }

  configure(file: string, settings: object): void {
    writeFileSync(join(this.configDir, `${file}.json`), JSON.stringify(settings));
  }

  /** Starts an agent. Resolves when it has a leader and a CA, and is in the catalog. */
  async start(program: string, ...flags: readonly string[]): Promise<void> {
    this.program = program;
    // The files cannot turn this port off, because Consul 1.8 does not know it.
    const ports = program === LICTOR ? ['-grpc-tls-port=-1'] : [];
    this.agent = this.spawn('agent', `-config-dir=${this.configDir}`, ...ports, ...flags);
    // Consul 1.8 starts with its legacy ACLs, which know no token with a service identity, and changes its tag when it leaves them.
    const aclMode = async (): Promise<string | undefined> =>
      (await this.api.http.query<{ Member: { Tags: Record<string, string> } }>('/v1/agent/self')).value.Member.Tags['acls'];
    const isReady = async (): Promise<boolean> =>
      (program === LICTOR || (await aclMode()) === '1') &&
      (await this.api.connect.caRoots()).value.ActiveRootID !== '' &&
      (await this.api.http.list('/v1/acl/policies')).value.length > 0 &&
      (await this.api.health.node(this.name)).value.some(({ CheckID, Status }) => CheckID === 'serfHealth' && Status === 'passing');
    const { agent } = this;
    await until(
      async () => !agent.running || isReady(),
      () => `${this.name} is ready:\n${agent.output}`,
      { retryErrors: true },
    );
    if (!agent.running) throw new Error(`the agent of ${this.name} has ended:\n${agent.output}`);
  }

  /** Starts a command of the present program, which ends with the machine. */
  spawn(...args: readonly string[]): TestProcess {
    const started = new TestProcess(this.program, args, { env: this.#environment, cwd: this.folder });
    this.#started.push(started);
    return started;
  }

  run(...args: readonly string[]): Promise<Finished> {
    return run(this.program, args, { env: this.#environment });
  }

  /** Runs a command that must succeed, and returns its output. */
  async must(...args: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await this.run(...args);
    expect(code, `${args.join(' ')}\n${stdout}${stderr}`).toBe(0);
    return stdout;
  }

  async leave(): Promise<void> {
    await this.must('leave');
    await this.agent.exited;
  }

  /** The flags by which `lictor migrate` reaches this machine's Consul. */
  get consulFlags(): string[] {
    return [`-consul-http-addr=${this.address}`, `-consul-token=${ROOT_TOKEN}`];
  }

  /** The digest of each file in `data_dir`, outside of Lictor's folder. */
  consulFiles(): Record<string, string> {
    const files = readdirSync(this.dataDir, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
    const paths = files
      .map(({ parentPath, name }) => relative(this.dataDir, join(parentPath, name)))
      .filter((path) => !path.startsWith('lictor/'));
    return Object.fromEntries(
      paths.map((path) => [
        path,
        createHash('md5')
          .update(readFileSync(join(this.dataDir, path)))
          .digest('hex'),
      ]),
    );
  }

  async destroy(): Promise<void> {
    await Promise.all([...this.#started.map((started) => started.stop('SIGKILL')), this.api.close()]);
    rmSync(this.folder, { recursive: true, force: true });
  }

  get #environment(): NodeJS.ProcessEnv {
    return { CONSUL_HTTP_ADDR: this.address, CONSUL_HTTP_TOKEN: ROOT_TOKEN, CHECKPOINT_DISABLE: '1' };
  }
}

/** Saves a snapshot of Consul and restores it in Lictor. @returns the flag with its index */
export async function restoreSnapshot(consul: Machine, lictor: Machine): Promise<string> {
  const file = join(lictor.folder, 'consul.snap');
  const [, index] = /to index (\d+)/.exec(await consul.must('snapshot', 'save', file)) ?? [];
  await lictor.must('snapshot', 'restore', file);
  return `-snapshot-index=${index}`;
}

/** Lictor's command, also on a machine whose agent is Consul's. */
export function lictor(...args: readonly string[]): Promise<Finished> {
  return run(LICTOR, args);
}
