import { generateKeyPairSync, randomUUID, sign } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '@lictor/cli/internal/testing';
import { createTestCa } from '@lictor/pki/testing';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { TestAgent } from '../support/agent.ts';
import { freePorts, type TestProcess, until } from '../support/process.ts';

/**
 * Continues secrets.test.ts with ACLs enabled, where tokens are resolved and refused. The search skips only the secret
 * of a new token or auth method in the answer to its creator.
 */
const AGENT_TOKENS = ['agent', 'agent_recovery', 'default', 'replication', 'config_file_service_registration', 'dns'];
const SELF_DESCRIPTIONS = [
  'agent/self',
  'agent/host',
  'agent/metrics',
  'agent/metrics?format=prometheus',
  'agent/members',
  'agent/services',
  'agent/checks',
  'acl/replication',
  'acl/learn',
  'acl/auth-methods',
];

describe.each([
  ['enforced', false],
  ['in log-only mode', true],
])('with ACLs %s, a secret', (_mode, isLogOnly) => {
  const canaries = new Map<string, string>();
  const outputs: string[] = [];
  const management = canary('the management token');
  const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  let agent: TestAgent;
  let monitor: TestProcess;

  function canary(where: string, value: string = randomUUID()): string {
    canaries.set(value, where);
    return value;
  }

  function jwt(where: string, claims: object = {}): string {
    const parts = [{ alg: 'RS256' }, { sub: 'web', jti: randomUUID(), iat: 1, exp: Math.round(Date.now() / 1000) + 3600, ...claims }];
    const signed = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
    return `${signed}.${canary(where, sign('sha256', Buffer.from(signed), privateKey).toString('base64url'))}`;
  }

  async function ask(token: string, method: string, path: string, body?: object | string): Promise<number> {
    const text = typeof body === 'object' ? JSON.stringify(body) : (body ?? null);
    const response = await fetch(`http://${agent.address}${path}`, { method, body: text, headers: { 'x-consul-token': token } });
    outputs.push(`${JSON.stringify([...response.headers])}\n${await response.text()}`);
    return response.status;
  }

  async function lictor(line: string, token = management, stdin = ''): Promise<number> {
    const { exitCode, stdout, stderr } = await run(line, {
      agent: agent.address,
      cwd: agent.folder,
      stdin,
      env: { CONSUL_HTTP_TOKEN: token },
    });
    outputs.push(/^acl \S+ create /.test(line) ? stdout.replace(/^(?:SecretID| +"ServiceAccountJWT"):.*/m, '') : stdout, stderr);
    return exitCode;
  }

  async function createToken(flags: string): Promise<{ secret: string; accessor: string }> {
    const [secret, accessor] = [canary(`a token with ${flags}`), randomUUID()];
    expect(await lictor(`acl token create -accessor ${accessor} -secret ${secret} ${flags}`)).toBe(0);
    return { secret, accessor };
  }

  /** The lines of new outputs and of the logs that contain a secret. */
  function leaks(): string[] {
    const lines = [...outputs.splice(0), agent.process.output, monitor.output].flatMap((text) => text.split('\n'));
    return [...canaries].flatMap(([value, where]) => lines.filter((line) => line.includes(value)).map((line) => `${where}: ${line}`));
  }

  beforeAll(async () => {
    agent = await TestAgent.create();
    const tokens = {
      initial_management: management,
      ...Object.fromEntries(AGENT_TOKENS.map((name) => [name, canary(`acl.tokens.${name}`)])),
    };
    const config = {
      acl: { enabled: true, default_policy: 'deny', log_only: isLogOnly, tokens },
      enable_debug: true,
      ports: { grpc_tls: -1 },
      telemetry: { prometheus_retention_time: '60s' },
      services: [{ name: 'web', port: 8080, token: canary('a service in a file'), connect: { sidecar_service: {} } }, { name: 'db' }],
      watches: [{ type: 'key', key: 'a', token: canary('a watch'), args: ['true'] }],
    };
    writeFileSync(join(agent.folder, 'agent.json'), JSON.stringify(config));
    await agent.start('-dev', '-log-level=trace', '-config-file=agent.json');
    await until(async () => (await lictor('acl policy list')) === 0, 'the management token');
    monitor = agent.spawn('lictor', 'monitor', '-log-level=trace', `-token=${management}`);
    await until(async () => (await lictor('members')) === 0 && monitor.output.includes('/v1/agent/members'), 'the monitor');
  });
  afterAll(async () => agent.stop());

  it('of a valid, weak, deleted or unknown token is in no answer and no log', async () => {
    const reader = await createToken('-policy-name builtin/global-read-only');
    const weak = await createToken('-service-identity web -local -expires-ttl 1h');
    const deleted = await createToken('-node-identity gone:dc1');
    const recovery = canary('the recovery token');
    expect(await lictor(`acl set-agent-token recovery ${recovery}`)).toBe(0);
    expect(await lictor(`acl learn start ${weak.accessor}`)).toBe(0);
    expect(await lictor(`acl token delete -accessor-id ${deleted.accessor}`)).toBe(0);
    expect(await ask(management, 'POST', '/v1/query', { Name: 'q', Token: weak.secret, Service: { Service: 'web' } })).toBe(200);
    const reads = [
      ...SELF_DESCRIPTIONS,
      'kv/a',
      'query',
      'query/q/explain',
      'query/q/execute',
      'health/service/web?cached',
      'agent/connect/ca/leaf/db',
      'acl/tokens',
      `acl/token/${weak.accessor}?expanded`,
    ];
    for (const token of [reader.secret, weak.secret, deleted.secret, recovery, canary('an unknown token'), '']) {
      for (const path of reads) await ask(token, 'GET', `/v1/${path}`);
      await ask('', 'PUT', `/v1/kv/a?token=${token}`, 'value');
      for (const line of [
        'services register -name web -id web-2',
        'event -name e',
        'acl explain self key a',
        'acl policy create -name p',
        'logout',
      ])
        await lictor(line, token);
    }
    const proxy = agent.spawn('lictor', 'connect', 'proxy', '-sidecar-for=web', '-log-level=trace', `-token=${weak.secret}`);
    await proxy.waitFor(/Starting listener/);
    await lictor(`acl token delete -accessor-id ${weak.accessor}`);
    if (!isLogOnly) await proxy.waitFor(/token is refused/);
    await proxy.stop();
    outputs.push(proxy.output);
    expect(leaks()).toEqual([]);
  });

  it('in the wrong place is not repeated', async () => {
    const { secret, accessor } = await createToken('-templated-policy builtin/dns');
    for (const line of [
      `token create -service-identity web -secret ${secret}`,
      `token create -service-identity web -secret ${canary('a secret that is no UUID')}x`,
      `token read ${secret}`,
      `token read -accessor-id ${secret}`,
      `token update -accessor-id ${secret}`,
      `token clone -accessor-id ${secret}`,
      `bootstrap ${secret}`,
      'bootstrap -',
      `explain ${secret} key a`,
      `learn start ${secret}`,
      `set-agent-token ${secret} agent`,
    ])
      expect([line, await lictor(`acl ${line}`, management, secret)]).toEqual([line, 1]);
    await lictor(`acl token delete -accessor-id ${secret}`);
    for (const body of [{ SecretID: canary('a changed secret') }, { SecretID: [secret] }, `{"SecretID": "${secret}`])
      await ask(management, 'PUT', `/v1/acl/token/${accessor}`, body);
    expect(leaks()).toEqual([]);
  });

  it('of an auth method or a login is in no answer and no log', async () => {
    const reader = await createToken('-policy-name builtin/global-read-only');
    const closed = `https://127.0.0.1:${(await freePorts(1))[0]}`;
    const create = (type: string, config: object): Promise<number> =>
      lictor(`acl auth-method create -name ${type} -type ${type} -config -`, management, JSON.stringify(config));
    const login = (method: string, bearer: string): Promise<number> => {
      writeFileSync(join(agent.folder, 'bearer'), bearer);
      return lictor(`login -method ${method} -bearer-token-file bearer -token-sink-file sink`, '');
    };
    const kubernetes = { Host: closed, CACert: (await createTestCa({ nowMs: Date.now() })).rootPem };
    expect(await create('kubernetes', { ...kubernetes, ServiceAccountJWT: [jwt('a reviewer of the wrong type')] })).toBe(1);
    expect(await create('kubernetes', { ...kubernetes, ServiceAccountJWT: jwt('the reviewer') })).toBe(0);
    await create('oidc', {
      OIDCDiscoveryURL: closed,
      OIDCClientID: 'a',
      OIDCClientSecret: canary('an OIDC client'),
      AllowedRedirectURIs: [closed],
    });
    await lictor('acl auth-method create -name a -type oidc -config -', management, `{"OIDCClientSecret": "${canary('broken JSON')}`);
    await ask('', 'POST', '/v1/acl/oidc/callback', { AuthMethod: 'oidc', State: 'a', Code: canary('an OIDC code') });
    expect(await create('jwt', { JWTValidationPubKeys: [publicKey.export({ type: 'spki', format: 'pem' })] })).toBe(0);
    await lictor('acl binding-rule create -method jwt -bind-name web');
    for (const method of ['jwt', 'kubernetes', 'oidc', 'none']) {
      await lictor(`acl auth-method read -name ${method}`, reader.secret);
      for (const bearer of [canary('a bearer token that is no JWT'), jwt('an expired JWT', { exp: 1 })])
        expect(await login(method, bearer)).toBe(1);
    }
    expect(await login('jwt', jwt('a valid JWT'))).toBe(0);
    expect(await lictor('logout', canary('the token of a login', readFileSync(join(agent.folder, 'sink'), 'utf8').trim()))).toBe(0);
    expect(leaks()).toEqual([]);
  });

  it('is in nothing that the agent tells a manager about itself or a snapshot', async () => {
    for (const name of AGENT_TOKENS)
      expect(await ask(management, 'PUT', `/v1/agent/token/${name}`, { Token: canary(`a new ${name} token`) })).toBe(200);
    for (const path of SELF_DESCRIPTIONS) expect(await ask(management, 'GET', `/v1/${path}`)).toBe(200);
    for (const profile of ['', 'cmdline', 'goroutine']) await ask(management, 'GET', `/debug/pprof/${profile}`);
    for (const line of [
      'reload',
      'info',
      'acl learn list',
      'snapshot save backup',
      'snapshot inspect -kvdetails backup',
      'snapshot inspect -format json backup',
    ])
      expect([line, await lictor(line)]).toEqual([line, 0]);
    await agent.process.stop();
    expect(agent.process.output).toContain('[TRACE]');
    expect(leaks()).toEqual([]);
  });
});
