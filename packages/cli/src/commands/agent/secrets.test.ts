import { randomBytes, randomUUID } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { freePort } from '@lictor/base/system';
import { startServer } from '@lictor/test-kit';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { startLiveAgent } from '../../testing/live-agent.ts';
import { run, type RunOptions } from '../../testing/run.ts';

const SOON = { timeout: 20_000, interval: 50 };
const MANAGEMENT = randomUUID();
const ACL = 'acl { enabled = true default_policy = "deny" tokens { initial_management = { file = "management" } } }';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'lictor-secrets-'));
  vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'true').stubEnv('CREDENTIALS_DIRECTORY', undefined);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });
});

function write(name: string, text: string): string {
  const path = join(folder, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, `${text}\n`);
  return path;
}

async function start(hcl: string, ...flags: readonly string[]) {
  write('management', MANAGEMENT);
  const files = [write('acl.hcl', ACL), write('agent.hcl', hcl)].map((path) => `-config-file=${path}`);
  const agent = await startLiveAgent('-log-level=trace', ...files, ...flags);
  onTestFinished(async () => void (await agent.stop()));
  const call = (path: string, init: RequestInit = {}) =>
    fetch(`http://${agent.address}/v1/${path}`, { headers: { 'x-consul-token': MANAGEMENT }, ...init });
  const accepts = async (token: string) => (await call('agent/self', { headers: { 'x-consul-token': token } })).ok;
  await expect.poll(() => accepts(MANAGEMENT), SOON).toBe(true);
  return {
    ...agent,
    call,
    accepts,
    get: async (path: string) => (await call(path)).text(),
    run: (line: string, options: RunOptions = {}) =>
      run(line, { agent: agent.address, env: { CONSUL_HTTP_TOKEN: MANAGEMENT }, ...options }),
  };
}

