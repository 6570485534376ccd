import { execFileSync } from 'node:child_process';
import { createPrivateKey, randomUUID, X509Certificate } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { systemClock } from '@lictor/base/system';
import { secretFingerprint } from '@lictor/pki/internal';
import { json, startServer } from '@lictor/test-kit';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { startLiveAgent } from '../../testing/live-agent.ts';
import { run, type RunResult } from '../../testing/run.ts';

const INIT = 'init -offline -server s1=10.0.0.1 -server s2=10.0.0.2 -server s3=10.0.0.3 -client c1=10.0.0.4';
const SECRET_FILE = /\.token$|key\.pem$/;

let cwd: string;
let created: RunResult;
const lictor = (commandLine: string | string[]) => run(commandLine, { cwd });
const pathOf = (file: string) => join(cwd, 'lictor-cluster', file);
const read = (file: string) => readFileSync(pathOf(file), 'utf8');
const entries = () => readdirSync(pathOf(''), { recursive: true, encoding: 'utf8' }).sort();
const files = () => entries().filter((entry) => entry.includes('/'));

/** Returns a function that lists those of the present files that have changed since. */
function trackChanges(): () => string[] {
  const before = new Map(files().map((file) => [file, read(file)]));
  return () => [...before.keys()].filter((file) => read(file) !== before.get(file));
}

beforeEach(async () => {
  cwd = mkdtempSync(join(tmpdir(), 'lictor-init-'));
  created = await lictor(INIT);
  expect(created).toMatchObject({ exitCode: 0, stderr: '' });
  return () => rmSync(cwd, { recursive: true });
});

