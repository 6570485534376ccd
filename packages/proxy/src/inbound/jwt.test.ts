import { createHmac, generateKeyPairSync, sign } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import type { ServerResponse } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { parseConfigEntry } from '@lictor/mesh/internal';
import { json, type Responder, startServer, type TestServer } from '@lictor/test-kit';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Callee, type CallOptions, fromWeb } from '../testing/callee.ts';
import { logged } from '../testing/logs.ts';

const KEY = generateKeyPairSync('ec', { namedCurve: 'P-256' });
const OTHER_KEY = generateKeyPairSync('ec', { namedCurve: 'P-256' });
const CLAIMS = { iss: 'issuer', aud: 'api', role: 'admin' };
const JWT = { Providers: [{ Name: 'login', VerifyClaims: [{ Path: ['role'], Value: 'admin' }] }] };
const READ_FAILED = 'failed to read the keys of a JWT provider';

const encode = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');
const keySet = (key = KEY): object => ({ keys: [key.publicKey.export({ format: 'jwk' })] });
const bearer = (value: string): CallOptions => ({ headers: { authorization: `Bearer ${value}` } });

function token(claims: object = {}, key = KEY): string {
  const signed = `${encode({ alg: 'ES256' })}.${encode({ ...CLAIMS, ...claims })}`;
  return `${signed}.${sign('sha256', Buffer.from(signed), { key: key.privateKey, dsaEncoding: 'ieee-p1363' }).toString('base64url')}`;
}

function signedWithPublicKey(): string {
  const signed = `${encode({ alg: 'HS256' })}.${encode(CLAIMS)}`;
  return `${signed}.${createHmac('sha256', KEY.publicKey.export({ format: 'pem', type: 'spki' }))
    .update(signed)
    .digest('base64url')}`;
}

function start(fields: object = {}): Promise<Callee> {
  const JSONWebKeySet = { Local: { JWKS: btoa(JSON.stringify(keySet())) } };
  const provider = parseConfigEntry({
    Kind: 'jwt-provider',
    Name: 'login',
    Issuer: 'issuer',
    Audiences: ['api'],
    JSONWebKeySet,
    ...fields,
  });
  return Callee.start({ DefaultAllow: false, Intentions: fromWeb({ Action: 'allow' }, { JWT }), JwtProviders: [provider] });
}

async function startRemote(respond: Responder, fields: object = {}): Promise<{ callee: Callee; issuer: TestServer }> {
  const issuer = await startServer(respond);
  onTestFinished(() => issuer.close());
  return { issuer, callee: await start({ JSONWebKeySet: { Remote: { URI: `http://${issuer.address}/keys`, ...fields } } }) };
}

describe('a JWT', () => {
  it('counts only together with its claims and the identity (CVE-2023-3518)', async () => {
    const callee = await start();
    const body = 'abc'.repeat(300_000);
    expect((await callee.call('/', { ...bearer(token()), method: 'POST', body })).body === body).toBe(true);
    for (const options of [{}, bearer(token({ role: 'guest' })), { ...bearer(token()), from: 'batch' }])
      expect(await callee.call('/', options)).toMatchObject({ status: 403 });
  });

  it('is required of every caller in audit mode', async () => {
    const callee = await start();
    callee.set({ Audit: 'destination' });
    for (const from of ['web', 'batch']) {
      for (const options of [{}, bearer(token({ role: 'guest' })), bearer(token({}, OTHER_KEY))])
        expect(await callee.call('/', { ...options, from })).toMatchObject({ status: 403 });
      expect(await callee.call('/', { ...bearer(token()), from })).toMatchObject({ status: 200 });
    }
  });

  it.each([
    ['another key', token({}, OTHER_KEY), 'verification fails'],
    ['no signature', `${encode({ alg: 'none' })}.${encode(CLAIMS)}.`, 'verification fails'],
    ['the public key as secret', signedWithPublicKey(), 'verification fails'],
    ['another issuer', token({ iss: 'x' }), 'issuer is not configured'],
    ['another audience', token({ aud: 'x' }), 'Audiences'],
    ['a future start', token({ nbf: 2 ** 40 }), 'not yet valid'],
    ['no form', 'x', 'not in the form'],
  ])('with %s gets 403', async (_name, value, reason) => {
    const { status, body } = await (await start()).call('/', bearer(value));
    expect([status, body]).toEqual([403, expect.stringContaining(reason)]);
  });

  it('does not vouch for a second one', async () => {
    expect(await (await start()).call('/?access_token=x', bearer(token()))).toMatchObject({ status: 403 });
  });

  it('expires after the skew although it is cached, but not for a request in progress', async () => {
    const callee = await start();
    const options = bearer(token({ exp: Math.floor(callee.clock.now() / 1000) - 20 }));
    let pending: ServerResponse | undefined;
    callee.respond = (_request, response) => {
      pending = response;
      response.write('a');
    };
    const stream = await callee.open('/', options);
    await callee.clock.advance(10_000);
    expect((await callee.call('/', options)).body).toContain('Jwt is expired');
    callee.set({});
    pending?.end('b');
    expect(await text(stream)).toBe('ab');
  });

  it('is replaced by its payload, which no caller can set', async () => {
    const callee = await start({ Forwarding: { HeaderName: 'X-Claims', PadForwardPayloadHeader: true } });
    await callee.call('/', bearer(token()));
    expect(callee.seen[0]?.headers).toMatchObject({ 'x-claims': btoa(JSON.stringify(CLAIMS)) });
    expect(callee.seen[0]?.headers).not.toHaveProperty('authorization');
    callee.set({ DefaultAllow: true });
    await callee.call('/', { from: 'batch', headers: { 'x-claims': 'forged' } });
    expect(callee.seen[1]?.headers).not.toHaveProperty('x-claims');
  });

  it('is found in the locations of its provider only', async () => {
    const callee = await start({
      Locations: [{ Header: { Name: 'X-Token', Forward: true } }, { QueryParam: { Name: 't' } }, { Cookie: { Name: 'id' } }],
    });
    await callee.call('/header', { headers: { 'x-token': token() } });
    await callee.call(`/query?a=%20&t=${token()}`);
    await callee.call('/cookie', { headers: { cookie: `a=b; id=${token()}` } });
    await callee.call('/elsewhere', bearer(token()));
    expect(callee.seen.map(({ url }) => url)).toEqual(['/header', '/query?a=%20', '/cookie']);
    expect(callee.seen[0]?.headers).toHaveProperty('x-token');
  });
});

