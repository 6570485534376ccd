import { expect } from 'vitest';
import type { ServerPlace } from '../../cluster/support/network.ts';
import { type Finished, ROOT, run, TestProcess, until } from '../../support/process.ts';

/** These mounts are private to the machine. The clone is mounted again because the user `lictor` may be unable to enter the folders above it. */
const BOOT = `
mount -t tmpfs -o mode=755 none /run
mkdir /run/etc /run/work /run/clone /run/shared
mount --bind "$1" /run/clone
mount --bind "$2" /run/shared
mount -t overlay -o lowerdir=/etc,upperdir=/run/etc,workdir=/run/work none /etc
mount -t tmpfs -o mode=755,size=128m none /var/lib
for user in lictor lictor-proxy; do id $user || useradd --system --no-log-init $user; done
install -d -o lictor -g lictor -m 0750 /var/lib/lictor
install -d -g lictor -m 0750 /etc/lictor.d
install -d -g lictor-proxy -m 0750 /etc/lictor/proxy-tokens
echo booted
cat
exit`;

const PATH = `/run/clone/test/bad-days/support/bin:/run/clone/packages/cli/bin:${process.env['PATH']}:/usr/sbin`;

/** Namespaces with the users and folders of Lictor's package, in which root runs commands. They need root, and end with this process. */
export class Machine {
  readonly name: string;
  readonly host: string;
  /** The ACL token of commands. */
  token = '';
  readonly #init: TestProcess;

  /** @param shared The folder in which commands run. Machines share it, so a test copies no files between them. */
  constructor(name: string, { host, prefix }: ServerPlace, shared: string) {
    this.name = name;
    this.host = host;
    const unshare = ['unshare', '--pid', '--fork', '--mount-proc', '--kill-child'];
    this.#init = new TestProcess('env', [...prefix, ...unshare, 'bash', '-ec', BOOT, 'boot', ROOT, shared]);
  }

  /** Runs commands until one fails. The strict umask shows a step that leaves a file which the agent cannot read. */
  async attempt(commands: string): Promise<Finished> {
    await this.#init.waitFor(/booted/);
    const { pid } = this.#init;
    const enter = [`--target=${pid}`, '--net', '--mount', `--pid=/proc/${pid}/ns/pid_for_children`, '--wdns=/run/shared'];
    const env = { PATH, CONSUL_HTTP_TOKEN: this.token, no_proxy: '*' };
    return run('nsenter', [...enter, 'bash', '--norc', '-ec', `exec 2>&1; umask 077\n${commands}`], { env });
  }

  /** Returns the output of commands that must succeed. */
  async run(commands: string): Promise<string> {
    const { code, stdout, stderr } = await this.attempt(commands);
    expect(code, `${this.name}: ${commands}\n${stdout}${stderr}`).toBe(0);
    return stdout;
  }

  /** Returns the body of the local agent's answer. curl costs far less than Lictor's command. */
  api(path: string, curlFlags = ''): Promise<string> {
    return this.run(`curl -sS -H "X-Consul-Token: $CONSUL_HTTP_TOKEN" ${curlFlags} 'http://127.0.0.1:8500/v1/${path}'`);
  }

  /** Repeats a request that prepares a test until it succeeds, because an election can fail it. */
  async apiUntilOk(path: string, curlFlags: string): Promise<void> {
    await until(() => this.api(path, `--fail ${curlFlags}`), `${this.name} accepts ${path}`, { retryErrors: true });
  }

  /** Returns what the agent has logged since its last start. */
  log(): Promise<string> {
    return this.run('cat /run/lictor.log');
  }

  async powerOff(): Promise<void> {
    await this.#init.stop('SIGKILL');
  }
}