describe('init', () => {
  it('lets only the owner read the folders and files', () => {
    for (const entry of ['', ...entries()]) {
      const mode = entry.includes('/') && !entry.endsWith('.sh') ? 0o600 : 0o700;
      expect([entry, statSync(pathOf(entry)).mode & 0o777]).toEqual([entry, mode]);
    }
  });

  it('writes each key and token to one file, gives a client no key, and prints no secret', () => {
    const secrets = files().filter((file) => SECRET_FILE.test(file));
    for (const secret of secrets) expect(files().filter((file) => read(file).includes(read(secret).trim()))).toEqual([secret]);
    for (const secret of [...secrets, 'operator/gossip.key']) expect(created.stdout).not.toContain(read(secret).trim());
    expect(secrets.filter((file) => file.startsWith('c1/'))).toEqual(['c1/agent.token', 'c1/dns.token', 'c1/node-proxy.token']);
    expect(new X509Certificate(read('operator/cert.pem')).checkHost('server.dc1.consul')).toBeUndefined();
  });

  it('writes configurations that are fit for production', async () => {
    await lictor('init -offline -server s4=10.0.0.9');
    for (const node of ['s1', 's2', 's3', 's4', 'c1']) {
      expect(await lictor(['validate', '-production', '-quiet', pathOf(node)])).toEqual({ exitCode: 0, stdout: '', stderr: '' });
    }
  });

  it('adds a server that cannot form a cluster, and changes only where the other nodes join', async () => {
    const edited = `${read('s1/agent.hcl')}# edited\n`;
    writeFileSync(pathOf('s1/agent.hcl'), edited);
    const changed = trackChanges();
    const { stdout, stderr } = await lictor(`${INIT} -server s4=10.0.0.9`);
    expect(changed()).toEqual(['c1/agent.hcl', 'operator/env', 's1/agent.hcl', 's2/agent.hcl', 's3/agent.hcl']);
    expect(read('s1/agent.hcl')).toBe(edited.replace('"10.0.0.3"', '"10.0.0.3", "10.0.0.9"'));
    expect(stderr).toContain('4 servers survive no more failures than 3');
    expect(stdout).toMatch(/lictor init tokens.*s4\/install.sh root@10.0.0.9.*-min-quorum=4/s);
    expect(read('s4/agent.hcl')).not.toMatch(/^bootstrap/m);
    expect(read('s4/gossip.key')).toBe(read('s1/gossip.key'));
  });

  it('lets no server form a cluster alone once a single server has company', async () => {
    rmSync(pathOf(''), { recursive: true });
    for (const each of [1, 2, 3]) await lictor(`init -offline -server s${each}=10.0.0.${each}`);
    const grown = read('s1/agent.hcl');
    rmSync(pathOf('s1'), { recursive: true });
    await lictor('init -offline -server s1=10.0.0.1');
    expect(read('s1/agent.hcl')).toBe(grown);
    for (const node of ['s1', 's2', 's3']) expect(read(`${node}/agent.hcl`)).toContain('bootstrap_expect = 3');
  });

  it('lets the replacement of a first server take part in restoring the cluster', async () => {
    rmSync(pathOf('s1'), { recursive: true });
    await lictor('init -offline -server s4=10.0.0.9');
    expect(read('s4/agent.hcl')).toContain('bootstrap_expect = 3');
  });

  it('lets the remaining servers restore a cluster that has shrunk', async () => {
    rmSync(pathOf(''), { recursive: true });
    await lictor(`${INIT} -server s4=10.0.0.8 -server s5=10.0.0.9`);
    for (const node of ['s4', 's5']) rmSync(pathOf(node), { recursive: true });
    await lictor('init -offline');
    expect(read('s1/agent.hcl').match(/(?<=(?:bootstrap_expect|min_quorum) = )\d+/g)).toEqual(['3', '3']);
  });

  it('completes an interrupted run', async () => {
    const config = read('s3/agent.hcl');
    rmSync(pathOf('s3'), { recursive: true });
    await lictor(INIT);
    expect(read('s3/agent.hcl')).toBe(config);
  });

  it.each([
    ['a lost key of the CA', () => rmSync(pathOf('operator/ca-key.pem')), 'ca-key.pem: no such file'],
    ['a lost folder of the operator', () => rmSync(pathOf('operator'), { recursive: true }), 'is not empty'],
    ['a damaged cluster.json', () => writeFileSync(pathOf('operator/cluster.json'), '{\n"datacenter": }'), 'cluster.json:2'],
    ['a renamed node', () => renameSync(pathOf('c1'), pathOf('c9')), 'c9/node.txt:1: expected'],
    ['a folder in the way', () => mkdirSync(pathOf('c2')), 'c2 already exists'],
  ])('reports %s, and changes nothing', async (_, damage, message) => {
    damage();
    const [before, changed] = [entries(), trackChanges()];
    expect(await lictor('init -offline -client c2=10.0.0.5')).toMatchObject({ exitCode: 1, stderr: expect.stringContaining(message) });
    expect([entries(), changed()]).toEqual([before, []]);
  });

  it('follows a moved folder, and quotes its name for the shell', async () => {
    const dir = `-it's a $(folder)`;
    renameSync(pathOf(''), join(cwd, dir));
    const { stdout } = await lictor(['init', '-dir', dir]);
    const script = `${/^ +\. .*/m.exec(stdout)?.[0]}; printf %s "$CONSUL_CACERT"`;
    expect(execFileSync('sh', ['-c', script], { cwd, encoding: 'utf8' })).toBe(join(cwd, dir, 'operator/ca.pem'));
  });
});

describe('init renew', () => {
  it('replaces only the certificates, for the same keys and names', async () => {
    const [changed, old] = [trackChanges(), new X509Certificate(read('s2/cert.pem'))];
    await lictor('init renew');
    expect(changed()).toEqual(['operator/cert.pem', 's1/cert.pem', 's2/cert.pem', 's3/cert.pem']);
    const renewed = new X509Certificate(read('s2/cert.pem'));
    expect(renewed.subjectAltName).toBe(old.subjectAltName);
    expect(renewed.checkPrivateKey(createPrivateKey(read('s2/key.pem')))).toBe(true);
    expect(renewed.verify(new X509Certificate(read('s2/ca.pem')).publicKey)).toBe(true);
  });

  it('warns of a CA that expires soon, and names a remedy that works once it has expired', async () => {
    const endMs = new X509Certificate(read('operator/ca.pem')).validToDate.getTime();
    const now = vi.spyOn(systemClock, 'now').mockReturnValue(endMs - 1000);
    onTestFinished(() => now.mockRestore());
    expect(await lictor('init renew')).toMatchObject({ exitCode: 0, stderr: expect.stringContaining('the CA expires within a year') });
    now.mockReturnValue(endMs + 1000);
    expect(await lictor('init renew')).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('init rotate -force ca') });
    for (const command of ['init rotate -force ca', 'init renew']) expect(await lictor(command)).toMatchObject({ exitCode: 0, stderr: '' });
  });
});

