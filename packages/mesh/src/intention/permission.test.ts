import { decode, intentionPermission } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { canonicaliseRequest, type CanonicalRequest } from '../canonical-request/canonical-request.ts';
import { permissionMatcher } from './permission.ts';

type Headers = readonly (readonly [string, string])[];

function request(target: string, headers: Headers = [], method = 'GET'): CanonicalRequest {
  const result = canonicaliseRequest({ method, target, headers });
  if (!result.ok) throw new Error(result.reason);
  return result.request;
}

function matches(action: 'allow' | 'deny', http: Record<string, unknown>, asked: CanonicalRequest): boolean {
  return permissionMatcher(decode(intentionPermission, { Action: action, HTTP: http })).matches(asked);
}

describe('a path permission', () => {
  it.each([
    [{ PathExact: '/admin' }, '/admin', true],
    [{ PathExact: '/admin' }, '/administrator', false],
    [{ PathPrefix: '/admin' }, '/administrator', true],
    [{ PathPrefix: '/' }, '/', true],
    [{ PathRegex: '/v[0-9]+/.*' }, '/v12/x', true],
    [{ PathRegex: '/v[0-9]' }, '/v12', false],
    [{ PathExact: '/café' }, '/caf%C3%A9', true],
    [{ PathExact: '/caf%c3%a9' }, '/caf%C3%A9', true],
    [{ PathExact: '/a b' }, '/a%20b', true],
    [{ Methods: ['GET', 'HEAD'] }, '/x', true],
    [{ Methods: ['POST'] }, '/x', false],
  ])('%j on %s: %s', (http, target, expected) => {
    expect(matches('allow', http, request(target))).toBe(expected);
    expect(matches('deny', http, request(target))).toBe(expected);
  });

  it('matches patterns in linear time', () => {
    expect(matches('allow', { PathRegex: '(a+)+b' }, request(`/${'a'.repeat(5000)}`))).toBe(false);
  });

  it('is invalid with a pattern that JavaScript supports but RE2 does not', () => {
    expect(() => matches('deny', { PathRegex: '(?=a)' }, request('/a'))).toThrow();
  });
});

/**
 * A deny rule must match every spelling that a server may interpret as the denied path. An allow rule must not match additional paths
 * through any spelling.
 */
describe('alternative spellings of a path (CVE-2024-10005)', () => {
  const denied = { PathExact: '/admin' };
  it.each(['/a/../admin', '//admin', '/%61dmin', '/./admin', '/admin;x=1', '/admin.', '/x/%2e%2e/admin', '/admin;a;b', '/../../admin'])(
    'match a deny rule for /admin: %s',
    (target) => {
      expect(matches('deny', denied, request(target))).toBe(true);
    },
  );

  it.each(['/public;/../admin', '/public;x'])('do not match an allow rule for /public: %s', (target) => {
    expect(matches('allow', { PathExact: '/public' }, request(target))).toBe(false);
  });

  it.each(['/admin/*', '/*/admin/x', '/admin/*/x', '/%2A/../admin/x', '/admin/%2a'])(
    'with a star, which is an ordinary character, match a deny rule for /admin (Envoy CVE-2025-46821): %s',
    (target) => {
      const caught = ['/admin', '/*/admin'].some((PathPrefix) => matches('deny', { PathPrefix }, request(target)));
      expect(caught).toBe(true);
      expect(matches('allow', { PathExact: '/*' }, request(target))).toBe(false);
    },
  );

  it('match an allow rule when all interpretations are allowed', () => {
    expect(matches('allow', { PathPrefix: '/public' }, request('/public;v=1/x'))).toBe(true);
  });
});

