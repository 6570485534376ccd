import { silentMetrics } from '@lictor/base';
import { MemoryLogger } from '@lictor/base/testing';
import { Authorizers } from '@lictor/mesh/internal';
import { aclToken, decode, Secret, UnknownMethodError } from '@lictor/protocol/internal';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { startTestApi } from '../../../testing/http.ts';
import { type FakeHandlers, FakeServerRpc, readReply, writeReply } from '../../../testing/server-rpc.ts';
import type { ApiDeps } from '../../deps.ts';
import { aclRoutes } from './index.ts';

const SECRET = 'canary-7c1f';
const AUTHORIZE = 'POST /v1/internal/acl/authorize';
const token = decode(aclToken, { AccessorID: 'a', SecretID: SECRET });
const authorizer = new Authorizers({ defaultPolicy: 'deny', isLogOnly: false }).create({
  accessorId: 'a',
  expiresAtMs: 0,
  sources: [{ origin: 'test', rules: 'acl = "read"' }],
  isLearning: false,
  recordedSince: 0,
});

async function start(handlers: FakeHandlers = {}, deps: Partial<ApiDeps> = {}, aclEnabled = true) {
  const server = new FakeServerRpc(handlers);
  const api = await startTestApi({ server, authorizer: () => Promise.resolve(authorizer), ...deps }, { aclEnabled, devMode: false });
  onTestFinished(() => api.close());
  const ask = async (request: string, body: string | null = null): Promise<string> => {
    const [method = '', path = ''] = request.split(' ');
    const response = await api.request(path, { method, body });
    return `${response.status} ${await response.text()}`;
  };
  return { ask, calls: server.calls };
}

describe('/v1/acl', () => {
  it('answers 401 on every route while ACLs are disabled', async () => {
    const { ask } = await start({}, {}, false);
    for (const { method, path } of aclRoutes) expect(await ask(`${method} ${path}`), path).toBe('401 ACL support disabled');
  });

  it('lists no OIDC methods when the servers are of an earlier release', async () => {
    const unknown = new UnknownMethodError('ACL.OidcMethodList');
    const { ask } = await start({ 'ACL.OidcMethodList': () => Promise.reject(unknown) });
    expect(await ask('GET /v1/internal/ui/oidc-auth-methods')).toBe('200 []');
  });

  it.each([
    ['PUT /v1/acl/bootstrap', '{', 'Request decoding failed: unexpected EOF'],
    ['PUT /v1/acl/token', '{"Polices":[]}', 'Token decoding failed: json: unknown field "Polices"'],
    ['PUT /v1/acl/token', '{"Partition":"","Namespace":"a"}', 'Token decoding failed: json: unknown field "Namespace"'],
    ['PUT /v1/acl/token/a', '{"AccessorID":"b"}', 'Token Accessor ID in URL and payload do not match'],
    ['PUT /v1/acl/policy', '{"ID":"b"}', 'Cannot specify the ID when creating a new policy'],
    ['PUT /v1/acl/role/a', '{"ID":"b"}', 'Role ID in URL and payload do not match'],
    ['PUT /v1/acl/auth-method/a', '{"Name":"b"}', 'AuthMethod Name in URL and payload do not match'],
    ['DELETE /v1/acl/binding-rule/', null, 'Missing binding rule ID'],
    ['GET /v1/acl/tokens?ns=a', null, 'Invalid query parameter: "ns"'],
    ['PUT /v1/acl/learn/a/pause', null, 'Expected /v1/acl/learn/:accessor/start'],
    ['GET /v1/acl/explain?resource=kv', null, 'Invalid ACL resource requested: "kv"'],
    ['POST /v1/acl/templated-policy/preview/builtin/node', '{"Name":"a\\" {"}', 'validation error for templated policy'],
    ['POST /v1/acl/rules/translate', '\nkey "a" { policy = "all" }', 'Failed to parse ACL rules: Rules:2:'],
    [AUTHORIZE, '[{"Resource":"node","Access":"list"}]', 'Invalid access level for node resource: list'],
    [AUTHORIZE, `[${'{},'.repeat(64)}{}]`, 'Refusing to process more than 64'],
  ])('refuses an invalid %s without asking the servers', async (request, body, error) => {
    const { ask, calls } = await start();
    expect(await ask(request, body)).toContain(`400 ${error}`);
    expect(calls).toEqual([]);
  });

  it.each([
    'PUT /v1/acl/token',
    'PUT /v1/acl/policy',
    'PUT /v1/acl/role',
    'PUT /v1/acl/auth-method',
    'PUT /v1/acl/binding-rule',
    'POST /v1/acl/login',
  ])('passes on %s with an empty namespace and partition', async (request) => {
    const { ask, calls } = await start();
    await ask(request, '{"Namespace":"","Partition":""}');
    expect(calls).toHaveLength(1);
  });

  it('translates legacy rules', async () => {
    const { ask } = await start();
    expect(await ask('POST /v1/acl/rules/translate', 'key "a" { policy = "read" }')).toBe('200 key_prefix "a" { policy = "read" }\n');
  });

  it("neither logs in nor out with the agent's default token", async () => {
    const tokens = { get: () => new Secret(SECRET), set: () => Promise.resolve() };
    const { ask, calls } = await start({ 'ACL.Login': () => writeReply(token) }, { tokens });
    expect(await ask('POST /v1/acl/login', '{}')).toMatch(/^200 /);
    expect(await ask('POST /v1/acl/logout')).toBe('401 Supplied token does not exist');
    expect(calls.map(({ options }) => options.token?.isEmpty)).toEqual([true]);
  });

  it('lets another datacenter decide the questions about it', async () => {
    const Decisions = [{ Access: 'write', Allow: true, Grant: '' }] as const;
    const { ask, calls } = await start({
      'ACL.Explain': () => readReply({ AccessorID: 'a', Resource: 'acl', Segment: '', Decisions, Reason: '', Rules: [] }),
    });
    const body = '[{"Resource":"acl","Access":"write"}]';
    expect(await ask(AUTHORIZE, body)).toContain('"Allow":false');
    expect(await ask(`${AUTHORIZE}?dc=dc2`, body)).toContain('"Allow":true');
    expect(calls).toMatchObject([{ options: { datacenter: 'dc2' } }]);
  });

  it('names the replacement of the legacy API, and neither logs nor measures secrets in paths', async () => {
    const logger = new MemoryLogger();
    const addSample = vi.fn();
    const { ask } = await start({ 'ACL.TokenRead': () => readReply(null) }, { logger, metrics: { ...silentMetrics, addSample } });
    for (const request of ['GET /v1/acl/info', 'PUT /v1/acl/destroy', 'PUT /v1/acl/clone', 'GET /v1/acl/%69nfo']) {
      expect(await ask(`${request}/${SECRET}`)).toMatch(/^404 .*legacy ACL API was removed.*\/v1\/acl\/token/);
    }
    expect(await ask('GET /v1/acl/token/a')).toBe('403 token does not exist: ACL not found');
    await expect.poll(() => addSample).toHaveBeenCalled();
    expect(JSON.stringify([logger.lines, addSample.mock.calls])).not.toContain(SECRET);
  });
});
