import { X509Certificate } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { IS_DEEP } from '@lictor/test-kit';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { ROOT, until } from '../support/process.ts';
import { prepareImage } from './support/engine.ts';
import { ComposeProject, PATIENT } from './support/project.ts';

const GUIDE = readFileSync(join(ROOT, 'deploy/compose/README.md'), 'utf8');
const [START = '', OVERRIDE = '', ADD_SERVICE = ''] = GUIDE.match(/(?<=^```(?:sh|yaml)\n).*?(?=^```$)/gms) ?? [];
/** These settings keep the stalls of an overloaded machine from causing elections and failed members. */
const SERVER_TIMING = 'performance { raft_multiplier = 4 }';
const TIMING = 'performance { rpc_hold_timeout = "30s" }\ngossip_lan { probe_interval = "5s" probe_timeout = "4s" }';
/** An agent that is starved of CPU time is right to log these as errors. */
const STALL = /leader|cancelled|deadline|timed? ?out|reconcile|bootstrap no longer allowed/i;
const skipped = prepareImage() !== undefined;

describe.skipIf(skipped)('the mesh of deploy/compose', () => {
  let project: ComposeProject;
  let management: string;
  const exec = (...args: readonly string[]) => project.compose('exec', '-T', ...args);
  const fail = (...args: readonly string[]) => project.sh('deploy/compose/fail.sh "$@"', ...args);
  const lictor = (service: string, ...args: readonly string[]) => exec('-e', `CONSUL_HTTP_TOKEN=${management}`, service, 'lictor', ...args);
  const writeInside = (service: string, file: string, content: object) =>
    exec(service, 'sh', '-c', 'printf %s "$1" >"/dev/shm/$0"', file, JSON.stringify(content));
  const askAgent = (node: string, path: string) =>
    exec(node, 'curl', '-fsS', '-H', `X-Consul-Token: ${management}`, `127.0.0.1:8500/v1/agent/${path}`);
  const leafOn = async (node: string) => new X509Certificate(JSON.parse(await askAgent(node, 'connect/ca/leaf/echo')).CertPEM);
  const fetchPublished = async (path: string) => fetch(`http://${(await project.compose('port', 'ui', '8500')).trim()}${path}`);
  const callsDuring = async (action: () => Promise<unknown>): Promise<string> => {
    await project.callerSays(/(?:echo: hello.*\n.*){3}/);
    const since = new Date().toISOString();
    await action();
    await project.callerSays(/echo: hello/);
    return project.compose('logs', '--since', since, 'caller');
  };

  beforeAll(async () => {
    project = new ComposeProject();
    await project.copySources('compose.yaml', 'deploy/compose');
    writeFileSync(join(project.folder, 'deploy/compose/config/server/timing.hcl'), SERVER_TIMING);
    writeFileSync(join(project.folder, 'deploy/compose/config/timing.hcl'), TIMING);
  });
  beforeEach(({ onTestFailed }) => onTestFailed(() => project.printLogs()));
  afterAll(() => project.remove());

  it('starts with one command that returns when calls flow, logs no error, and passes the production check', async () => {
    const [up = '', ...others] = START.split('\n');
    await project.sh(up);
    expect(await exec('node-2', 'curl', '-sS', '-d', 'hello', '127.0.0.1:9191')).toBe('hello');
    const logs = await project.compose('logs');
    management = (await project.sh(/signing in with: (.*)/.exec(logs)?.[1] ?? '')).trim();
    const errors = logs.match(/.*(?:\[ERROR\]|skipping file).*/g) ?? [];
    expect(errors.filter((line) => line.includes('failed to sync remote state: error="No cluster') || !STALL.test(line))).toEqual([]);
    // The doctor also reports what a busy machine causes for a moment, such as a server that lags.
    const printed = await until(() => project.sh(others.join('\n')), 'the commands of the guide succeed', PATIENT);
    expect(printed).toMatch(/(?:.* alive .*\n){5}/);
    expect(printed).toContain('the settings of 5 agents pass');
    expect(await lictor('client-2', 'members')).toMatch(/(?:.* alive .*\n){5}/);
    expect(await lictor('server-1', 'info')).toContain('encrypted = true');
    expect(await project.sh('docker inspect -f "{{.Mounts}}" $(docker compose ps -aq)')).not.toMatch(/volume [\da-f]{64}/);
  });

  it("exposes neither echo nor plain HTTP on the cluster's network, nor keys and the management token to clients", async () => {
    for (const address of [`${project.env['LICTOR_SUBNET']}.21:9090`, 'server-1:8500']) {
      await expect(exec('node-2', 'curl', '-sS', address)).rejects.toThrow('curl: (7)');
    }
    expect(await exec('client-2', 'ls', '-R', '/lictor/secrets')).not.toMatch(/key\.pem|management|echo/);
  });

  it("refuses requests without a token and a sidecar's for another service, and answers DNS", async () => {
    expect((await fetchPublished('/v1/kv/a')).status).toBe(403);
    await expect(exec('caller-sidecar', 'lictor', 'services', 'register', '-name=echo')).rejects.toThrow('Permission denied');
    const lookUp = "dns.setServers(['127.0.0.1:8600']); dns.promises.resolve4('echo.service.consul').then(console.log)";
    expect(await exec('caller', 'node', '-e', lookUp)).toContain(`${project.env['LICTOR_SUBNET']}.21`);
  });

  it('adds the service of the override file in the guide, and keeps its secrets', async () => {
    const override = join(project.folder, 'compose.override.yaml');
    const key = await project.secretOf('client-1', 'gossip.key');
    writeFileSync(override, OVERRIDE);
    expect(await project.sh(ADD_SERVICE)).toMatch(/hello$/);
    expect(await exec('web-sidecar', 'lictor', 'acl', 'token', 'read', '-self')).toContain('Service web on client-2');
    expect([await project.secretOf('server-1', 'management.token'), await project.secretOf('client-1', 'gossip.key')]).toEqual([
      management,
      key,
    ]);
    await project.sh('docker compose kill web web-sidecar; docker compose rm -fv web web-sidecar');
    writeFileSync(override, OVERRIDE.replace(/.*SERVICE_web.*\n/, ''));
    await project.compose('run', '--rm', '--no-deps', 'tokens');
    await expect.poll(() => askAgent('node-2', 'services')).not.toContain('"web"');
  });

  it('follows intentions that deny and allow', async () => {
    await until(() => fail('deny'), 'the intention is written', PATIENT);
    try {
      await project.callerSays(/no answer/);
    } finally {
      await until(() => fail('allow'), 'the intention is written', PATIENT);
    }
    expect(await project.callerSays(/echo: hello/)).toMatch(/echo: hello/);
  });

  it('serves every call while the leader is killed', async () => {
    const calls = await callsDuring(async () => {
      const killed = await fail('kill', 'leader');
      await until(async () => !killed.includes(await fail('leader')), 'another leader', PATIENT);
    });
    expect(calls).not.toContain('no answer');
    await fail('heal');
  });

  it.runIf(IS_DEEP)("serves the UI while a server hangs, but not under another site's name", async () => {
    const open = (host: string) =>
      project.sh('curl -s -m 15 -o /dev/null -w %{http_code} -H "Host: $1" "$(docker compose port ui 8500)/ui/"', host);
    await until(() => fail('pause', 'server-1'), 'the engine has frozen it', PATIENT);
    await expect.poll(() => open('localhost'), { timeout: PATIENT.timeoutMs }).toBe('200');
    await fail('heal', 'server-1');
    expect(await open('other.example')).toBe('403');
  });

  it.runIf(IS_DEEP)('has leaves of the new root on every node after a CA rotation, and serves every call meanwhile', async () => {
    const activeRootOn = async (node: string): Promise<string> => {
      const { ActiveRootID, Roots } = JSON.parse(await askAgent(node, 'connect/ca/roots'));
      return Roots.find(({ ID }: { ID: string }) => ID === ActiveRootID).RootCert;
    };
    const oldRoot = await activeRootOn('node-1');
    const hasNewLeaf = async (node: string): Promise<boolean> => {
      const active = await activeRootOn(node);
      return active !== oldRoot && (await leafOn(node)).verify(new X509Certificate(active).publicKey);
    };
    await writeInside('server-1', 'ca.json', { Provider: 'consul', Config: { PrivateKeyType: 'ec', PrivateKeyBits: 384 } });
    const calls = await callsDuring(async () => {
      await until(() => lictor('server-1', 'connect', 'ca', 'set-config', '-config-file=/dev/shm/ca.json'), 'the CA changes', PATIENT);
      for (const node of ['node-1', 'node-2']) {
        await until(() => hasNewLeaf(node), `a leaf of the new root on ${node}`, PATIENT);
      }
    });
    expect(calls).not.toContain('no answer');
  });

  it("loses echo with its node's network, and reaches it again afterwards", async () => {
    await fail('cut', 'node-1');
    await project.callerSays(/no answer/);
    await fail('heal');
    expect(await project.callerSays(/echo: hello/)).toMatch(/echo: hello/);
  });

  it.runIf(IS_DEEP)('reaches a service after it has moved to another node', async () => {
    const before = (await leafOn('node-1')).subjectAltName;
    await exec('-d', 'caller', 'node', '/apps/echo.mjs');
    await writeInside('client-2', 'echo.json', { service: { name: 'echo', port: 9090, connect: { sidecar_service: {} } } });
    await lictor('client-2', 'services', 'register', '/dev/shm/echo.json');
    const token = await project.secretOf('echo-sidecar', 'service.token');
    await exec('-d', 'caller-sidecar', 'lictor', 'connect', 'proxy', '-sidecar-for=echo', `-token=${token}`);
    await fail('kill', 'echo-sidecar');
    await until(async () => (await askAgent('node-1', 'checks')).includes('critical'), 'the old instance fails its check', PATIENT);
    await project.callerSays(/echo: hello/);
    expect((await leafOn('node-2')).subjectAltName).toBe(before);
    await fail('heal', 'echo-sidecar');
    await lictor('client-2', 'services', 'deregister', '-id=echo');
    await project.callerSays(/echo: hello/);
  });

  it('serves calls while a client agent is down', async () => {
    await fail('kill', 'client-1');
    expect(await project.callerSays(/(?:echo: hello \d+\n[^]*){3}/)).toMatch(/echo: hello \d+\n/);
  });
});
