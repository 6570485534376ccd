import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { seededRandom } from '@lictor/base';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { buildIntermediate } from '../../certificate/build.ts';
import { parseCertificate } from '../../certificate/parse.ts';
import { createCsr, parseCsr } from '../../csr/csr.ts';
import { generatePrivateKey } from '../../keys/keys.ts';
import { createTestCa } from '../../testing/index.ts';
import type { RawCaConfig } from '../config.ts';
import { createVaultProvider } from '../system/vault.ts';
import { REQUEST_TIMEOUT_MS } from './client.ts';
import type { HttpAnswer, HttpTransport } from './ports.ts';
import { VaultCaProvider } from './provider.ts';

/** The answers by method and path. Every other request succeeds with an empty body. */
type Routes = Record<string, HttpAnswer | 'silent'>;

const DAY_MS = 24 * 3600_000;
const ca = await createTestCa();
const { rootPem: otherRoot } = await createTestCa();
const id = ca.serviceId('web');
const request = { id, csr: parseCsr(createCsr({ id, key: await generatePrivateKey() })) };
const { notBeforeMs } = ca.signer.certificate;
const intermediate = buildIntermediate({ ...ca, serial: 8, spki: request.csr.spki, notBeforeMs, notAfterMs: notBeforeMs + DAY_MS });

const LOOKUP = 'GET auth/token/lookup-self';
const RENEW = 'PUT auth/token/renew-self';
const LOGIN = 'PUT auth/approle/login';
const SIGN = 'PUT inter/issuer/one/sign/lictor-leaf';
const SIGN_INTERMEDIATE = 'PUT root/root/sign-intermediate';
const BY_LOGIN = { Token: '', AuthMethod: { Type: 'approle', Params: { role_id: 'a-role-id' } } };

const text = (body: string, status = 200): HttpAnswer => ({ status, body, location: undefined });
const data = (fields: object): HttpAnswer => text(JSON.stringify({ data: fields }));
const refusal = (status: number, reason = 'refused'): HttpAnswer => text(JSON.stringify({ errors: [reason] }), status);
const issuer = (name: string, certificate = intermediate): HttpAnswer => data({ issuer_id: name, key_id: 'key', certificate });

/** Creates a provider whose Vault is a table in memory, with a root and no intermediate yet. */
function setUp(changes: Routes = {}, settings: RawCaConfig = {}) {
  const routes: Routes = {
    [LOGIN]: text('{"auth":{"client_token":"a-login-token"}}'),
    'GET root/ca/pem': text(ca.rootPem),
    'GET inter/issuer/default': refusal(500, 'no default issuer'),
    'PUT inter/intermediate/generate/internal': data({ key_id: 'key', csr: 'request' }),
    [SIGN_INTERMEDIATE]: data({ certificate: intermediate }),
    'PUT inter/intermediate/set-signed': data({ mapping: { one: 'key' } }),
    'GET inter/issuer/one': issuer('one'),
    [SIGN]: data({ certificate: 'leaf' }),
    ...changes,
  };
  const seen: string[] = [];
  const transport: HttpTransport = async ({ method, target }, signal) => {
    const route = `${method} ${target.slice('/v1/'.length)}`;
    seen.push(route);
    const answer = routes[route] ?? text('');
    if (answer !== 'silent') return answer;
    await once(signal, 'abort');
    throw new Error('aborted');
  };
  const [clock, logger] = [new FakeClock(), new MemoryLogger()];
  const deps = {
    clock,
    logger,
    random: seededRandom(1),
    environment: {},
    credentialFiles: { caConfig: {}, folders: [] },
    signStsRequest: vi.fn(),
  };
  const provider = new VaultCaProvider({ ...deps, connect: () => transport, readCredential: vi.fn() });
  const config = { Address: 'https://vault.test', Token: 'a-secret-token', RootPKIPath: 'root', IntermediatePKIPath: 'inter', ...settings };
  const options = { clusterId: ca.clusterId, datacenter: 'dc1', config, state: null };
  const firstLeaf = async (signal?: AbortSignal): Promise<string> => {
    await provider.configure(options, signal);
    await provider.generateRoot(signal);
    return provider.sign(request, signal);
  };
  const logged = (level: string): string[] => logger.lines.filter((line) => line.level === level).map(({ message }) => message);
  return { provider, routes, seen, clock, deps, options, firstLeaf, logged };
}

