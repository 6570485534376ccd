import { describe, expect, it } from 'vitest';
import { type PodSketch, podWith, runningAt, serviceWith } from '../testing/pods.ts';
import { NameTable } from '../identity/name-table.ts';
import { settingsWith } from '../testing/settings.ts';
import { fingerprintOf } from './instances.ts';
import { changesOf, type NodeEntry, type MeshPod } from './node-changes.ts';
import { planPod } from './pod-plan.ts';

const SURROUNDINGS = {
  names: new NameTable(settingsWith()),
  services: [],
  node: undefined,
  holderOf: () => undefined,
  clusterId: 'c',
  settings: settingsWith(),
};

function meshPod(uid: string, sketch: PodSketch = {}): MeshPod {
  const pod = podWith('p', { account: 'web', ...sketch, metadata: { uid } });
  return { pod, wanted: planPod(pod, SURROUNDINGS).instances.map((instance) => ({ instance, fingerprint: fingerprintOf(instance) })) };
}

/** Applies the changes to `entries`, and returns the operations of each transaction, without those of sidecars. */
function settle(entries: Map<string, NodeEntry>, ...meshPods: MeshPod[]): string[][] {
  return changesOf('n', meshPods, entries).map(({ operations, written, removed }) => {
    for (const { id } of removed) entries.delete(id);
    for (const entry of written) entries.set(entry.id, entry);
    const lines = operations.map((operation) => {
      if ('Service' in operation) return `${operation.Service.Verb} ${operation.Service.Service.ID}`;
      return 'Check' in operation ? `${operation.Check.Check.Status ?? 'delete'} ${operation.Check.Check.CheckID}` : '';
    });
    return lines.filter((line) => !line.includes('sidecar'));
  });
}

function catalogOf(...meshPods: MeshPod[]): Map<string, NodeEntry> {
  const entries = new Map<string, NodeEntry>();
  settle(entries, ...meshPods);
  return entries;
}

describe('the changes of a node', () => {
  const unready = { status: runningAt('10.1.0.1', false) };

  it('write a service, its sidecar and their checks in one transaction, and then nothing', () => {
    expect(changesOf('n', [meshPod('a')], new Map()).map(({ operations }) => operations.length)).toEqual([4]);
    expect(settle(catalogOf(meshPod('a')), meshPod('a'))).toEqual([]);
  });

  it('write only the checks when the readiness changes', () => {
    expect(settle(catalogOf(meshPod('a')), meshPod('a', unready))).toEqual([['critical shop/p-web']]);
  });

  it("replace a pod's services in one transaction", () => {
    expect(settle(catalogOf(meshPod('a')), meshPod('a', { account: 'db' }))).toEqual([['set p-db', 'passing shop/p-db', 'delete p-web']]);
  });

  it('keep the instances of a pod whose names are not granted yet, with its health', () => {
    const waiting = { ...meshPod('a', unready), wanted: undefined };
    expect([settle(catalogOf(meshPod('a')), waiting), settle(new Map(), waiting)]).toEqual([[['critical shop/p-web']], []]);
  });

  it('hand the IDs of a dead pod to the next of its name', () => {
    expect(settle(catalogOf(meshPod('a')), meshPod('b', unready))).toEqual([['set p-web', 'critical shop/p-web']]);
    expect(settle(catalogOf(meshPod('a')), meshPod('b', { namespace: 'bank' }))).toEqual([
      ['set p-web', 'delete shop/p-web', 'passing bank/p-web'],
    ]);
  });

  it('give the later of two pods with one ID another, for good', () => {
    const [first, later] = [meshPod('a'), meshPod('b', { namespace: 'bank' })];
    const entries = catalogOf(first);
    expect(settle(entries, later, first)).toEqual([['set p-web-b', 'passing bank/p-web-b']]);
    expect(settle(entries, later)).toEqual([['delete p-web']]);
    expect(settle(entries, later)).toEqual([]);
  });

  it('keep the check of a name that a pod has only as a caller critical', () => {
    const pod = podWith('p', { account: 'web', annotations: { 'compatibility-version': '0.3' }, metadata: { uid: 'a' } });
    const { instances } = planPod(pod, { ...SURROUNDINGS, namesake: serviceWith('web') });
    const entries = new Map<string, NodeEntry>();
    const wanted = instances.map((instance) => ({ instance, fingerprint: fingerprintOf(instance) }));
    expect(settle(entries, { pod, wanted })).toEqual([['set p-web', 'critical shop/p-web']]);
    expect(settle(entries, { pod, wanted: undefined })).toEqual([]);
  });

  it("neither overwrite nor remove another's instance", () => {
    const entries = new Map([
      ['p-web', { id: 'p-web', name: 'web', podUid: undefined, fingerprint: '', isCallerOnly: false, check: undefined }],
    ]);
    expect(settle(entries, meshPod('a'))).toEqual([['set p-web-a', 'passing shop/p-web-a']]);
    expect(settle(entries)).toEqual([['delete p-web-a']]);
  });
});

describe('the fingerprint of an instance', () => {
  it('ignores what the servers add, but not an empty value that a user has written', () => {
    const stored = {
      ID: 'a',
      Kind: '',
      Tags: null,
      TaggedAddresses: { 'consul-virtual': { Port: 1 } },
      Proxy: { Expose: {}, Config: null },
    };
    expect(fingerprintOf(stored)).toBe(fingerprintOf({ ID: 'a', Tags: [], Proxy: { Config: {} } }));
    expect(fingerprintOf(stored)).not.toBe(fingerprintOf({ ID: 'a', Proxy: { Config: { x: false } } }));
    expect(fingerprintOf(stored)).not.toBe(fingerprintOf({ ID: 'a', Meta: { x: '' } }));
  });
});
