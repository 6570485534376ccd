/** Rotates each secret with the commands that `init rotate` prints, while `web` calls `api` through the node proxy of c1. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { IS_DEEP, volume } from '@lictor/test-kit';
import { expect, it } from 'vitest';
import { canPaste } from '../support/paste.ts';
import { until } from '../support/process.ts';
import { commandsIn, createWorkstation, PATIENT, type Workstation } from './workstation.ts';

const SERVERS = [1, 2, 3].slice(0, volume(1, 3));
const EXIT_WAITING = 3;
/** An agent may repair the catalog only at its next full sync, which can be two minutes away. */
const FULL_SYNC = { ...PATIENT, timeoutMs: 180_000 };

/** These settings shorten waits, and keep an overloaded machine from being declared failed. */
const TIMING = `retry_interval = "1s"
gossip_lan { probe_interval = "10s" probe_timeout = "8s" }`;

/** Serves `api`, and makes one call of `web` after the other, each on a new connection. It prints a dot for each success. */
const APPLICATIONS = `import { createServer, get } from 'node:http';
createServer((_, response) => response.end()).listen(8080, '127.0.0.1');
const report = (outcome) => process.stdout.write(outcome, () => setTimeout(call, 100));
const call = () => get('http://127.0.0.1:9191', { agent: false }, (response) => report('.', response.resume())).on('error', () => report('x'));
call();`;

/** Each secret with the proof that its former value, which is in the folder `before`, is no longer accepted or served. */
const SECRETS: Readonly<Record<string, (cluster: RunningCluster) => Promise<void>>> = {
  'service-tokens': (cluster) => cluster.expectDeleted('c1/services/api.token', 'c1/services/web.token'),
  'node-tokens': (cluster) => cluster.expectDeleted('s1/agent.token', 'c1/agent.token', 'c1/dns.token', 'c1/node-proxy.token'),
  'management-token': (cluster) => cluster.expectDeleted('operator/management.token'),
  'gossip-key': async (cluster) => {
    const keyring = await cluster.api('operator/keyring');
    expect(keyring).toContain(cluster.read('machines/4/etc/lictor.d/gossip.key'));
    expect(keyring).not.toContain(cluster.read('before/c1/gossip.key'));
  },
  certificates: async (cluster) => {
    await cluster.workstation.sh('openssl pkey -in before/s1/key.pem -pubout -out before/public.pem');
    await expect(cluster.api('status/leader', '--pinnedpubkey before/public.pem')).rejects.toThrow('curl: (90)');
  },
  ca: async (cluster) => {
    expect(await cluster.api('status/leader')).toContain(':8300');
    await expect(cluster.api('status/leader', '--cert before/operator/cert.pem --key before/operator/key.pem')).rejects.toThrow('curl: (');
  },
};

/** After a `leak` the rotation is forced, and everything is restarted to close the connections that used the old secret. */
const SEQUELS = ['rerun', 'new node', 'restart', 'leak'] as const;
const CASES = SEQUELS.flatMap((sequel) => Object.entries(SECRETS).map(([secret, expectRetired]) => ({ secret, expectRetired, sequel })));
const USUAL_CASES = ['certificates, rerun', 'service-tokens, restart'];

it.skipIf(!canPaste('curl', 'openssl'))('secrets are rotated without a failed call', { timeout: volume(600_000, 3_600_000) }, async () => {
  const cluster = new RunningCluster(await createWorkstation());
  await cluster.start();
  for (const { secret, expectRetired, sequel } of CASES) {
    const title = `${secret}, ${sequel}`;
    if (!IS_DEEP && !USUAL_CASES.includes(title)) continue;
    await cluster.workstation.sh('rm -rf before; cp -a lictor-cluster before');
    const start = cluster.calls().length;
    await cluster.rotate(sequel === 'leak' ? `-force ${secret}` : secret);
    if (sequel === 'rerun') await cluster.rerun();
    if (sequel === 'new node') await cluster.addClient();
    if (sequel !== 'leak') {
      await cluster.waitUntilHealthy(title);
      expect(cluster.calls().slice(start), title).toMatch(/^\.+$/);
    }
    if (sequel === 'restart' || sequel === 'leak') await cluster.restart(title);
    await until(() => expectRetired(cluster).then(() => true), `the old secret is retired (${title})`, PATIENT);
  }
});

it.runIf(IS_DEEP && canPaste('curl', 'openssl'))('the remedies for a leaked service key and a leaked snapshot work', async () => {
  const cluster = new RunningCluster(await createWorkstation());
  const { sh, asOperator } = cluster.workstation;
  await cluster.start();
  await asOperator('lictor intention create -replace -deny web api');
  await until(() => cluster.calls().endsWith('x'.repeat(10)), "web's valid certificate is of no use");
  await asOperator('lictor intention create -replace web api');

  await sh('cp -a lictor-cluster before');
  const tokens = ['management-token', 'node-tokens', 'service-tokens'];
  for (const secret of tokens) await cluster.rotate(`-force ${secret}`);
  const leakedRoot = JSON.parse(await cluster.api('connect/ca/roots')).ActiveRootID;
  const config = { Provider: 'consul', Config: { PrivateKeyType: 'ec', PrivateKeyBits: 384 } };
  await asOperator(`echo '${JSON.stringify(config)}' >ca.json; lictor connect ca set-config -config-file ca.json`);
  await cluster.restart('snapshot, leak');
  for (const secret of tokens) await SECRETS[secret]?.(cluster);
  expect(JSON.parse(await cluster.api('connect/ca/roots')).ActiveRootID).not.toBe(leakedRoot);
});

class RunningCluster {
  readonly workstation: Workstation;
  /** The last group of each machine's address. */
  readonly #machines = [...SERVERS, 4];

