import { parseConfigEntry } from '@lictor/mesh/internal';
import { describe, expect, it } from 'vitest';
import { authorOf, ownerMeta, planEntry } from './entry-plan.ts';
import { mayAdoptEntry, syncResultOf } from './entries.ts';
import type { Resource } from './kinds.ts';

const OWNER = { datacenter: 'dc1', clusterId: 'here' };
const OURS = ownerMeta(OWNER);
const OF_CONSUL_K8S = { 'external-source': 'kubernetes', 'consul.hashicorp.com/source-datacenter': 'dc1' };
const entry = { Kind: 'service-defaults', Name: 'web', Protocol: 'HTTP' };
const stored = (Protocol: string, Meta: object) => ({ ...parseConfigEntry({ ...entry, Protocol, Meta }), ModifyIndex: 7 });

describe('the plan for an entry', () => {
  it.each([
    [OURS, 'this-cluster'],
    [OF_CONSUL_K8S, 'consul-k8s'],
    [ownerMeta({ ...OWNER, clusterId: 'there' }), 'other-cluster'],
    [ownerMeta({ ...OWNER, datacenter: 'dc2' }), 'other-cluster'],
    [{ 'external-source': 'terraform' }, 'person'],
    [null, 'person'],
  ])('takes the meta %j for that of %s', (meta, author) => {
    expect(authorOf(meta, OWNER)).toBe(author);
  });

  it('writes what is absent or differs, on the version that it has seen', () => {
    expect(planEntry({ entry }, undefined, OWNER)).toEqual({ action: 'write', entry: { ...entry, Meta: OURS }, cas: 0 });
    expect(planEntry({ entry }, stored('tcp', OURS), OWNER)).toMatchObject({ action: 'write', cas: 7 });
    expect(planEntry({ entry }, stored('http', OURS), OWNER)).toEqual({ action: 'none' });
  });

  it("deletes only the owner's, and yields to others", () => {
    expect(planEntry({}, stored('tcp', OURS), OWNER)).toEqual({ action: 'delete', cas: 7 });
    expect(planEntry({}, stored('tcp', OF_CONSUL_K8S), OWNER)).toEqual({ action: 'none' });
    expect(planEntry({ entry }, stored('tcp', {}), OWNER)).toEqual({ action: 'yield', author: 'person', isEqual: false });
    expect(planEntry({ entry }, stored('http', { a: 'b' }), OWNER)).toEqual({ action: 'yield', author: 'person', isEqual: true });
  });
});

describe("a resource and another author's entry", () => {
  const plain: Resource = { metadata: { name: 'web' } };
  const migrating: Resource = { metadata: { name: 'web', annotations: { 'consul.hashicorp.com/migrate-entry': 'true' } } };
  const synced = (condition: object, status: object = { observedGeneration: 1 }): Resource => ({
    ...plain,
    status: { conditions: [{ type: 'Synced', status: 'True', ...condition }], ...status },
  });

  it('takes that of consul-k8s, and an equal one when it is told to migrate', () => {
    expect(mayAdoptEntry(plain, 'consul-k8s', false)).toBe(true);
    expect(mayAdoptEntry(plain, 'person', true)).toBe(false);
    expect(mayAdoptEntry(migrating, 'person', true)).toBe(true);
    expect(mayAdoptEntry(migrating, 'person', false)).toBe(false);
  });

  it('takes back only what it has held, and never from another cluster', () => {
    expect(mayAdoptEntry(synced({}), 'person', false)).toBe(true);
    expect(mayAdoptEntry(synced({}), 'other-cluster', false)).toBe(false);
    expect(mayAdoptEntry(synced({ reason: 'ExternallyManagedConfig' }), 'person', false)).toBe(false);
    expect(mayAdoptEntry(synced({}, {}), 'person', false)).toBe(false);
  });

  it("gives consul-k8s's reasons", () => {
    const foreign = { state: 'foreign', author: 'person', isEqual: false } as const;
    expect(syncResultOf(plain, foreign)).toMatchObject({ isSynced: false, reason: 'ExternallyManagedConfigError' });
    expect(syncResultOf(migrating, foreign)).toMatchObject({ isSynced: false, reason: 'MigrationFailedError' });
    expect(syncResultOf(plain, { ...foreign, isEqual: true })).toMatchObject({ isSynced: true, reason: 'ExternallyManagedConfig' });
    expect(syncResultOf(plain, { state: 'failed', message: 'no' })).toEqual({
      isSynced: false,
      reason: 'ConsulAgentError',
      message: 'no',
    });
  });
});
