import { mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { systemClock } from '@lictor/base/system';
import { type LiveAgent, run, type RunOptions, type RunResult, startLiveAgent } from '@lictor/cli/internal/testing';
import { AWS_KEY, JwtSigner, OpenIdProvider, startAws, startKubernetes } from '@lictor/server/internal/testing';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';

const ROOT = '7d3a1c52-0b6e-4f0a-9c1d-2e5f8a7b6c4d';
let agent: LiveAgent;
let cwd: string;

beforeAll(async () => {
  const acl = { enabled: true, default_policy: 'deny', auth_method_allowed_hosts: ['127.0.0.1'] };
  const lines = Object.entries(acl).map(([key, value]) => `${key} = ${JSON.stringify(value)}`);
  agent = await startLiveAgent('-log-level=trace', '-hcl', `acl { ${lines.join(' ')} tokens { initial_management = "${ROOT}" } }`);
  await vi.waitUntil(async () => (await api('token/self', ROOT)).ok, { timeout: 10_000 });
});
afterAll(() => agent.stop());
beforeEach(async () => {
  cwd = await mkdtemp(join(tmpdir(), 'lictor-login-'));
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await rm(cwd, { recursive: true });
});

function api(path: string, token: string, body?: object): Promise<Response> {
  return fetch(`http://${agent.address}/v1/acl/${path}`, {
    headers: { 'x-consul-token': token },
    ...(body && { method: 'PUT', body: JSON.stringify(body) }),
  });
}

async function createMethod(Type: string, Config: object, BindName: string): Promise<void> {
  expect(await (await api('auth-method', ROOT, { Name: Type, Type, Config })).text()).toContain('CreateIndex');
  expect(await (await api('binding-rule', ROOT, { AuthMethod: Type, BindType: 'service', BindName })).text()).toContain('CreateIndex');
}

function login(flags: string, options: RunOptions = {}): Promise<RunResult> {
  const env = { CONSUL_HTTP_TOKEN_FILE: join(cwd, 'run/token') };
  return run(`login -token-sink-file=run/token -meta=a=b ${flags}`, { agent: agent.address, cwd, env, ...options });
}

/** Checks the token in the sink, logs it out, and looks for credentials in the agent's log. */
async function expectToken(result: RunResult, ServiceName: string): Promise<void> {
  expect(result).toMatchObject({ exitCode: 0, stderr: '' });
  const sink = join(cwd, 'run/token');
  const secret = await readFile(sink, 'utf8');
  expect((await stat(sink)).mode & 0o777).toBe(0o600);
  expect(await (await api('token/self', secret)).json()).toMatchObject({
    ServiceIdentities: [{ ServiceName }],
    Description: expect.stringContaining('{"a":"b"}'),
  });
  expect(await run(['logout', `-token-file=${sink}`], { agent: agent.address })).toMatchObject({ exitCode: 0 });
  expect((await api('token/self', secret)).status).toBe(403);
  expect(agent.log() + result.stdout).not.toMatch(new RegExp(`canary|eyJhbGci|Signature=|${secret}`));
}

describe('login and logout with a live agent', () => {
  it('work with kubernetes, and do not show a refused token', async () => {
    const { config, tokenOf } = await startKubernetes();
    await createMethod('kubernetes', config, '${serviceaccount.name}');
    await writeFile(join(cwd, 'jwt'), new JwtSigner().sign({}));
    expect((await login('-method=kubernetes -bearer-token-file=jwt')).stderr).toContain('invalid token <hidden>');
    await writeFile(join(cwd, 'jwt'), `${tokenOf('system:serviceaccount:shop:web')}\n`);
    await expectToken(await login('-method=kubernetes -bearer-token-file=jwt'), 'web');
  });

  it('work with jwt', async () => {
    const { url, caPem, signer } = await OpenIdProvider.start(systemClock);
    await createMethod('jwt', { JWKSURL: `${url}/keys`, JWKSCACert: caPem, ClaimMappings: { sub: 'job' } }, '${value.job}');
    await writeFile(join(cwd, 'jwt'), signer.sign({ sub: 'build', iat: Date.now() / 1000 }));
    await expectToken(await login('-method=jwt -bearer-token-file=jwt'), 'build');
  });

  it('work with oidc, and ignore a callback of another login', async () => {
    const provider = await OpenIdProvider.start(systemClock);
    await createMethod('oidc', provider.config, '${value.user}');
    const printed = Promise.withResolvers<string>();
    const result = login('-method=oidc -type=oidc -oidc-no-browser -oidc-callback-listen-addr=127.0.0.1:0', { onStdout: printed.resolve });
    const callback = provider.authorize(/https:\S+/.exec(await printed.promise)?.[0] ?? '');
    expect((await fetch(new URL('?state=other&code=x', callback))).status).toBe(404);
    expect(await (await fetch(callback)).text()).toContain('You are logged in');
    await expectToken(await result, 'ada');
  });

  it('list the names of the OIDC methods, and nothing else, even for a token that has expired', async () => {
    const { config } = await OpenIdProvider.start(systemClock);
    await api('auth-method', ROOT, { Name: 'sso', DisplayName: 'Company', Description: 'private', Type: 'oidc', Config: config });
    await api('auth-method', ROOT, { Name: 'ci', Type: 'jwt', Config: { JWTValidationPubKeys: [new JwtSigner().pem] } });
    const response = await fetch(`http://${agent.address}/v1/internal/ui/oidc-auth-methods`, { headers: { 'x-consul-token': 'gone' } });
    const methods = (await response.json()) as { readonly Name: string }[];
    expect(methods.filter(({ Name }) => Name !== 'oidc')).toEqual([{ Name: 'sso', DisplayName: 'Company' }]);
  });

  it('work with aws-iam, with credentials from flags and from a profile', async () => {
    const { url } = await startAws();
    // No source of credentials may lead outside of the test.
    for (const name of Object.keys(process.env)) if (name.startsWith('AWS_')) vi.stubEnv(name, undefined);
    vi.stubEnv('HOME', cwd).stubEnv('AWS_EC2_METADATA_DISABLED', 'true').stubEnv('AWS_EC2_METADATA_SERVICE_ENDPOINT', url);
    vi.stubEnv('AWS_CONFIG_FILE', join(cwd, 'aws')).stubEnv('AWS_SHARED_CREDENTIALS_FILE', join(cwd, 'aws'));
    await writeFile(
      join(cwd, 'aws'),
      `[default]\nregion=us-east-1\naws_access_key_id=${AWS_KEY.id}\naws_secret_access_key=${AWS_KEY.secret}\n`,
    );
    const details = { EnableIAMEntityDetails: true, IAMEntityTags: ['team'], BoundIAMPrincipalARNs: ['arn:aws:iam::123:role/*'] };
    await createMethod(
      'aws-iam',
      { ...details, STSEndpoint: url, IAMEndpoint: url, ServerIDHeaderValue: 'prod' },
      '${entity_tags.team}-${entity_name}',
    );
    const flags = `-method=aws-iam -aws-auto-bearer-token -aws-include-entity -aws-sts-endpoint=${url} -aws-server-id-header-value=prod`;
    await expectToken(await login(flags), 'shop-web');
    const withKey = `${flags} -aws-access-key-id=${AWS_KEY.id} -aws-session-token=canary -aws-secret-access-key`;
    expect((await login(`${withKey}=wrong`)).stderr).toContain('SignatureDoesNotMatch');
    await expectToken(await login(`${withKey}=${AWS_KEY.secret}`), 'shop-web');
  });

  it.each([
    ['-method=a', "Missing required '-bearer-token-file' flag"],
    ['-method=a -aws-region=b', "Missing '-aws-auto-bearer-token' flag"],
    ['-method=a -bearer-token-file=none', 'open none: no such file or directory'],
  ])('refuse %s', async (flags, message) => {
    expect(await login(flags)).toMatchObject({ exitCode: 1, stderr: `${message}\n` });
  });
});