describe('the Vault provider', () => {
  it.each<[string, Routes]>([
    ['the answer has no data.certificate', { [SIGN]: data({}) }],
    ['status 500: <hidden> is bad', { [SIGN]: refusal(500, 'a-secret-token is bad') }],
    ['refused a redirect that does not begin with https:', { [SIGN]: { ...text('', 307), location: 'http://vault.test/' } }],
    ['needs path "inter/issuer/one/sign/lictor-leaf" { capabilities = ["update"] }', { [SIGN]: refusal(403) }],
    ['Vault does not accept the token', { [LOOKUP]: refusal(403) }],
    ['GET root/ca/pem: status 503: sealed', { 'GET root/ca/pem': refusal(503, 'sealed') }],
    ['the mount root has no default issuer', { 'GET root/ca/pem': refusal(404) }],
    ['GET inter/issuer/default: status 500', { 'GET inter/issuer/default': refusal(500) }],
    ['IntermediatePKIPath inter holds a root CA', { 'GET inter/issuer/default': issuer('other', otherRoot) }],
  ])('reports: %s', async (message, routes) => {
    await expect(setUp(routes).firstLeaf()).rejects.toThrow(message);
  });

  it('passes a rate limit on, without the page of a proxy', async () => {
    const { firstLeaf } = setUp({ [SIGN]: text('<html>a-secret-token</html>', 429) });
    await expect(firstLeaf()).rejects.toMatchObject({ code: 'rate-limited', message: `${SIGN}: status 429` });
  });

  it.each<[string, Routes]>([
    ['permission denied', { [SIGN_INTERMEDIATE]: refusal(403) }],
    ['is no longer the root of the mesh', { [SIGN_INTERMEDIATE]: data({ certificate: otherRoot }) }],
    ['did not store the new intermediate', { 'PUT inter/intermediate/set-signed': data({}) }],
  ])('deletes the new key after the error "%s"', async (message, routes) => {
    const { firstLeaf, seen } = setUp(routes);
    await expect(firstLeaf()).rejects.toThrow(message);
    expect(seen.at(-1)).toBe('DELETE inter/key/key');
  });

  it('keeps the new key after a step without an answer, which may have worked', async () => {
    const { firstLeaf, seen, clock } = setUp({ 'PUT inter/intermediate/set-signed': 'silent' });
    await Promise.all([expect(firstLeaf()).rejects.toThrow('no answer within 20s'), clock.advance(REQUEST_TIMEOUT_MS)]);
    expect(seen).not.toContain('DELETE inter/key/key');
  });

  it('ends a request with the reason of its signal', async () => {
    const { firstLeaf, clock } = setUp({ [SIGN]: 'silent' });
    const leadership = new AbortController();
    const leaf = firstLeaf(leadership.signal);
    await clock.advance(1);
    leadership.abort(new Error('leadership lost'));
    await expect(leaf).rejects.toBe(leadership.signal.reason);
  });

  it('signs although optional steps fail, and warns unless a policy forbids them', async () => {
    const { firstLeaf, logged } = setUp({ 'PUT sys/mounts/inter/tune': refusal(403), 'PUT inter/config/auto-tidy': refusal(500) });
    expect(await firstLeaf()).toBe('leaf');
    expect(logged('warn')).toEqual(['failed to enable auto-tidy']);
  });

  it('goes on with the new default issuer when another cluster has deleted its own', async () => {
    const { firstLeaf, provider, routes } = setUp();
    await firstLeaf();
    routes[SIGN] = refusal(400, 'unable to find PKI issuer');
    routes['GET inter/issuer/default'] = issuer('two');
    routes['PUT inter/issuer/two/sign/lictor-leaf'] = data({ certificate: 'second leaf' });
    expect(await provider.sign(request)).toBe('second leaf');
  });

  it('signs nothing before its root, after its intermediate has expired, or after its cleanup', async () => {
    const { firstLeaf, provider, clock } = setUp();
    await expect(provider.sign(request)).rejects.toMatchObject({ code: 'not-initialized' });
    await firstLeaf();
    clock.jumpWallClock(2 * DAY_MS);
    await expect(provider.sign(request)).rejects.toMatchObject({ code: 'signer-expired' });
    await provider.cleanup();
    await expect(provider.sign(request)).rejects.toMatchObject({ code: 'not-initialized' });
  });

  it('signs no intermediates of others', async () => {
    const { provider } = setUp();
    await expect(provider.signIntermediate()).rejects.toMatchObject({ code: 'invalid-csr' });
    await expect(provider.crossSign(parseCertificate(intermediate))).rejects.toMatchObject({ code: 'cross-signing-disabled' });
  });

  it.each([404, 500])('unmounts its secrets engine only when that is known to have no keys (status %i)', async (status) => {
    const mount = data({ description: 'intermediate CA backend for Consul Connect' });
    const { firstLeaf, provider, seen } = setUp({ 'GET sys/mounts/inter': mount, 'GET inter/keys?list=true': refusal(status) });
    await firstLeaf();
    await provider.cleanup();
    expect(seen.includes('DELETE sys/mounts/inter')).toBe(status === 404);
  });
});

