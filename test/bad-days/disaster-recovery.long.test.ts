/** Causes each symptom of docs/disaster-recovery.md, and recovers by the page's blocks. test/release runs "A lost quorum" under systemd. */
import { requires } from '@lictor/test-kit';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { canUseNamespaces } from '../cluster/support/namespaces.ts';
import { type Block, blocksOf, linesOf, matcherOf } from '../support/paste.ts';
import { missingPrograms } from '../support/process.ts';
import { InstalledCluster, SLOWLY } from './support/installed-cluster.ts';
import type { Machine } from './support/machine.ts';

const PAGE = 'docs/disaster-recovery.md';
/** With this prefix, a certificate for one day ends in ten seconds. */
const ALMOST_A_DAY_AGO = 'LD_PRELOAD=$(echo /usr/lib/*/faketime/libfaketimeMT.so.1) FAKETIME=-86390';
const canRun =
  missingPrograms('curl', 'jq', 'openssl', 'socat').length === 0 && requires('root, for network namespaces', canUseNamespaces());

describe.runIf(canRun)(`${PAGE} (needs root)`, () => {
  let cluster: InstalledCluster;
  let s1: Machine, s2: Machine, s3: Machine, c1: Machine;
  const pasted = new Set<string>();

  /** Runs a block, compares its output with the page's, and returns it. */
  async function paste(block: Block | undefined, machine: Machine, { exitCode = 0, folder = '.' } = {}): Promise<string> {
    const { commands, output = '' } = block ?? expect.unreachable('the page lacks a block');
    pasted.add(commands);
    const { code, stdout } = await machine.attempt(`cd ${folder}\n${commands}`);
    expect(code, `${commands}\n${stdout}`).toBe(exitCode);
    expect(linesOf(stdout)).toEqual(expect.arrayContaining(linesOf(output).map(matcherOf)));
    return stdout;
  }

  const pasteOnEach = (block: Block | undefined, machines: readonly Machine[]) => Promise.all(machines.map((each) => paste(block, each)));
  const write = (machine: Machine): Promise<string> => machine.api('kv/probe', '-X PUT');

  async function expectWorking(): Promise<void> {
    await cluster.healthy();
    await expect.poll(() => write(c1), SLOWLY).toBe('true');
    for (const server of cluster.servers) await expect.poll(() => server.api('kv/color?stale&raw'), SLOWLY).toBe('blue');
    await expect.poll(() => cluster.callWorks(), SLOWLY).toBe(true);
  }

  beforeAll(async () => {
    cluster = new InstalledCluster();
    [s1, s2, s3, c1] = cluster.machines;
    await cluster.start();
    await s1.apiUntilOk('kv/color', '-X PUT -d blue');
  }, 300_000);
  beforeEach(expectWorking);
  afterEach(async ({ task }) => {
    if (task.result?.state !== 'fail') return;
    for (const machine of cluster.machines) process.stderr.write(`${machine.name}:\n${await machine.run('tail -n 25 /run/*.log')}`);
  });
  afterAll(() => cluster.stop());

  it('brings a leader back, also with a server that was off for too long', async () => {
    const [diagnose, start, allow] = blocksOf(PAGE, 'No leader');
    for (const server of [s2, s3]) await server.run('systemctl stop lictor');
    await s3.run(`echo '{"last_seen_unix": 1}' >/var/lib/lictor/server_metadata.json`);
    await expect.poll(() => write(s1), SLOWLY).toContain('No cluster leader');
    expect(await c1.api('kv/color?stale&raw')).toBe('blue');
    expect(await cluster.callWorks()).toBe(true);

    await paste(diagnose, s1, { exitCode: 2 });
    expect(await paste(start, s3, { exitCode: 1 })).toContain('refusing to rejoin cluster');
    await paste(allow, s3);
    await paste(start, s2);
    await expectWorking();
  });

  it('finds what fills a disk', async () => {
    const [measure] = blocksOf(PAGE, 'A full disk');
    await s2.attempt('mkdir /var/lib/filler; cat /dev/zero >/var/lib/filler/zeros');
    const statusAfterWrite = () => s1.api('kv/large', `-X PUT -d ${'x'.repeat(8192)}`).then(() => s2.api('status/leader'));
    await expect.poll(statusAfterWrite, SLOWLY).toContain('cannot write its Raft log: its disk is full (ENOSPC)');
    await expect.poll(() => write(s2), SLOWLY).toBe('true');

    expect(await paste(measure, s2)).toMatch(/100%.*\dM\s+\/var\/lib\/filler/s);
    await s2.run('rm -r /var/lib/filler');
    await expect.poll(() => s2.log(), SLOWLY).toContain('the log can be written again');
    await expectWorking();
  });

  it('replaces a damaged log', async () => {
    const [setAside] = blocksOf(PAGE, 'A damaged file');
    const formerId = await s3.run('cat /var/lib/lictor/node-id');
    await s3.run(`systemctl stop lictor
      for file in /var/lib/lictor/raft/log/*.log; do printf damage | dd of=$file bs=1 seek=20 conv=notrunc; done`);
    expect((await s3.attempt('systemctl start lictor')).stdout).toContain('is damaged');

    await paste(setAside, s3);
    await expect.poll(() => s1.api('operator/raft/configuration'), SLOWLY).not.toContain(formerId.trim());
    await expectWorking();
  });

  it('makes a new management token, once, and keeps the others', async () => {
    const [findLeader, reset] = blocksOf(PAGE, 'A lost token');
    const { token } = s1;
    for (const server of cluster.servers) server.token = crypto.randomUUID();
    expect(await write(s1)).toContain('ACL not found');

    const address = await paste(findLeader, s1);
    const leader = cluster.servers.find(({ host }) => address.includes(`${host}:`)) ?? expect.unreachable(address);
    s1.token = /SecretID: +(\S+)/.exec(await paste(reset, leader))?.[1] ?? '';
    expect(await s1.api('acl/token/self')).toContain('global-management');
    expect(await s1.api('acl/bootstrap', '-X PUT')).toContain('ACL bootstrap no longer allowed');
    for (const server of cluster.servers) server.token = token;
    await expectWorking();
  });

  it("extends the agents' expired CA", async () => {
    const [extend, renew, install] = blocksOf(PAGE, 'Expired agent certificates');
    await s1.run(`cd lictor-cluster
      ${ALMOST_A_DAY_AGO} openssl x509 -in operator/ca.pem -key operator/ca-key.pem -days 1 -out ../expiring.pem
      for file in */ca.pem; do cp ../expiring.pem $file; done`);
    for (const machine of cluster.machines) await machine.run('cp expiring.pem /etc/lictor.d/ca.pem; systemctl reload lictor');
    await expect.poll(() => s1.attempt('openssl verify -CAfile expiring.pem expiring.pem'), SLOWLY).toMatchObject({ code: 2 });
    await cluster.restartServers();
    await expect.poll(() => s1.log(), SLOWLY).toContain('certificate has expired');
    expect(await write(s1)).toContain('No cluster leader');
    expect(await cluster.callWorks()).toBe(true);

    await paste(extend, s1);
    await paste(renew, s1);
    for (const machine of cluster.machines) await paste(install, machine, { folder: `lictor-cluster/${machine.name}` });
    await expectWorking();
  });

  it('restores deleted data, and loses later writes', async () => {
    const [plan, restore] = blocksOf(PAGE, 'Restoring a backup');
    await s1.apiUntilOk('snapshot', '-o backup.snap');
    await s1.apiUntilOk('kv/color', '-X DELETE');
    await s1.apiUntilOk('kv/later', '-X PUT -d lost');

    expect(await paste(plan, s1)).toMatch(/\+ .*color/);
    await paste(restore, s1);
    expect(await s1.api('kv/later?raw')).toBe('');
    await expectWorking();
  });

  it('restores into an empty cluster, while the proxies keep serving', async () => {
    const [, restore, stopClient, empty, start, bootstrap] = blocksOf(PAGE, 'Restoring a backup');
    await s1.apiUntilOk('snapshot', '-o backup.snap');
    for (const server of cluster.servers) await server.run('systemctl stop lictor');

    await paste(stopClient, c1);
    await pasteOnEach(empty, cluster.servers);
    await pasteOnEach(start, cluster.servers);
    await expect.poll(() => s1.api('status/leader'), SLOWLY).toContain(':8300');
    await paste(bootstrap, s1);
    expect(await s1.api('kv/color?raw')).toBe('');
    expect(await cluster.callWorks()).toBe(true);
    await paste(restore, s1);
    await c1.run('systemctl start lictor');
    await expectWorking();
  });

  it("replaces the mesh's expired root", async () => {
    const [rotate] = blocksOf(PAGE, 'Expired mesh root');
    await s1.run(`openssl ecparam -name prime256v1 -genkey -noout -out root.key
      ${ALMOST_A_DAY_AGO} openssl req -x509 -key root.key -subj /CN=root -days 1 -out root.pem
      jq -n --rawfile key root.key --rawfile root root.pem '{Provider: "consul", Config: {PrivateKey: $key, RootCert: $root}}' >own.json`);
    expect(await s1.api('connect/ca/configuration', '-X PUT -d @own.json -w %{http_code}')).toMatch(/200$/);
    let services = 0;
    await expect.poll(() => c1.api(`agent/connect/ca/leaf/new-${services++}`), SLOWLY).toContain('root expired: certificate expired');
    await expect.poll(() => cluster.callWorks(), SLOWLY).toBe(false);
    await cluster.restartServers();
    await cluster.healthy();
    expect(await write(c1)).not.toBe('true');

    await paste(rotate, s1);
    await expectWorking();
  });

  it('has no other blocks, and says where each one runs', () => {
    const blocks = blocksOf(PAGE);
    expect(blocks.filter(({ commands }) => !pasted.has(commands))).toEqual(blocksOf(PAGE, 'A lost quorum'));
    for (const { commands } of blocks) expect(commands).toMatch(/^# On /);
  });
});
