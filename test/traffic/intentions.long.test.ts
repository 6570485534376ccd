import { generateKeyPairSync, sign } from 'node:crypto';
import { createServer } from 'node:http';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { until } from '../support/process.ts';
import { ask, type Question } from './support/apps.ts';
import { HTTP_EVERYWHERE, PROXIES, TestMesh } from './support/mesh.ts';

let mesh: TestMesh;
let port: number;

const statusOf = async (target: string, question?: Question) => (await ask(port, target, question)).status;
const untilStatus = (status: number, target: string) => until(async () => (await statusOf(target)) === status, `${target} gets ${status}`);
const allow = (HTTP: object) => ({ Action: 'allow', HTTP });
const deny = (HTTP: object) => ({ Action: 'deny', HTTP });
const intentions = (...Permissions: object[]) => ({ Kind: 'service-intentions', Name: 'api', Sources: [{ Name: 'web', Permissions }] });
const normalization = (RequestNormalization: object) => ({ Kind: 'mesh', HTTP: { Incoming: { RequestNormalization } } });

describe.each(PROXIES)('with %s proxies', (kind) => {
  beforeAll(async () => {
    mesh = await TestMesh.startWith(kind, '-hcl=default_intention_policy = "deny"');
    await mesh.write(HTTP_EVERYWHERE);
    await mesh.service('api');
    port = (await mesh.caller('api')).api;
  });
  afterAll(() => mesh.stop());

  describe('case-l7-intentions: a permission', () => {
    const BY_PATH: [object, string, string][] = [
      [{ PathExact: '/exact' }, '/exact', '/exactly'],
      [{ PathPrefix: '/public' }, '/public/a', '/a/public'],
      [{ PathRegex: '/items/[0-9]+' }, '/items/12', '/items/12/owner'],
    ];
    const BY_HEADER: [string, object, string, string | undefined][] = [
      ['/present', { Present: true }, 'any', undefined],
      ['/equal', { Exact: 'gold' }, 'gold', 'GOLD'],
      ['/begins', { Prefix: 'go' }, 'gold', 'ago'],
      ['/ends', { Suffix: 'old' }, 'gold', 'older'],
      ['/contains', { Contains: 'ol' }, 'gold', 'gOLd'],
      ['/pattern', { Regex: 'g.ld' }, 'gild', 'gilded'],
      ['/any-case/equal', { Exact: 'gold', IgnoreCase: true }, 'GoLd', 'GoLden'],
      ['/any-case/begins', { Prefix: 'go', IgnoreCase: true }, 'GOld', 'aGO'],
      ['/any-case/ends', { Suffix: 'old', IgnoreCase: true }, 'gOLD', 'OLDer'],
      ['/any-case/contains', { Contains: 'ol', IgnoreCase: true }, 'gOLd', 'gILd'],
    ];

    beforeAll(async () => {
      const matches = [
        ...BY_PATH.map(([match]) => match),
        ...BY_HEADER.map(([PathExact, match]) => ({ PathExact, Header: [{ Name: 'X-Tier', ...match }] })),
        { PathExact: '/method', Methods: ['GET', 'PUT'] },
      ];
      await mesh.write(intentions(...matches.map(allow)));
      await untilStatus(200, '/exact');
    });

    it.each(BY_PATH)('allows only %j', async (_match, hit, miss) => {
      expect([await statusOf(hit), await statusOf(miss)]).toEqual([200, 403]);
    });

    it.each(BY_HEADER)('allows %s only with the header %j', async (path, _match, hit, miss) => {
      const statuses = [hit, miss].map((tier) => statusOf(path, { headers: tier === undefined ? {} : { 'x-tier': tier } }));
      expect(await Promise.all(statuses)).toEqual([200, 403]);
    });

    it('allows only its methods', async () => {
      expect(await Promise.all(['GET', 'PUT', 'POST', 'HEAD'].map((method) => statusOf('/method', { method })))).toEqual([
        200, 200, 403, 403,
      ]);
    });
  });

  const GUARDED = intentions(
    deny({ PathExact: '/files/secret' }),
    deny({ Header: [{ Name: 'x-role', Contains: 'admin', IgnoreCase: true }] }),
    deny({ Header: [{ Name: 'Host', Suffix: '.internal', IgnoreCase: true }] }),
    allow({ PathPrefix: '/' }),
  );
  const PLAIN_SECRETS = ['/files/secret', '/files/secret?', '/files/secret?a=1'];
  const SPELLINGS = ['/files//', '/files///', '/files%2F', '/%66iles/', '/files\\', '/files\\\\', '/files/\\/', '/files/a/../'];

  describe('case-l7-intentions-request-normalization: the sidecar', () => {
    beforeAll(async () => {
      const strict = {
        MergeSlashes: true,
        PathWithEscapedSlashesAction: 'UNESCAPE_AND_FORWARD',
        HeadersWithUnderscoresAction: 'REJECT_REQUEST',
      };
      await mesh.write(GUARDED, normalization(strict));
      await until(async () => (await ask(port, '/a%2F/b')).target === '/a/b', 'both entries apply');
    });

    it.each(PLAIN_SECRETS)('denies %s', async (target) => expect(await statusOf(target)).toBe(403));

    it('lets no fragment hide a denied path', async () => expect(await statusOf('/files/secret#a')).toBeOneOf([400, 403]));

    it.each(SPELLINGS)('judges and forwards %s as /files/', async (folder) => {
      expect([await statusOf(`${folder}secret`), (await ask(port, `${folder}open`)).target]).toEqual([403, '/files/open']);
    });

    it.each([
      [400, { x_role: 'any' }],
      [403, { 'X-Role': 'an ADMIN user' }],
      [403, { 'x-role': ['guest', 'admin'] }],
      [403, { host: 'api.INTERNAL' }],
      [200, { 'x-role': 'guest' }],
    ])('answers %d to the header %j', async (status, headers) => expect(await statusOf('/', { headers })).toBe(status));
  });

  describe('case-l7-intentions-request-normalization-disabled: the sidecar', () => {
    beforeAll(async () => {
      await mesh.write(intentions(allow({ Methods: ['GET'] })), normalization({ InsecureDisablePathNormalization: true }));
      await until(async () => (await ask(port, '/a/../b')).target === '/a/../b', 'both entries apply');
    });
    afterAll(() => mesh.remove('mesh', 'mesh'));

    it.each(SPELLINGS)('forwards %s as it is while no intention names a path', async (target) => {
      expect(await ask(port, target)).toMatchObject({ status: 200, target });
    });

    it('forwards a header with an underscore', async () => {
      expect(await ask(port, '/', { headers: { x_role: 'admin' } })).toMatchObject({ received: { x_role: 'admin' } });
    });

    it('refuses a denied path, and lets its other spellings pass', async () => {
      await mesh.write(GUARDED);
      await untilStatus(403, '/files/secret');
      expect(await statusOf('/files/open')).toBe(200);
      for (const folder of SPELLINGS) expect(await statusOf(`${folder}secret`), folder).toBe(200);
    });
  });

  describe.each(['Local', 'Remote'] as const)('intentions that require a JWT, with %s keys', (place) => {
    const newKeys = () => generateKeyPairSync('ec', { namedCurve: 'P-256' });
    const { publicKey, privateKey } = newKeys();
    const name = place.toLowerCase();

    function bearer(claims: object = {}, key = privateKey): Question {
      const parts = [
        { alg: 'ES256', kid: name },
        { iss: name, aud: 'api', exp: Math.floor(Date.now() / 1000) + 3600, ...claims },
      ];
      const signed = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
      const signature = sign('sha256', Buffer.from(signed), { key, dsaEncoding: 'ieee-p1363' });
      return { headers: { authorization: `Bearer ${signed}.${signature.toString('base64url')}` } };
    }

    beforeAll(async () => {
      const keys = JSON.stringify({ keys: [{ ...publicKey.export({ format: 'jwk' }), kid: name }] });
      const keysPort = await mesh.listen(createServer((_request, response) => response.end(keys)));
      const sources = { Local: { JWKS: btoa(keys) }, Remote: { URI: `http://127.0.0.1:${keysPort}/keys` } };
      const forAdmins = { Providers: [{ Name: name, VerifyClaims: [{ Path: ['user', 'role'], Value: 'admin' }] }] };
      await mesh.write(
        { Kind: 'jwt-provider', Name: name, Issuer: name, Audiences: ['api'], JSONWebKeySet: { [place]: sources[place] } },
        {
          ...intentions({ ...allow({ PathExact: '/admin' }), JWT: forAdmins }, allow({ PathExact: '/' })),
          JWT: { Providers: [{ Name: name }] },
        },
      );
      await until(async () => (await statusOf('/')) !== 200 && (await statusOf('/', bearer())) === 200, 'the provider applies');
    });

    it('admit a valid token and keep it from the application', async () => {
      const { app, received } = await ask(port, '/', bearer());
      expect([app, received?.authorization]).toEqual(['api', undefined]);
    });

    it.each([
      ['an expired token', bearer({ exp: 1 })],
      ['another issuer', bearer({ iss: 'other' })],
      ['another audience', bearer({ aud: 'other' })],
      ['another key', bearer({}, newKeys().privateKey)],
    ])('answer 403 to %s', async (_name, question) => expect(await statusOf('/', question)).toBe(403));

    it('answer 403 without a token', async () => expect(await statusOf('/')).toBe(403));

    it('verify the claims that a permission names', async () => {
      expect(await Promise.all(['admin', 'guest'].map((role) => statusOf('/admin', bearer({ user: { role } }))))).toEqual([200, 403]);
    });
  });
});
