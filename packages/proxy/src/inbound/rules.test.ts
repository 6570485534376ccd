import { systemRandom } from '@lictor/base/system';
import { parseConfigEntry } from '@lictor/mesh/internal';
import type { ConfigEntry } from '@lictor/protocol/internal';
import { authenticate, DISCARD, type HttpRequest, InboundRules, RequestNotes } from '@lictor/traffic/internal';
import { assert, describe, expect, it } from 'vitest';
import { Callee, denyWeb, fromWeb, probe } from '../testing/callee.ts';
import { logged } from '../testing/logs.ts';

const defaults = (fields: object): ConfigEntry => parseConfigEntry({ Kind: 'service-defaults', Name: 'api', ...fields });

async function statuses(callee: Callee, paths: readonly string[], from = 'web'): Promise<unknown[]> {
  const found = [];
  for (const path of paths) found.push((await callee.call(path, { from })).status);
  return found;
}

describe('headers', () => {
  it('of the mesh cannot be set by a caller (CVE-2023-27487, CVE-2024-45806)', async () => {
    const callee = await Callee.start();
    const names = ['x_envoy_original_path', 'X-Envoy-Internal', 'x-lictor-any', 'x-forwarded-client-cert', 'x_forwarded_client_cert'];
    await callee.call('/', { headers: Object.fromEntries(names.map((name) => [name, 'forged'])) });
    expect(callee.seen[0]?.rawHeaders).not.toContain('forged');
    expect(callee.seen[0]?.headers['x-forwarded-client-cert']).toMatch(
      /^By=spiffe:\S+\/svc\/api;Hash=[0-9a-f]{64};Cert="-----BEGIN%20\S+";Chain="\S+";Subject=".*";URI=spiffe:\S+\/svc\/web$/,
    );
  });

  it("that the caller's proxy has set for the application arrive", async () => {
    const callee = await Callee.start();
    const headers = {
      'x-envoy-original-path': '/old',
      'x-envoy-external-address': '192.0.2.1',
      'x-request-id': '1',
      'x-forwarded-proto': 'http',
    };
    await callee.call('/', { headers });
    expect(callee.seen[0]?.headers).toMatchObject(headers);
  });

  it('follow the mesh entry', async () => {
    const callee = await Callee.start();
    const call = (HeadersWithUnderscoresAction: string): Promise<unknown> => {
      callee.setMesh({
        HTTP: { SanitizeXForwardedClientCert: true, Incoming: { RequestNormalization: { HeadersWithUnderscoresAction } } },
      });
      return callee.call('/', { headers: { a_b: '1' } });
    };
    expect(await call('REJECT_REQUEST')).toMatchObject({ status: 400 });
    await call('DROP_HEADER');
    expect(Object.keys(callee.seen[0]?.headers ?? {})).toEqual(['host', 'x-forwarded-proto', 'x-request-id']);
  });
});

