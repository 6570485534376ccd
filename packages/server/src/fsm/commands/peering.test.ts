import { decode } from '@lictor/protocol/internal';
import { beforeEach, describe, expect, it } from 'vitest';
import { importedServicesTable } from '../../state/tables/imported.ts';
import { peeringSecretsTable, trustBundlesTable } from '../../state/tables/peerings.ts';
import { createTestStore, type TestStore } from '../../testing/store.ts';
import { exportedInstance } from '../catalog/imported.ts';

const settings = { ID: 'p1', Name: 'east', Meta: {}, Acceptor: null };
const bind = { id: 'p1', establishment: 'token', stream: 'first', peer: { TrustDomain: 'east.consul', Datacenter: 'dc2', RootPEMs: [] } };
let store: TestStore;

beforeEach(() => {
  store = createTestStore();
  store.apply('peering.write', { settings, establishment: 'token' });
  store.apply('peering.bind', bind);
});

describe('a delayed command of a peering', () => {
  it('cannot use an establishment secret again', () => {
    expect(() => store.apply('peering.bind', { ...bind, stream: 'second' })).toThrow('invalid establishment secret');
    expect(store.reader().get(peeringSecretsTable, 'p1')?.Stream).toBe('first');
  });

  it('cannot take the name of another peering', () => {
    expect(() => store.apply('peering.write', { settings: { ...settings, ID: 'p2' }, establishment: '' })).toThrow('a different ID "p1"');
  });

  it('imports no instances of a service that is not offered', () => {
    const instances = [decode(exportedInstance, { Node: { Node: 'n' }, ID: 'web' })];
    expect(() => store.apply('peering.import', { id: 'p1', service: 'web', instances, maxSize: 10_000 })).toThrow('was not offered');
    expect(store.reader().count(importedServicesTable)).toBe(0);
  });

  it('does not bring back a deleted peering, or the trust in it', () => {
    store.apply('peering.state', { id: 'p1', state: 'DELETING' });
    expect(() => store.apply('peering.write', { settings, establishment: 'token' })).toThrow('marked for deletion');
    expect(() => store.apply('peering.bind', bind)).toThrow('the peering was deleted');
    expect(store.reader().count(trustBundlesTable)).toBe(0);
  });
});