describe('init service and init rotate', () => {
  it.each([
    ['service -offline -node c1 -port 80 ../web', 'a name has 1 to 63'],
    ['service -offline -node c1 -port 80 api-sidecar-proxy', 'reserved'],
    ['service -offline -node c1 -node c9 -port 80 web', 'There is no node "c9"'],
    ['service -offline -node c1 -upstream api web', 'expected NAME:PORT'],
    ['service -offline -node c1 -port 80 -upstream api:80 web', 'port 80 is given twice'],
    ['service -offline -node s1 -node c1 -port 81 api', 'has other settings'],
    ['service -offline -node c1 -upstream db:80 web', 'api already uses port 80 on c1'],
    ['rotate everything', 'Name the secret to rotate'],
    ['rotate node-tokens -force', 'Put the options before'],
    ['rotate service-tokens web', 'has not added web'],
  ])('refuse %s, and change nothing', async (command, message) => {
    await lictor('init service -offline -node c1 -port 80 api');
    const before = entries();
    expect(await lictor(`init ${command}`)).toMatchObject({ exitCode: 1, stderr: expect.stringContaining(message) });
    expect(entries()).toEqual(before);
  });

  it('resume a rotation that has failed halfway through its files', async () => {
    const old = read('c1/ca.pem');
    mkdirSync(pathOf('s2/key.pem.tmp'));
    expect(await lictor('init rotate -force ca')).toMatchObject({ exitCode: 1 });
    rmSync(pathOf('s2/key.pem.tmp'), { recursive: true });
    const key = createPrivateKey(read('operator/ca-key.pem'));
    expect(await lictor('init rotate -force ca')).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('c1/install.sh') });
    for (const holder of ['operator', 's1', 's2', 's3']) {
      const [ca, certificate] = [new X509Certificate(read(`${holder}/ca.pem`)), new X509Certificate(read(`${holder}/cert.pem`))];
      expect(read(`${holder}/ca.pem`)).not.toContain(old);
      expect(ca.checkPrivateKey(key), 'the key of the interrupted rotation is replaced too').toBe(false);
      expect(ca.checkPrivateKey(createPrivateKey(read('operator/ca-key.pem'))) && certificate.verify(ca.publicKey)).toBe(true);
      expect(certificate.checkPrivateKey(createPrivateKey(read(`${holder}/key.pem`)))).toBe(true);
    }
  });
});