describe('intentions', () => {
  it('name the rule that refuses', async () => {
    const callee = await Callee.start({ Intentions: fromWeb({ Action: 'deny' }) });
    expect(await callee.call('/')).toMatchObject({
      status: 403,
      body: 'RBAC: access denied: Matched L4 intention: default/web => default/api (Precedence: 9, Action: DENY)\n',
    });
  });

  it('deny every spelling of a path (CVE-2024-10005, CVE-2019-9901, CVE-2026-73553)', async () => {
    const callee = await Callee.start({ Intentions: denyWeb({ PathExact: '/admin' }) });
    const paths = [
      '/admin?x',
      '/a/../admin',
      '/a/%2e%2E/admin',
      '//admin',
      '/%61dmin',
      '/admin;x',
      '/admin.',
      '/a\\..\\admin',
      'http://api/admin',
    ];
    expect(await statuses(callee, paths)).toEqual(paths.map(() => 403));
  });

  it('refuse ambiguous paths (CVE-2021-29492, CVE-2021-32779, CVE-2026-73551, CVE-2026-73552)', async () => {
    const callee = await Callee.start({ Intentions: denyWeb({ PathRegex: '/admin.*' }) });
    const paths = ['/admin%2f', '/%5Cadmin', '/admin#x', '/a/..;x/admin', '/admin%00', '/admin%ff'];
    expect(await statuses(callee, paths)).toEqual(paths.map(() => 400));
  });

  it('forward the path that they have decided on', async () => {
    const callee = await Callee.start({ Intentions: denyWeb({ PathPrefix: '/admin' }) });
    await callee.call('/admin/..//%70ublic/a%2bb?q=a\\b%2f');
    expect(callee.seen[0]?.url).toBe('/public/a%2bb?q=a\\b%2f');
  });

  it('deny by any value of a header (CVE-2024-10006, CVE-2020-25017, CVE-2021-32777)', async () => {
    const callee = await Callee.start({ Intentions: denyWeb({ Header: [{ Name: 'x-role', Exact: 'root', IgnoreCase: true }] }) });
    for (const role of ['ROOT', 'a, root', ['a', 'root'], ['root', 'a']])
      expect(await callee.call('/', { headers: { 'X-Role': role } })).toMatchObject({ status: 403 });
    expect(await callee.call('/a%2Fb', { headers: { 'x-role': 'a' } })).toMatchObject({ status: 200 });
  });

  it.each(['Host', ':authority'])('see the header %s', async (Name) => {
    const callee = await Callee.start({ Intentions: denyWeb({ Header: [{ Name, Exact: 'internal' }] }) });
    expect(await callee.call('/', { headers: { host: 'internal' } })).toMatchObject({ status: 403 });
  });

  it('cannot be bypassed by an upgrade to HTTP/2', async () => {
    const callee = await Callee.start({ Intentions: denyWeb({ PathPrefix: '/admin' }) });
    for (const upgrade of ['h2c', 'H2C', 'websocket, h2c']) await callee.call('/', { headers: { connection: 'upgrade', upgrade } });
    expect(callee.seen.map(({ headers }) => headers.upgrade ?? '').join()).not.toMatch(/h2c/i);
  });

  it('decide at once for a program with its own server, and refuse until they are known', async () => {
    const callee = await Callee.start({
      Intentions: fromWeb({ Name: 'api', Permissions: [{ Action: 'deny', HTTP: { PathExact: '/admin' } }] }),
    });
    const { snapshot, credentials } = callee.runtime.context;
    assert(snapshot !== undefined && credentials.current !== undefined);
    const socket = await callee.connect('web', { secureContext: credentials.current.context, checkServerIdentity: () => undefined });
    const peer = authenticate(socket, credentials.current, callee.clock.now());
    assert(peer.ok);
    const rules = new InboundRules({ clock: callee.clock, random: systemRandom, logger: callee.log });
    const outcomes: unknown[] = [];
    const check = (target: string): void => {
      const head = { method: 'GET', target, authority: 'api', headers: [], hasBody: false, upgrade: '' };
      const request: HttpRequest = { ...head, version: 'HTTP/1.1', caller: { host: '', port: 0, peer }, notes: new RequestNotes() };
      const handle = rules.layer((allowed) => {
        outcomes.push(allowed.target);
        return DISCARD;
      });
      handle(request, { ...DISCARD, head: (status) => void outcomes.push(status) });
    };
    check('/');
    rules.update(snapshot);
    check('/admin');
    check('//other');
    expect(outcomes).toEqual([503, 403, '/other']);
    expect(rules.admit(peer).allowed).toBe(false);
    rules.update({ ...snapshot, Inbound: { ...snapshot.Inbound, Intentions: [] } });
    expect(rules.admit(peer).allowed).toBe(true);
  });

  it('allow nothing by a lone deny under default deny (CVE-2021-36213)', async () => {
    const callee = await Callee.start({ DefaultAllow: false, Intentions: denyWeb({ PathPrefix: '/admin' }) });
    expect(await statuses(callee, ['/admin', '/other'])).toEqual([403, 403]);
  });
});