  constructor(workstation: Workstation) {
    this.workstation = workstation;
  }

  async start(): Promise<void> {
    const { sh, folder } = this.workstation;
    writeFileSync(join(folder, 'timing.hcl'), TIMING);
    writeFileSync(join(folder, 'applications.mjs'), APPLICATIONS);
    for (const machine of this.#machines) await this.#boot(machine);
    await this.#follow(await sh(`lictor init ${SERVERS.map((each) => `-server s${each}=fd00::${each}`).join(' ')} -client c1=fd00::4`));
    await this.#waitForStart(4);
    await sh('lictor init service -node c1 -port 8080 api');
    await this.#follow(await sh('lictor init service -node c1 -upstream api:9191 web'));
    await sh(`ssh root@fd00::4 'systemctl start lictor-node-proxy; node ../../applications.mjs >calls 2>&1 &'`);
    await this.waitUntilHealthy('start');
  }

  /** Follows the printed steps, and shows at each pause that the rotation does not go on without them. */
  async rotate(args: string): Promise<void> {
    const { attempt } = this.workstation;
    let outcome = await attempt(`lictor init rotate -wait=1m ${args}`);
    while (outcome.code === EXIT_WAITING) {
      expect(commandsIn(outcome.stdout).at(-1)).toBe(`lictor init rotate ${args}`);
      expect((await attempt(`lictor init rotate -wait=0s ${args}`)).code).not.toBe(0);
      // A client that restarts with its new files must not be able to learn a removed CA from a server.
      for (const ca of this.read('machines/1/etc/lictor.d/ca.pem').split(/\n(?=-----BEGIN)/)) {
        expect(this.read('lictor-cluster/c1/ca.pem')).toContain(ca);
      }
      await this.#follow(outcome.stdout);
      outcome = await attempt(`lictor init rotate -wait=1m ${args}`);
      expect(outcome.stdout).not.toContain('under way.\nThe rotation is waiting');
    }
    expect(outcome).toMatchObject({ code: 0, stderr: '' });
    await this.#follow(outcome.stdout);
  }

  /** Repeats the whole setup. An outdated copy of a node's folder must not bring an old secret back either. */
  async rerun(): Promise<void> {
    await this.#follow(await this.workstation.sh('lictor init'));
    await this.workstation.attempt('before/c1/install.sh root@fd00::4');
  }

  async addClient(): Promise<void> {
    const machine = Math.max(...this.#machines) + 1;
    this.#machines.push(machine);
    await this.#boot(machine);
    await this.#follow(await this.workstation.sh(`lictor init -client n${machine}=fd00::${machine}`));
    await this.#waitForStart(machine);
  }

  /** Restarts one machine at a time. Calls fail meanwhile, because `api` has only one instance. */
  async restart(title: string): Promise<void> {
    const on = (machine: number, script: string) => this.workstation.sh(`ssh root@fd00::${machine} '${script}'`);
    for (const server of SERVERS) {
      await on(server, 'systemctl stop lictor; systemctl start lictor');
      await this.waitUntilHealthy(title);
    }
    await on(4, 'systemctl stop lictor-node-proxy; systemctl stop lictor');
    await until(async () => (await this.api('catalog/node/c1')).trim() === 'null', 'c1 has left', PATIENT);
    await on(4, 'systemctl start lictor; systemctl start lictor-node-proxy');
    await this.waitUntilHealthy(title);
  }

  /** Waits until all agents have synced with valid tokens, and further calls have succeeded. */
  async waitUntilHealthy(title: string): Promise<void> {
    let report = '';
    const isHealthy = async (): Promise<boolean> => {
      report = await this.api('agent/lictor/doctor');
      const passing = await this.api('health/connect/api?passing');
      return report.includes(`the last sync of ${this.#machines.length} agents has succeeded`) && passing.includes('api-sidecar-proxy');
    };
    await until(isHealthy, () => `${title}: ${report}\n${this.read('machines/4/agent.log')}`, FULL_SYNC);
    const start = this.calls().length;
    const describe = (): string => `${title}: ${this.calls()}\n${this.read('machines/4/proxy.log')}`;
    await until(() => this.calls().slice(start).endsWith('.'.repeat(10)), describe);
  }

  async expectDeleted(...files: readonly string[]): Promise<void> {
    const tokens = await this.api('acl/tokens');
    for (const file of files) {
      expect(tokens).toContain(this.read(`lictor-cluster/${file}`));
      expect(tokens).not.toContain(this.read(`before/${file}`));
    }
  }

  api(path: string, flags = ''): Promise<string> {
    const tls = '--cacert "$CONSUL_CACERT" --cert "$CONSUL_CLIENT_CERT" --key "$CONSUL_CLIENT_KEY"';
    const token = '-H "X-Consul-Token: $(cat "$CONSUL_HTTP_TOKEN_FILE")"';
    return this.workstation.asOperator(`curl -sS ${tls} ${token} ${flags} "$CONSUL_HTTP_ADDR/v1/${path}"`);
  }

  calls(): string {
    return this.read('machines/4/calls');
  }

  read(file: string): string {
    return readFileSync(join(this.workstation.folder, file), 'utf8').trim();
  }

  async #boot(machine: number): Promise<void> {
    await this.workstation.sh(`ssh root@fd00::${machine} 'cp ../../timing.hcl /etc/lictor.d'`);
  }

  async #waitForStart(machine: number): Promise<void> {
    const log = (): string => this.read(`machines/${machine}/agent.log`);
    await until(() => log().includes('agent running'), log, PATIENT);
  }

  async #follow(printed: string): Promise<void> {
    const commands = commandsIn(printed).filter((command) => !/^lictor (?:doctor|init rotate)/.test(command));
    await this.workstation.sh(commands.join('\n'));
  }
}
