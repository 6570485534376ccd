import { X509Certificate } from 'node:crypto';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { until, ROOT, run } from '../support/process.ts';
import { composeCommand, must, prepareImage } from './support/engine.ts';

/** Runs deploy/compose as its README says, with its own names, address range and port. */
const FOLDER = join(ROOT, 'deploy/compose');
const TIMEOUT_MS = 150_000;
const PROJECT = `lictor-test-${process.pid}`;
const skipped = prepareImage() !== undefined;

describe.skipIf(skipped)('the mesh of deploy/compose', () => {
  const env = {
    COMPOSE_PROJECT_NAME: PROJECT,
    LICTOR_SUBNET: `10.85.${1 + (process.pid % 254)}`,
    LICTOR_HTTP_PORT: '0',
    ...(process.env['LICTOR_IMAGE'] !== undefined && { LICTOR_IMAGE: process.env['LICTOR_IMAGE'] }),
  };
  const [program, ...words] = composeCommand();
  const compose = (...args: readonly string[]): string => must(program, [...words, '-f', join(FOLDER, 'docker-compose.yml'), ...args], env);
  const fail = (...args: readonly string[]): string => must(join(FOLDER, 'fail.sh'), args, env);
  let management: string;
  const tokenOf = (name: string): string => compose('exec', '-T', 'server-1', 'cat', `/lictor/secrets/${name}.token`).trim();
  const lictor = (service: string, ...args: readonly string[]): string =>
    compose('exec', '-T', '-e', `CONSUL_HTTP_TOKEN=${management}`, service, 'lictor', ...args);
  const idOf = (service: string): string => compose('ps', '-a', '-q', service).trim();
  const writeInside = (service: string, file: string, content: object): string =>
    must('docker', ['exec', idOf(service), 'sh', '-c', 'printf %s "$1" >"/dev/shm/$0"', file, JSON.stringify(content)]);
  /** Reads a node's CA roots (the active one first), echo's leaf and the node's checks from its agent. */
  const mesh = async (node: string): Promise<{ roots: string[]; leaf: X509Certificate; checks: string }> => {
    const paths = ['agent/connect/ca/roots', 'agent/connect/ca/leaf/echo', 'agent/checks'];
    const script = `const init = { headers: { 'x-consul-token': '${management}' } };
      Promise.all(${JSON.stringify(paths)}.map((path) => fetch('http://127.0.0.1:8500/v1/' + path, init).then((each) => each.json())))
      .then((answers) => console.log(JSON.stringify(answers)))`;
    const [roots, leaf, checks] = JSON.parse(must('docker', ['exec', idOf(node), 'node', '-e', script])) as [
      { ActiveRootID: string; Roots: { ID: string; RootCert: string }[] },
      { CertPEM: string },
      Record<string, { Status: string }>,
    ];
    return {
      roots: roots.Roots.toSorted(({ ID }) => (ID === roots.ActiveRootID ? -1 : 1)).map(({ RootCert }) => RootCert),
      leaf: new X509Certificate(leaf.CertPEM),
      checks: Object.values(checks)
        .map(({ Status }) => Status)
        .join(' '),
    };
  };
  /** Returns the caller's log lines, one a second, from now until one matches `pattern`. */
  const callerSays = async (pattern: RegExp): Promise<string> => {
    const id = idOf('caller');
    const since = new Date().toISOString();
    return until(
      async () => {
        const { stdout } = await run('docker', ['logs', '--since', since, id]);
        return pattern.test(stdout) && stdout;
      },
      `the caller says ${pattern}`,
      { timeoutMs: TIMEOUT_MS },
    );
  };

  beforeAll(() => {
    must(join(FOLDER, 'secrets.sh'), [], env);
    compose('up', '-d');
    management = tokenOf('management');
  });
  beforeEach(({ onTestFailed }) => {
    onTestFailed(() => void process.stderr.write(compose('logs', '--no-color', '--tail=25', 'server-1', 'server-2', 'server-3')));
  });
  afterAll(() => {
    compose('down', '--volumes', '--timeout', '1');
    must('docker', ['volume', 'rm', ...['server', 'client-1', 'client-2', 'echo', 'caller'].map((name) => `${PROJECT}-${name}-secrets`)]);
  });

  it('connects the caller to echo on another node through both sidecars', async () => {
    await callerSays(/echo: hello \d+\n/);
    expect(lictor('client-2', 'members')).toMatch(/(?:.* alive .*\n){5}/);
    expect(lictor('server-1', 'info')).toContain('encrypted = true');
  });

  it("does not expose echo outside the mesh, nor the servers' key to client agents", async () => {
    const direct = `fetch('http://${env.LICTOR_SUBNET}.21:9090').then(() => 0, () => process.exit(7))`;
    await expect(run('docker', ['exec', idOf('node-2'), 'node', '-e', direct])).resolves.toMatchObject({ code: 7 });
    const certificate = (service: string): string => compose('exec', '-T', service, 'cat', '/lictor/secrets/cert.pem');
    expect(certificate('server-2')).not.toBe(certificate('client-2'));
  });

  it("refuses requests without a token and a sidecar's for another service, and answers DNS", async () => {
    expect((await fetch(`http://${compose('port', 'server-1', '8500').trim()}/v1/kv/a`)).status).toBe(403);
    expect(() => compose('exec', '-T', 'caller-sidecar', 'lictor', 'services', 'register', '-name=echo')).toThrow('Permission denied');
    const lookUp = "dns.setServers(['127.0.0.1:8600']); dns.promises.resolve4('echo.service.consul').then(console.log)";
    expect(compose('exec', '-T', 'caller', 'node', '-e', lookUp)).toContain(`${env.LICTOR_SUBNET}.21`);
  });

  it('follows intentions that deny and allow', async () => {
    fail('deny');
    try {
      await callerSays(/no answer/);
    } finally {
      fail('allow');
    }
    expect(await callerSays(/echo: hello/)).toMatch(/echo: hello/);
  });

  it('serves every call while the leader is killed', async () => {
    const old = fail('leader').trim();
    const since = new Date().toISOString();
    fail('kill', 'leader');
    await until(async () => fail('leader').trim() !== old, 'another leader', { timeoutMs: TIMEOUT_MS });
    await callerSays(/echo: hello/);
    const { stdout } = await run('docker', ['logs', '--since', since, idOf('caller')]);
    expect(stdout).not.toContain('no answer');
    fail('heal');
  });

  it("loses echo with its node's network, and reaches it again afterwards", async () => {
    fail('cut', 'node-1');
    await callerSays(/no answer/);
    fail('heal');
    expect(await callerSays(/echo: hello/)).toMatch(/echo: hello/);
  });

  it('has leaves of the new root on every node after a CA rotation, and serves every call meanwhile', async () => {
    const since = new Date().toISOString();
    const [oldRoot = ''] = (await mesh('client-1')).roots;
    writeInside('server-1', 'ca.json', { Provider: 'consul', Config: { PrivateKeyType: 'ec', PrivateKeyBits: 384 } });
    lictor('server-1', 'connect', 'ca', 'set-config', '-config-file=/dev/shm/ca.json');
    for (const node of ['client-1', 'client-2']) {
      await until(
        async () => {
          const { roots, leaf } = await mesh(node);
          const [active = ''] = roots;
          return active !== oldRoot && leaf.verify(new X509Certificate(active).publicKey);
        },
        `a leaf of the new root on ${node}`,
        { timeoutMs: TIMEOUT_MS },
      );
    }
    await callerSays(/echo: hello/);
    const { stdout } = await run('docker', ['logs', '--since', since, idOf('caller')]);
    expect(stdout).not.toContain('no answer');
  });

  it('reaches a service after it has moved to another node', async () => {
    const before = (await mesh('client-1')).leaf.subjectAltName;
    must('docker', ['exec', '-d', idOf('caller'), 'node', '/apps/echo.mjs']);
    writeInside('client-2', 'echo.json', { service: { name: 'echo', port: 9090, connect: { sidecar_service: {} } } });
    lictor('client-2', 'services', 'register', '/dev/shm/echo.json');
    must('docker', ['exec', '-d', idOf('caller-sidecar'), 'lictor', 'connect', 'proxy', '-sidecar-for=echo', `-token=${tokenOf('echo')}`]);
    fail('kill', 'echo-sidecar');
    await until(async () => /critical/.test(await mesh('client-1').then(({ checks }) => checks)), 'the old instance fails its check', {
      timeoutMs: TIMEOUT_MS,
    });
    await callerSays(/echo: hello/);
    expect((await mesh('client-2')).leaf.subjectAltName).toBe(before);
    fail('heal', 'echo-sidecar');
    lictor('client-2', 'services', 'deregister', '-id=echo');
    await callerSays(/echo: hello/);
  });

  it('serves calls while a client agent is down', async () => {
    fail('kill', 'client-1');
    expect(await callerSays(/(?:echo: hello \d+\n[^]*){3}/)).toMatch(/echo: hello \d+\n/);
    fail('heal', 'client-1');
  });

  it('keeps its tokens when both scripts run again', () => {
    must(join(FOLDER, 'secrets.sh'), [], env);
    expect(tokenOf('management')).toBe(management);
    expect(must('docker', ['start', '--attach', idOf('tokens')])).toBe('');
  });
});