describe('without rules for paths', () => {
  it.each([
    [{}, '/a%2Fb//c%23%3f%ff/100%/[x]|;y?q=\\', '/a%2Fb//c%23%3f%ff/100%/[x]|;y?q=\\'],
    [{}, '/a/b/%2e./c/.', '/a/c/'],
    [{ InsecureDisablePathNormalization: true }, '/a/../b', '/a/../b'],
    [{ MergeSlashes: true }, '//a///b?//', '/a/b?//'],
    [{ PathWithEscapedSlashesAction: 'UNESCAPE_AND_FORWARD' }, '/a%2f..%2Fb', '/b'],
  ])('%j forwards %s as %s', async (RequestNormalization, path, forwarded) => {
    const callee = await Callee.start();
    callee.setMesh({ HTTP: { Incoming: { RequestNormalization } } });
    await callee.call(path);
    expect(callee.seen[0]?.url).toBe(forwarded);
  });

  it.each([
    ['REJECT_REQUEST', /^HTTP\/1.1 400/],
    ['UNESCAPE_AND_REDIRECT', /^HTTP\/1.1 307.*location: \/a\/b\r/s],
  ])('escaped slashes meet %s', async (PathWithEscapedSlashesAction, head) => {
    const callee = await Callee.start();
    callee.setMesh({ HTTP: { Incoming: { RequestNormalization: { PathWithEscapedSlashesAction } } } });
    expect(await probe(await callee.connect(), '/%2fa%2fb')).toMatch(head);
  });
});

describe('rate limits', () => {
  it('hold for the instance and for routes, through other changes', async () => {
    const InstanceLevel = { RequestsPerSecond: 1, RequestsMaxBurst: 2, Routes: [{ PathPrefix: '/login', RequestsPerSecond: 1 }] };
    const callee = await Callee.start({ ServiceDefaults: defaults({ RateLimits: { InstanceLevel } }) });
    expect(await statuses(callee, ['/login', '//%6cogin', '/%6cogin/%ff', '/', '/'])).toEqual([200, 429, 429, 200, 200]);
    callee.set({ Intentions: fromWeb({ Action: 'allow' }) });
    expect(await callee.call('/')).toMatchObject({ status: 429, headers: { 'retry-after': '1' } });
    await callee.clock.advance(1000);
    expect(await statuses(callee, ['/', '/'])).toEqual([200, 429]);
  });

  it('keep one source, allowed or not, from using up the limit of all', async () => {
    const fields = { Meta: { 'lictor-source-requests-per-second': '1' }, RateLimits: { InstanceLevel: { RequestsPerSecond: 2 } } };
    const callee = await Callee.start({ ServiceDefaults: defaults(fields), Intentions: fromWeb({ Action: 'deny' }) });
    expect(await statuses(callee, ['/', '/'])).toEqual([403, 403]);
    expect(await statuses(callee, ['/', '/', '/'], 'batch')).toEqual([200, 429, 429]);
    expect(await statuses(callee, ['/'], 'shop')).toEqual([200]);
  });

  it('ignore an unusable value, and log it once', async () => {
    const callee = await Callee.start({ Config: { source_requests_per_second: 'many' } });
    callee.set({});
    expect(await statuses(callee, ['/', '/'])).toEqual([200, 200]);
    expect(callee.log.lines.filter(({ message }) => message === 'ignoring an unusable setting')).toHaveLength(1);
  });
});

it('keeps the former rate limits when the new ones are unusable', async () => {
  const defaults = parseConfigEntry({ Kind: 'service-defaults', Name: 'api', RateLimits: { InstanceLevel: { RequestsPerSecond: 1 } } });
  const callee = await Callee.start({ ServiceDefaults: defaults });
  expect((await callee.call('/')).status).toBe(200);
  callee.set({ ServiceDefaults: { ...defaults, RateLimits: { InstanceLevel: { Routes: [{ PathRegex: '(', RequestsPerSecond: 9 }] } } } });
  await logged(callee.log, 'ignoring unusable rate limits');
  expect((await callee.call('/')).status).toBe(429);
});