describe('the token for Vault', () => {
  const renewable = { [LOOKUP]: data({ ttl: 10, renewable: true }) };

  it('is replaced by only one further login when Vault refuses it', async () => {
    const { firstLeaf, seen } = setUp({ [SIGN]: refusal(403), [LOOKUP]: refusal(403) }, BY_LOGIN);
    await expect(firstLeaf()).rejects.toThrow('Vault does not accept the token');
    expect(seen.filter((route) => route === LOGIN)).toHaveLength(2);
  });

  it('is renewed again after a failure', async () => {
    const { firstLeaf, clock, routes, logged } = setUp({ ...renewable, [RENEW]: refusal(500) });
    await firstLeaf();
    await clock.advance(5000);
    routes[RENEW] = text('{"auth":{"lease_duration":10}}');
    await clock.advance(1000);
    expect([logged('error'), logged('debug')]).toEqual([['failed to renew the Vault token'], ['renewed the Vault token']]);
  });

  it('leaves no error and no timer when the provider stops during a renewal', async () => {
    const { firstLeaf, clock, provider, seen, logged } = setUp({ ...renewable, [RENEW]: 'silent' });
    await firstLeaf();
    await clock.advance(5000);
    provider.stop();
    await clock.advance(1);
    expect([seen.at(-1), logged('error'), clock.pendingTimers]).toEqual([RENEW, [], 0]);
  });

  it('causes a warning when it will expire', async () => {
    const { firstLeaf, logged } = setUp({ [LOOKUP]: data({ ttl: 10, renewable: false }) });
    await firstLeaf();
    expect(logged('warn')).toEqual([expect.stringContaining('cannot be renewed beyond its expiry')]);
  });

  it('names the file of a login that is missing, and the login whose connection breaks', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'lictor-vault-'));
    const [socket, path] = [join(folder, 'socket'), join(folder, 'jwt')];
    const server = createServer((connection) => connection.destroy());
    await once(server.listen(socket), 'listening');
    onTestFinished(() => {
      server.close();
      rmSync(folder, { recursive: true });
    });
    const { deps, options } = setUp(
      {},
      { Address: `unix://${socket}`, Token: '', AuthMethod: { Type: 'jwt', Params: { role: 'ca', path } } },
    );
    const configure = () => createVaultProvider({ ...deps, credentialFiles: { caConfig: {}, folders: [folder] } }).configure(options);
    await expect(configure()).rejects.toThrow(`${path}: no such file or directory`);
    writeFileSync(path, 'a-jwt');
    await expect(configure()).rejects.toMatchObject({ status: 0, message: expect.stringContaining('PUT auth/jwt/login: ') });
  });
});
