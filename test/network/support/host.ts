import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { LICTOR, run, TestProcess } from '../../support/process.ts';

const FILES = {
  hosts: '127.0.0.1 localhost\n::1 localhost\n',
  'nsswitch.conf': 'hosts: files dns\n',
  'resolv.conf': 'nameserver 127.0.0.1\nsearch corp.test\n',
};
const BOOT = 'ip link set lo up; for file in *; do mount --bind $file /etc/$file; done; echo booted; exec cat';

/** A machine with a network and resolver files of its own, so that programs keep their default addresses and ports. It ends with the test. */
export class Host {
  readonly #folder = mkdtempSync(join(tmpdir(), 'lictor-host-'));
  readonly #init: TestProcess;
  readonly #programs: TestProcess[] = [];

  static async boot(): Promise<Host> {
    const host = new Host();
    await host.#init.waitFor(/booted/);
    return host;
  }

  private constructor() {
    for (const [name, text] of Object.entries(FILES)) writeFileSync(join(this.#folder, name), text);
    this.#init = new TestProcess('unshare', ['--net', '--mount', 'sh', '-ec', BOOT], { cwd: this.#folder });
    onTestFinished(async () => {
      await Promise.all([...this.#programs, this.#init].map((program) => program.stop('SIGKILL')));
      rmSync(this.#folder, { recursive: true, force: true });
    });
  }

  /** Gives both machines the interface `eth0`, with a cable between them. */
  async connectTo(other: Host): Promise<void> {
    await this.run('sh', '-ec', `ip link add eth0 type veth peer name eth0 netns ${other.#init.pid}`);
    for (const host of [this, other]) await host.run('ip', 'link', 'set', 'eth0', 'up');
  }

  /** Returns a command's output. @throws Error when it fails */
  async run(...command: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await run('nsenter', this.#enter(command));
    if (code !== 0) throw new Error(`${command.join(' ')}: ${stdout}${stderr}`);
    return stdout.trim();
  }

  start(...command: readonly string[]): TestProcess {
    const program = new TestProcess('nsenter', this.#enter(command));
    this.#programs.push(program);
    return program;
  }

  async startAgent(...flags: readonly string[]): Promise<TestProcess> {
    const agent = this.start(LICTOR, 'agent', '-data-dir=data', ...flags);
    await agent.waitFor(/agent running!/);
    return agent;
  }

  /** Starts the name server of `name-server.ts`, which gives every name these addresses. */
  async startNameServer(...addresses: readonly string[]): Promise<TestProcess> {
    const server = this.start(process.execPath, join(import.meta.dirname, 'name-server.ts'), ...addresses);
    await server.waitFor(/listening/);
    return server;
  }

  curl(url: string, ...flags: readonly string[]): Promise<string> {
    return this.run('curl', '-sSg', '--fail-with-body', '--noproxy', '*', '--max-time', '10', ...flags, url);
  }

  async register(kind: 'service' | 'check', definition: object): Promise<void> {
    await this.curl(`localhost:8500/v1/agent/${kind}/register`, '-XPUT', '-d', JSON.stringify(definition));
  }

  #enter(command: readonly string[]): string[] {
    return [`--target=${this.#init.pid}`, '--net', '--mount', '--wd', ...command];
  }
}