describe('the keys of a provider', () => {
  it('can be in a file', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'lictor-keys-'));
    onTestFinished(() => rm(directory, { recursive: true }));
    const Filename = join(directory, 'keys.json');
    await writeFile(Filename, JSON.stringify(keySet()));
    expect(await (await start({ JSONWebKeySet: { Local: { Filename } } })).call('/', bearer(token()))).toMatchObject({ status: 200 });
  });

  it('are fetched again for an unknown key, but not for every request', async () => {
    let key = KEY;
    const { callee, issuer } = await startRemote((_request, response) => json(response, keySet(key)));
    const [older, newer] = [bearer(token()), bearer(token({}, OTHER_KEY))];
    expect(await callee.call('/', older)).toMatchObject({ status: 200 });
    key = OTHER_KEY;
    callee.set({});
    expect(await callee.call('/', newer)).toMatchObject({ status: 403 });
    await callee.clock.advance(5000);
    expect(await callee.call('/', newer)).toMatchObject({ status: 200 });
    expect(await callee.call('/', older)).toMatchObject({ status: 403 });
    expect(issuer.requests).toHaveLength(2);
  });

  it('stay in use after CacheDuration while the issuer is down', async () => {
    const { callee, issuer } = await startRemote((_request, response) => json(response, keySet()), { CacheDuration: '10s' });
    await callee.call('/', bearer(token()));
    await issuer.close();
    await callee.clock.advance(10_000);
    expect(await callee.call('/', bearer(token()))).toMatchObject({ status: 200 });
    await logged(callee.log, READ_FAILED, 'ECONNREFUSED');
  });

  it.each<[string, Responder]>([
    ['status 302', (_request, response) => void response.writeHead(302, { location: '/other' }).end()],
    ['larger than', (_request, response) => void response.end(' '.repeat(2 ** 21))],
    ['not a JSON Web Key Set', (_request, response) => void response.end('{}')],
  ])('come only from the configured address, within limits (CVE-2026-41413): %s', async (reason, respond) => {
    const { callee, issuer } = await startRemote(respond);
    expect(await callee.call('/', bearer(token()))).toMatchObject({ status: 403 });
    await logged(callee.log, READ_FAILED, reason);
    expect(issuer.requests).toHaveLength(1);
  });

  it('are awaited for RequestTimeoutMs', async () => {
    const asked = Promise.withResolvers<unknown>();
    const { callee } = await startRemote(asked.resolve, { RequestTimeoutMs: 200 });
    const answer = callee.call('/', bearer(token()));
    await asked.promise;
    await callee.clock.advance(200);
    expect(await answer).toMatchObject({ status: 403 });
  });

  it('do not let a request pass by rules that have changed while it waited', async () => {
    const asked = Promise.withResolvers<ServerResponse>();
    const { callee } = await startRemote((_request, response) => asked.resolve(response));
    const answer = callee.call('/', bearer(token()));
    const response = await asked.promise;
    callee.set({ Intentions: [] });
    json(response, keySet());
    expect(await answer).toMatchObject({ status: 403 });
  });
});