describe('secrets in files', { timeout: 60_000 }, () => {
  it('reach their receivers again after a reload, and are shown nowhere', async () => {
    const receiver = await startServer((_request, response) => response.writeHead(403).end());
    onTestFinished(() => receiver.close());
    const url = `http://${receiver.address}`;
    const [first, second, gossipKey] = [randomUUID(), randomUUID(), randomBytes(32).toString('base64')];
    const rotate = (secret: string): void => {
      write('secret', secret);
      write('url', `http://user:${secret}@${receiver.address}/login`);
      write('join', `provider=aws region=r tag_key=k tag_value=v endpoint=${url} access_key_id=${secret} secret_access_key=${secret}`);
    };
    rotate(first);
    write('gossip', gossipKey);
    const hcl = `
      encrypt = { file = "gossip" }
      retry_join = [{ file = "join" }]
      retry_interval = "200ms"
      check_update_interval = "0s"
      acl { tokens { agent_recovery = $ default = { file = "management" } } }
      service { name = "web" check { http = "${url}/check" interval = "1s" header { Authorization = $ } } }
      check { name = "login" http = { file = "url" } interval = "1s" }
      watches = [{ type = "nodes" handler_type = "http" http_handler_config { path = "${url}/watch" header { Authorization = $ } } }]
      telemetry { otlp_endpoint = "${url}" otlp_interval = "1s" otlp_headers { Authorization = $ } }
      ui_config { metrics_proxy { base_url = "${url}" add_headers = [{ name = "Authorization" value = $ }] } }
      snapshots {
        interval = "1s"
        aws_storage { s3_endpoint = "${url}" s3_region = "r" s3_bucket = "b" s3_force_path_style = true access_key_id = $ secret_access_key = $ }
      }`;
    const ports = `-hcl=ports { serf_lan = ${await freePort()} server = ${await freePort()} serf_wan = -1 }`;
    const agent = await start(hcl.replaceAll('$', '{ file = "secret" }'), ports);
    const expectInUse = async (secret: string): Promise<void> => {
      await agent.get('internal/ui/metrics-proxy/api/v1/query');
      const requests = () => receiver.requests.filter(({ headers }) => headers.authorization?.includes(secret));
      const paths = () => new Set(requests().map((request) => /^\/\w*/.exec(request.url)?.[0]));
      await expect.poll(paths, SOON).toEqual(new Set(['/', '/check', '/watch', '/v1', '/api', '/b']));
      expect(await agent.accepts(secret)).toBe(true);
    };
    await expectInUse(first);

    const recording = new AbortController();
    const recorded = agent.run(`debug -archive=false -capture=agent -capture=logs -output=${folder}/bundle`, { signal: recording.signal });
    rotate(second);
    expect(await agent.run('reload')).toMatchObject({ exitCode: 0, stderr: '' });
    await expectInUse(second);
    expect(await agent.accepts(first)).toBe(false);
    await expect.poll(() => agent.get('health/node/test'), SOON).toContain('/login');
    const bundle = () =>
      readdirSync(join(folder, 'bundle'), { recursive: true, withFileTypes: true })
        .filter((entry) => entry.isFile())
        .map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'utf8'));
    await expect
      .poll(bundle, SOON)
      .toEqual(expect.arrayContaining(['DebugConfig', 'Cannot discover'].map((text) => expect.stringContaining(text))));
    recording.abort();
    await recorded;

    const answers = await Promise.all(['agent/self', 'agent/services', 'agent/checks', 'health/node/test'].map(agent.get));
    const lines = [agent.log(), ...answers, ...bundle()].flatMap((text) => text.split('\n'));
    expect(lines.filter((line) => [first, second, gossipKey, MANAGEMENT].some((secret) => line.includes(secret)))).toEqual([]);
  });

  it('register a service and its sidecar once the token has been replaced', async () => {
    write('token', randomUUID());
    const agent = await start(`acl { tokens { agent = { file = "management" } } }
      service { name = "web" port = ${await freePort()} token = { file = "token" } connect { sidecar_service { check { ttl = "1m" } } } }`);
    await expect.poll(() => agent.log(), SOON).toMatch(/blocked by ACLs/);
    expect(await agent.get('catalog/services')).not.toContain('web');
    write('token', MANAGEMENT);
    await agent.run('reload');
    await expect.poll(() => agent.get('catalog/services'), SOON).toMatch(/"web".*"web-sidecar-proxy"/s);
  });

  it('are hidden when the text of a certificate also contains a private key', async () => {
    await run('tls ca create', { cwd: folder });
    const [certificate, key] = ['ca', 'ca-key'].map((name) => readFileSync(join(folder, `consul-agent-${name}.pem`), 'utf8'));
    const settings = `root_cert = ${JSON.stringify(`${certificate}${key}`)} private_key = ${JSON.stringify(key)}`;
    const agent = await start(`connect { enabled = false ca_config { ${settings} } }`);
    expect(await agent.get('agent/self')).toMatch(/"root_?cert": ?"[^"]*hidden/i);
  });

  it('stay in force when a reload cannot read one of them', async () => {
    write('recovery', 'first');
    write('dns', 'first');
    const agent = await start('acl { tokens { agent_recovery = { file = "recovery" } dns = { file = "dns" } } }');
    write('recovery', 'second');
    write('dns', '');
    const stderr = expect.stringMatching(/agent\.hcl:1:\d+: acl\.tokens\.dns: the file .*dns is empty/);
    expect(await agent.run('reload')).toMatchObject({ exitCode: 1, stderr });
    expect([await agent.accepts('first'), await agent.accepts('second')]).toEqual([true, false]);
  });

  it('are named with a remedy when the cluster stores their value', async () => {
    const rotate = () => write('key', randomBytes(32).toString('base64'));
    rotate();
    const agent = await start('encrypt = { file = "key" } connect { ca_config { token = { file = "key" } } }');
    rotate();
    write('management', randomUUID());
    const { stderr } = await agent.run('reload');
    for (const text of [stderr, agent.log()]) {
      expect(text).toMatch(/initial_management .*acl token create.*\n.*ca_config .*ca set-config.*\n.*encrypt .*keyring -install/);
      expect(text).not.toContain('take effect after a restart');
    }
    expect(await agent.accepts(MANAGEMENT)).toBe(true);
  });

  it('are watched by auto_reload_config, as Kubernetes replaces them and when they arrive late', async () => {
    const mount = (token: string): void => {
      write(`mount/..${token}/token`, token);
      symlinkSync(`..${token}`, join(folder, 'mount/..next'));
      renameSync(join(folder, 'mount/..next'), join(folder, 'mount/..data'));
    };
    mount('first');
    symlinkSync('..data/token', join(folder, 'mount/token'));
    const agent = await start('acl { tokens { agent_recovery = { file = "mount/token" } } }', '-auto-reload-config');
    mount('second');
    await expect.poll(() => agent.accepts('second'), SOON).toBe(true);
    write('agent.hcl', 'acl { tokens { agent_recovery = { file = "late" } } }');
    await expect.poll(() => agent.log(), SOON).toContain('late cannot be read');
    write('late', 'third');
    await expect.poll(() => agent.accepts('third'), SOON).toBe(true);
  });

  it('are read by `services register`, and never for a request to the API', async () => {
    const agent = await start('acl { tokens { agent = { file = "management" } } }');
    const reference = { file: write('token', MANAGEMENT) };
    const check = { Name: 'a', HTTP: `http://${agent.address}`, Interval: '1m', Header: { A: [reference] } };
    for (const [path, body] of [
      ['agent/service/register', { Name: 'a', Token: reference }],
      ['agent/check/register', check],
      ['agent/token/default', { Token: reference }],
    ] as const) {
      expect([path, (await agent.call(path, { method: 'PUT', body: JSON.stringify(body) })).status]).toEqual([path, 400]);
    }
    const file = write('web.hcl', 'service { name = "web" token = { file = "token" } }');
    expect(await agent.run(`services register ${file}`)).toMatchObject({ exitCode: 0 });
    await expect.poll(() => agent.get('catalog/services'), SOON).toContain('web');
    rmSync(reference.file);
    expect(await agent.run(`services register ${file}`)).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('cannot be read') });
    expect(await agent.run(`services deregister ${file}`)).toMatchObject({ exitCode: 0 });
  });
});

it('the examples of docs/reference/secrets.md are valid, with warnings while their secrets are absent', async () => {
  const page = readFileSync(new URL('../../../../../docs/reference/secrets.md', import.meta.url), 'utf8');
  for (const [, format = '', text = ''] of page.matchAll(/^```(hcl|json)\n(.*?)^```$/gms)) write(`example.${format}`, text);
  write('base.hcl', `data_dir = "${folder}/data" bind_addr = "127.0.0.1"`);
  const absent = await run(`validate ${folder}`);
  expect([absent.exitCode, absent.stderr.match(/^On this machine: .*example/gm)?.length]).toEqual([0, 4]);
  for (const name of ['gossip.key', 'web.token', 'credentials/agent-token']) write(name, randomBytes(32).toString('base64'));
  vi.stubEnv('DNS_TOKEN', 'dns').stubEnv('CREDENTIALS_DIRECTORY', join(folder, 'credentials'));
  expect(await run(`validate ${folder}`)).toMatchObject({ exitCode: 0, stderr: '' });
});
