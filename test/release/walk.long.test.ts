/** A new operator's way, with nothing but the package and the manual's blocks. Each test builds on the one before. */
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { type Block, blocksOf, linesOf, matcherOf } from '../support/paste.ts';
import { NEXT_VERSION, packDeb, packNextDeb, VERSION } from './support/debs.ts';
import { canRunMachines, Machines } from './support/machines.ts';

const GUIDE = 'docs/guides/secure-cluster.md';
const SERVERS = ['s1', 's2', 's3'];
const CLIENTS = ['c1', 'c2'];
const NODES = [...SERVERS, ...CLIENTS];
const ANSWER = 'hello from api';
const SLOWLY = { interval: 1000, timeout: 120_000 };

describe.runIf(canRunMachines())('an operator with clean Debian machines (needs root)', () => {
  let machines: Machines;

  /** Runs a block on the machine that its first line names, or on another, and compares its output with the page's. */
  async function paste(block: Block | undefined, name?: string): Promise<string> {
    const { commands, output = '' } = block ?? expect.unreachable('the page lacks a block');
    const shown = await machines.run(name ?? /^# On (\w+)/.exec(commands)?.[1] ?? '', commands);
    expect(linesOf(shown)).toEqual(expect.arrayContaining(linesOf(output).map(matcherOf)));
    return shown;
  }

  async function install(name: string): Promise<void> {
    await machines.boot(name, `10.0.0.${[...NODES, 'c3'].indexOf(name) + 1}`);
    const [verify] = blocksOf('docs/install.md', 'Verifying');
    const [apt] = blocksOf('docs/install.md', 'Packages')[0]?.commands.split('\n') ?? [];
    await machines.run(name, `cd /artifacts/this\n${verify?.commands}\n${apt}`);
  }

  /** The pages on disasters and upgrades ask for the management token in the shell. */
  async function logIn(name: string): Promise<void> {
    const token = await machines.run('s1', 'cat lictor-cluster/operator/management.token');
    await machines.run(name, `echo export CONSUL_HTTP_TOKEN=${token.trim()} >>.profile`);
  }

  const call = (): Promise<string> => machines.run('c1', 'curl -sS http://127.0.0.1:9191/');
  const doctor = (): Promise<string> => paste(blocksOf(GUIDE, 'Start the cluster').at(-1));
  const expectNoFindings = () => expect.poll(doctor, SLOWLY).toContain('No findings.');

  beforeAll(() => {
    machines = new Machines();
    packDeb(join(machines.artifacts, 'this'));
  }, 900_000);
  beforeEach(({ task, skip }) => skip(task.suite?.tasks.some(({ result }) => result?.state === 'fail') === true, 'an earlier step failed'));
  afterAll(() => machines.close());

  it('installs the package without Node, and nothing starts', async () => {
    await Promise.all(NODES.map(install));
    expect(await machines.run('s1', 'lictor version')).toContain(VERSION);
    expect(await machines.attempt('s1', 'command -v node')).toMatchObject({ code: 1 });
    expect(await machines.attempt('s1', 'systemctl is-active lictor lictor-node-proxy')).toMatchObject({ stdout: 'inactive\ninactive\n' });
  });

  it('starts a cluster by the commands that init prints, in which the doctor finds nothing', async () => {
    const printed = await paste(blocksOf(GUIDE, 'Write the files')[0]);
    const blocks = blocksOf(GUIDE, 'Start the cluster');
    const commands = blocks.flatMap((block) => linesOf(block.commands).slice(1));
    // The guide's operator works on s1, and needs no ssh to it.
    expect(printed.replace(' root@10.0.0.1', '').match(/(?<=^ {5})\S.*/gm)).toEqual(commands);
    await paste(blocks[0]);
    await expectNoFindings();
    expect(await machines.run('s1', 'lictor validate -production /etc/lictor.d')).not.toMatch(/skipping|warning/i);
  });

  it('sees a call denied, and then allowed', async () => {
    const [add, denied, allow, allowed] = blocksOf(GUIDE, 'Connect two services');
    await machines.run('c2', `echo ${ANSWER} >/srv/index.html; systemd-run busybox httpd -f -p 127.0.0.1:8080 -h /srv`);
    await paste(add);
    const outputs: string[] = [];
    const logAfterCall = async (): Promise<string> => {
      outputs.push((await machines.attempt('c1', denied?.commands ?? '')).stdout);
      return machines.run('c2', 'journalctl --unit=lictor-node-proxy --output=cat');
    };
    await expect.poll(logAfterCall, SLOWLY).toContain('authz call denied');
    expect(outputs.join('')).toBe('');

    await paste(allow);
    await expect.poll(() => paste(allowed), SLOWLY).toContain(ANSWER);
  });

  it("renews the servers' certificates without a restart", async () => {
    const stateOf = () => machines.run('s2', 'systemctl show --property=MainPID lictor; cksum /etc/lictor.d/cert.pem').then(linesOf);
    const [pid, certificate] = await stateOf();
    // Log rotation sends this signal, which must neither end the agent nor open Node's debugger.
    await machines.run('s2', `kill -USR1 ${pid?.replace('MainPID=', '')}`);
    await paste(blocksOf(GUIDE, 'Renew the certificates')[0]);
    expect(await stateOf()).toEqual([pid, expect.not.stringContaining(certificate ?? '')]);
    expect(await machines.run('s2', 'journalctl --unit=lictor')).not.toContain('Debugger');
  });

  it('loses two servers for good, and recovers with all data while calls go on', async () => {
    const [plan, recover, replace, list] = blocksOf('docs/disaster-recovery.md', 'A lost quorum');
    await logIn('s1');
    await machines.run('s1', 'lictor kv put color blue; until lictor kv get -stale color; do :; done');
    for (const name of ['s2', 's3']) machines.destroy(name);
    await expect.poll(() => machines.run('s1', 'curl -sS http://127.0.0.1:8500/v1/status/leader'), SLOWLY).toContain('""');
    expect(await call()).toContain(ANSWER);

    await paste(plan);
    await paste(recover);
    expect(await call()).toContain(ANSWER);
    await Promise.all(['s2', 's3'].map(install));
    await paste(replace);
    await expect.poll(async () => (await paste(list)).match(/\btrue\b/g), SLOWLY).toHaveLength(3);

    await Promise.all(NODES.slice(1).map(logIn));
    for (const name of NODES) await expect.poll(() => machines.run(name, 'lictor kv get -stale color'), SLOWLY).toBe('blue\n');
    await expectNoFindings();
  });

  it('upgrades the running cluster', async () => {
    const [snapshot, server, client, proxy] = blocksOf('docs/upgrading.md');
    const programOfProxy = () => machines.run('c2', 'cat /proc/$(systemctl show --property=MainPID --value lictor-node-proxy)/cmdline');
    packNextDeb(join(machines.artifacts, 'next'));
    for (const name of NODES) await machines.run(name, 'cp /artifacts/next/*.deb .');

    await paste(snapshot);
    for (const name of SERVERS.toReversed()) {
      expect((await paste(server, name)).match(/\btrue\b/g)?.length).toBeGreaterThanOrEqual(3);
      expect(await call()).toContain(ANSWER);
    }
    for (const name of CLIENTS) await paste(client, name);
    for (const name of NODES) await paste(proxy, name);

    await expect.poll(programOfProxy, SLOWLY).toContain((await machines.run('c2', 'readlink /usr/lib/lictor/current')).trim());
    expect(await machines.run('c2', 'systemctl show --property=NRestarts --value lictor-node-proxy')).toBe('0\n');
    await expect.poll(call, SLOWLY).toContain(ANSWER);
    await expectNoFindings();
    await expect.poll(doctor, SLOWLY).toMatch(new RegExp(`^versions .*${NEXT_VERSION}`, 'm'));
  });

  it('gives an agent its token as a credential of systemd', async () => {
    // The unit starts only when the servers have accepted the token for a certificate.
    await machines.run(
      'c1',
      `mv /etc/lictor.d/agent.token /root
      sed -i 's/file = "agent.token"/credential = "agent-token"/' /etc/lictor.d/agent.hcl
      mkdir /etc/systemd/system/lictor.service.d
      printf '[Service]\\nLoadCredential=agent-token:/root/agent.token\\n' >/etc/systemd/system/lictor.service.d/token.conf
      systemctl daemon-reload
      systemctl restart lictor`,
    );
    await expectNoFindings();
  });

  it('adds a node by one command', async () => {
    await install('c3');
    await paste(blocksOf(GUIDE, 'Add a node')[0]);
    await expect.poll(() => machines.run('s1', 'lictor catalog nodes'), SLOWLY).toMatch(/^c3 /m);
  });

  it('removes the package, which ends its processes and keeps the data and the keys', async () => {
    expect(await machines.run('s3', 'apt purge -y lictor')).toContain('/var/lib/lictor is kept');
    expect(await machines.attempt('s3', 'pgrep -u lictor,lictor-proxy')).toMatchObject({ code: 1 });
    expect(await machines.run('s3', "find /usr /etc/systemd -name '*lictor*'")).toBe('');
    expect(linesOf(await machines.run('s3', 'ls /var/lib/lictor /etc/lictor.d'))).toEqual(expect.arrayContaining(['raft', 'key.pem']));
  });
});