/** Servers differ in which of several header values they use. */
describe('alternative forms of header values (CVE-2024-10006, Envoy CVE-2020-25017, CVE-2021-32777, CVE-2026-26308)', () => {
  const role = (match: Record<string, unknown>): Record<string, unknown> => ({ Header: [{ Name: 'X-Role', ...match }] });

  it.each<[string, Record<string, unknown>, Headers, boolean, boolean]>([
    ['one value', { Exact: 'admin' }, [['x-role', 'admin']], true, true],
    ['name in another case', { Exact: 'admin' }, [['X-ROLE', 'admin']], true, true],
    ['value in another case', { Exact: 'admin' }, [['x-role', 'Admin']], false, false],
    ['value in another case, ignored', { Exact: 'admin', IgnoreCase: true }, [['x-role', 'Admin']], true, true],
    [
      'two lines',
      { Exact: 'admin' },
      [
        ['x-role', 'user'],
        ['x-role', 'admin'],
      ],
      true,
      false,
    ],
    ['a list on one line', { Exact: 'admin' }, [['x-role', 'user, admin']], true, false],
    [
      'both lines the same',
      { Exact: 'admin' },
      [
        ['x-role', 'admin'],
        ['x-role', 'admin'],
      ],
      true,
      true,
    ],
    ['spaces around', { Exact: 'admin' }, [['x-role', '  admin ']], true, true],
    [
      'prefix',
      { Prefix: 'adm' },
      [
        ['x-role', 'user'],
        ['x-role', 'admin'],
      ],
      true,
      false,
    ],
    ['suffix', { Suffix: 'min' }, [['x-role', 'admin']], true, true],
    ['contains', { Contains: 'dmi' }, [['x-role', 'admin']], true, true],
    [
      'contains across joined lines',
      { Contains: 'user, admin' },
      [
        ['x-role', 'user'],
        ['x-role', 'admin'],
      ],
      true,
      false,
    ],
    ['regex is anchored', { Regex: 'adm' }, [['x-role', 'admin']], false, false],
    ['regex', { Regex: 'a.*n' }, [['x-role', 'admin']], true, true],
    ['present', { Present: true }, [['x-role', '']], true, true],
    ['absent', { Exact: 'admin' }, [], false, false],
    ['not present', { Present: true, Invert: true }, [], true, true],
    ['inverted, holds', { Exact: 'admin', Invert: true }, [['x-role', 'user']], true, true],
    [
      'inverted, one of two lines',
      { Exact: 'admin', Invert: true },
      [
        ['x-role', 'user'],
        ['x-role', 'admin'],
      ],
      true,
      false,
    ],
    ['inverted, absent: deny unless it says so', { Exact: 'admin', Invert: true }, [], true, false],
  ])('%s', (_name, match, headers, denyMatches, allowMatches) => {
    expect(matches('deny', role(match), request('/', headers))).toBe(denyMatches);
    expect(matches('allow', role(match), request('/', headers))).toBe(allowMatches);
  });
});

describe('JWT requirements (CVE-2023-3518)', () => {
  const requirement = { Providers: [{ Name: 'okta', VerifyClaims: [{ Path: ['perms', 'role'], Value: 'admin' }] }] };
  const guarded = (claims?: ReadonlyMap<string, unknown>): boolean => {
    const asked = request('/x');
    return permissionMatcher(decode(intentionPermission, { Action: 'allow', HTTP: { PathPrefix: '/' }, JWT: requirement })).matches({
      ...asked,
      ...(claims && { claims }),
    });
  };

  it('are not satisfied without a verified token', () => {
    expect(guarded()).toBe(false);
  });

  it('compare claims by path, also in lists, and only own properties', () => {
    expect(guarded(new Map([['okta', { perms: { role: 'admin' } }]]))).toBe(true);
    expect(guarded(new Map([['okta', { perms: { role: ['user', 'admin'] } }]]))).toBe(true);
    expect(guarded(new Map([['okta', { perms: { role: 'user' } }]]))).toBe(false);
    expect(guarded(new Map([['other', { perms: { role: 'admin' } }]]))).toBe(false);
    expect(guarded(new Map([['okta', Object.create({ perms: { role: 'admin' } })]]))).toBe(false);
  });
});
