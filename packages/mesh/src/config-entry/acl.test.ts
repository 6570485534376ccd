import { CONFIG_ENTRY_KINDS } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { allowAll, type Authorizer } from '../acl/authorizer.ts';
import { configEntryAcl, isAuthorised } from './acl.ts';

function authorizer(...grants: readonly string[]): Authorizer {
  return {
    accessorId: 'a',
    allows: (resource, segment, access) => grants.includes(`${resource}:${segment}:${access}`),
    allowsPrefix: () => false,
    allowsAny: (resource, access) => grants.some((grant) => grant.startsWith(`${resource}:`) && grant.endsWith(`:${access}`)),
  };
}

describe('the permissions for config entries', () => {
  it.each([
    ['service-defaults', 'service:web:read', 'service:web:write'],
    ['service-router', 'service:web:read', 'service:web:write'],
    ['service-intentions', 'intention:web:read', 'intention:web:write'],
    ['ingress-gateway', 'service:web:read', 'mesh::write'],
    ['exported-services', 'mesh::read', 'mesh::write'],
    ['jwt-provider', 'service:any:write', 'mesh::write'],
    ['http-route', 'mesh::read', 'mesh::write'],
  ] as const)('%s: read with %s, write with %s', (kind, read, write) => {
    const acl = configEntryAcl(kind, 'web');
    expect(isAuthorised(authorizer(read), acl.read)).toBe(true);
    expect(isAuthorised(authorizer(write), acl.write)).toBe(true);
    expect(isAuthorised(authorizer('service:other:read'), acl.read)).toBe(false);
    expect(isAuthorised(authorizer('service:other:read', 'key:web:write'), acl.write)).toBe(false);
  });

  it('allow every caller to read proxy-defaults and mesh, but not to write them', () => {
    for (const kind of ['proxy-defaults', 'mesh'] as const) {
      expect(isAuthorised(authorizer(), configEntryAcl(kind, 'x').read)).toBe(true);
      expect(isAuthorised(authorizer(), configEntryAcl(kind, 'x').write)).toBe(false);
    }
  });

  it('exist for every kind, and are satisfied when ACLs are disabled', () => {
    for (const kind of CONFIG_ENTRY_KINDS) {
      const acl = configEntryAcl(kind, 'x');
      expect(acl.write.length).toBeGreaterThan(0);
      expect(isAuthorised(allowAll, [...acl.read, ...acl.write])).toBe(true);
    }
  });
});
