import { describe, expect, it } from 'vitest';
import type { Inventory } from './inventory.ts';
import { assessInventory } from './assess-inventory.ts';

const settings = {
  version: '1.21.0',
  datacenter: 'dc1',
  primaryDatacenter: 'dc1',
  aclPolicy: 'deny',
  intentionPolicy: 'deny',
  trustDomain: '',
};
const acl = { policies: [], roleCount: 0, tokenCount: 1, legacyTokens: [], authMethods: [] };
const PLAIN: Inventory = {
  settings,
  datacenters: ['dc1'],
  nodes: [],
  keys: [],
  entries: [],
  queryCount: 0,
  peers: [],
  caProvider: undefined,
  acl,
};
const Services = ['web', 'Web'].map((ID) => ({ ID, Service: ID }));
const external = { ID: '', Node: 'a', Address: '', TaggedAddresses: null, Meta: null, Services, Checks: [] };

describe('assessInventory', () => {
  it('finds that all of a plain cluster carries over', () => {
    expect(assessInventory(PLAIN).filter(({ Verdict }) => Verdict !== 'carries')).toEqual([]);
  });

  it.each<[string, string, Partial<Inventory>]>([
    ['blocks', '1.7.14 is not one', { settings: { ...settings, version: '1.7.14' } }],
    ['blocks', 'is Enterprise', { settings: { ...settings, version: '1.15.2+ent' } }],
    ['blocks', 'a secondary of dc0', { settings: { ...settings, primaryDatacenter: 'dc0' } }],
    ['blocks', 'web and Web are one service', { nodes: [external] }],
    ['blocks', 'refuses service-defaults/web', { entries: [{ Kind: 'service-defaults', Name: 'web', Unheard: 1 }] }],
    ['blocks', 'refuses the policy p', { acl: { ...acl, policies: [{ Name: 'p', Rules: 'key {{' }] } }],
    ['differs', 'their changes: t1', { acl: { ...acl, legacyTokens: ['t1'] } }],
    ['differs', 'do not reach dc2', { datacenters: ['dc1', 'dc2'] }],
    ['differs', 'a, b, c, d, e and 1 more', { peers: ['a', 'b', 'c', 'd', 'e', 'f'] }],
    ['differs', '2 prepared queries', { queryCount: 2 }],
    ['differs', 'the CA is vault', { caProvider: 'vault' }],
    ['differs', 'auth methods are ci', { acl: { ...acl, authMethods: ['ci'] } }],
  ])('%s: %s', (Verdict, text, change) => {
    const finding = assessInventory({ ...PLAIN, ...change }).find(({ Fact }) => Fact.includes(text));
    expect(finding).toMatchObject({ Verdict, Remedy: expect.any(String) as unknown });
  });
});