describe('init tokens', () => {
  async function startAgent(): Promise<string> {
    const agent = await startLiveAgent('-hcl', 'acl { enabled = true, default_policy = "deny" }');
    onTestFinished(async () => void (await agent.stop()));
    return `http://${agent.address}`;
  }

  it('creates each token once, with the least rights', async () => {
    const agent = await startAgent();
    const as = (file: string, commandLine: string) => run(commandLine, { agent, env: { CONSUL_HTTP_TOKEN_FILE: pathOf(file) } });
    await lictor('init service -offline -node c1 -port 80 web');
    for (const _ of ['first', 'second']) expect(await lictor(`init tokens -address ${agent}`)).toMatchObject({ exitCode: 0, stderr: '' });
    const tokens: unknown = JSON.parse((await as('operator/management.token', 'acl token list -format=json')).stdout);
    // The anonymous token has no file.
    expect(tokens).toHaveLength(files().filter((file) => file.endsWith('.token')).length + 1);

    const named = ['node:c1', 'node:s1', 'agent:c1', 'service:web', 'intention:web', 'query:q', 'key:k', 'session:c1', 'event:e'];
    const asked = [...named, 'acl:', 'operator:', 'mesh:', 'keyring:'].flatMap((object) => [`${object}:read`, `${object}:write`]);
    const body = JSON.stringify(
      asked.map((right) => right.split(':')).map(([Resource, Segment, Access]) => ({ Resource, Segment, Access })),
    );
    const rightsOf = async (file: string): Promise<string[]> => {
      const headers = { 'X-Consul-Token': read(file).trim() };
      const response = await fetch(`${agent}/v1/internal/acl/authorize`, { method: 'POST', headers, body });
      const answers = (await response.json()) as { Allow: boolean }[];
      return asked.filter((_, position) => answers[position]?.Allow);
    };
    expect(await rightsOf('c1/agent.token')).toEqual(['node:c1:read', 'node:c1:write', 'service:web:read', 'intention:web:read']);
    expect(await rightsOf('c1/dns.token')).toEqual([
      'node:c1:read',
      'node:s1:read',
      'service:web:read',
      'intention:web:read',
      'query:q:read',
    ]);
    expect(await rightsOf('c1/node-proxy.token')).toEqual(['service:web:read']);
    expect((await rightsOf('c1/services/web.token')).filter((right) => right.endsWith(':write'))).toEqual(['service:web:write']);
  });

  it('never revives a deleted secret, even from a restored folder or in a cluster without records', async () => {
    const agent = await startAgent();
    const as = (token: string, commandLine: string) => run(commandLine, { agent, env: { CONSUL_HTTP_TOKEN: token.trim() } });
    const [management, leaked] = [read('operator/management.token'), read('c1/agent.token')];
    await lictor(`init tokens -address ${agent}`);
    const accessor = /AccessorID: +(\S+)/.exec((await as(leaked, 'acl token read -self')).stdout)?.[1];
    for (const change of [`acl token delete -accessor-id ${accessor}`, 'kv delete -recurse lictor/init']) {
      expect(await as(management, change)).toMatchObject({ exitCode: 0 });
      writeFileSync(pathOf('c1/agent.token'), leaked);
      expect((await lictor(`init tokens -address ${agent}`)).stdout).toMatch(/tokens of c1 have new secrets.*c1\/install.sh/s);
      expect(await as(leaked, 'acl token read -self')).toMatchObject({ exitCode: 1 });
      expect(await as(read('c1/agent.token'), 'acl token read -self')).toMatchObject({ exitCode: 0 });
    }
  });

  it('keeps a rotated token while a registration uses it', async () => {
    const agent = await startAgent();
    const env = { CONSUL_HTTP_TOKEN: read('operator/management.token').trim() };
    const rotate = `init rotate -wait 0s -address ${agent} management-token`;
    await lictor(`init tokens -address ${agent}`);
    await run('services register -name web', { agent, env });
    expect(await lictor(rotate)).toMatchObject({
      exitCode: 3,
      stdout: expect.stringContaining('still uses the old operator/management.token'),
    });
    expect(await run('services deregister -id web', { agent, env })).toMatchObject({ exitCode: 0 });
    // Neither a lost record nor a forged one changes which tokens are deleted.
    const other = read('c1/agent.token').trim();
    const forged = `lictor/init/tokens/operator/management.token/${secretFingerprint(other)}`;
    for (const change of ['kv delete -recurse lictor/init', `kv put ${forged}`])
      expect(await run(change, { agent, env })).toMatchObject({ exitCode: 0 });
    expect(await lictor(rotate)).toMatchObject({ exitCode: 0 });
    expect(await run('acl token read -self', { agent, env })).toMatchObject({ exitCode: 1 });
    expect(await run('acl token read -self', { agent, env: { CONSUL_HTTP_TOKEN: other } })).toMatchObject({ exitCode: 0 });
  });

  it('reports a damaged secret, and a cluster with another management token', async () => {
    const agent = await startAgent();
    await run('acl bootstrap', { agent });
    writeFileSync(pathOf('c1/dns.token'), '');
    expect((await lictor(`init tokens -address ${agent}`)).stderr).toContain('c1/dns.token must contain the secret');
    writeFileSync(pathOf('c1/dns.token'), randomUUID());
    expect((await lictor(`init tokens -address ${agent}`)).stderr).toContain('the cluster has another management token');
  });

  it('names the servers that the first election needs', async () => {
    const server = await startServer((_, response) => json(response, ''));
    onTestFinished(() => server.close());
    const failure = { exitCode: 1, stderr: expect.stringContaining('needs all of s1, s2, s3') };
    expect(await lictor(`init tokens -wait 0s -address http://${server.address}`)).toMatchObject(failure);
  });
});
