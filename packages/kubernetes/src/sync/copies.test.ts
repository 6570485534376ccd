import { runToEnd } from '@lictor/base';
import { describe, expect, it } from 'vitest';
import { batchesOf, type CopyChange, copyChangesOf, type StoredCopy } from './copies.ts';
import type { ServiceTarget } from './targets.ts';

/** This is the ID that consul-k8s gives the service web at 10.1.0.1. */
const ID = 'web-b5f12cb3f615';
const ENDPOINT = { addresses: [], targetRef: { kind: 'Pod', name: 'web-1' }, nodeName: 'worker', zone: 'a' };
const pod = (address = '10.1.0.1', isReady = true): ServiceTarget => ({ key: address, address, port: 8080, endpoint: ENDPOINT, isReady });

function changes(targets: readonly ServiceTarget[], stored: readonly StoredCopy[] = [], clusterId = 'east', meta = {}): CopyChange[] {
  const options = { name: 'web', port: undefined, tags: ['k8s'], meta, weight: 20 };
  return runToEnd(copyChangesOf([{ namespace: 'shop', options, targets }], stored, { node: 'k8s-sync', clusterId }));
}

/** Returns what the catalog has after these changes of new instances. */
function storedAfter(written: readonly CopyChange[]): StoredCopy[] {
  return written.map((change) => ({
    Service: { ...change.flatMap((each) => ('Service' in each ? [each.Service.Service] : []))[0], ModifyIndex: 7 },
    Checks: change.flatMap((each) => ('Check' in each ? [each.Check.Check] : [])),
  })) as unknown as StoredCopy[];
}

function verbsOf(written: readonly CopyChange[]): string[] {
  return written.flat().flatMap((each) => {
    if ('Service' in each)
      return `${each.Service.Verb} ${each.Service.Service.ID === ID ? 'usual' : 'other'} ${each.Service.Service.ModifyIndex}`;
    return 'Check' in each ? `check ${each.Check.Check.Status ?? each.Check.Verb}` : [];
  });
}

describe('the copies in the catalog', () => {
  const stored = storedAfter(changes([pod()]));

  it('have the ID, meta and check of consul-k8s, and the mark of their cluster', () => {
    const Meta = {
      'external-source': 'kubernetes',
      'external-k8s-ns': 'shop',
      'external-k8s-ref-kind': 'Pod',
      'external-k8s-ref-name': 'web-1',
      'external-k8s-node-name': 'worker',
      'external-k8s-topology-zone': 'a',
      'k8s-cluster-id': 'east',
    };
    const check = { CheckID: `shop/${ID}`, Name: 'Kubernetes Readiness Check', Type: 'kubernetes-readiness', Status: 'passing' };
    expect(storedAfter(changes([pod(), pod()], [], 'east', { 'k8s-cluster-id': 'west' }))).toMatchObject([
      { Service: { ID, Service: 'web', Tags: ['k8s'], Address: '10.1.0.1', Port: 8080, Meta, Weights: { Passing: 1 } }, Checks: [check] },
    ]);
  });

  it('have a weight and no check at a load balancer', () => {
    expect(storedAfter(changes([{ key: 'lb.test', address: 'lb.test', port: 80 }]))).toMatchObject([
      { Service: { Weights: { Passing: 20 } }, Checks: [] },
    ]);
  });

  it('change only as far as needed, and removals come last', () => {
    expect(changes([pod()], stored)).toEqual([]);
    expect(verbsOf(changes([pod('10.1.0.1', false)], stored))).toEqual(['check critical']);
    expect(verbsOf(changes([{ key: '10.1.0.1', address: '10.0.0.1', port: 30_080 }], stored))).toEqual(['cas usual 7', 'check delete']);
    expect(verbsOf(changes([pod('10.1.0.2')], stored))).toEqual(['cas other 0', 'check passing', 'delete-cas usual 7']);
  });

  it('of a second cluster take another ID, and keep it when the usual one is free again', () => {
    expect(changes([], stored, 'west')).toEqual([]);
    const second = changes([pod()], stored, 'west');
    expect(verbsOf(second)).toEqual(['cas other 0', 'check passing']);
    expect(changes([pod()], storedAfter(second), 'west')).toEqual([]);
  });

  it("adopt the same instance of consul-k8s, and remove neither its others nor a person's", () => {
    const withMeta = (Meta: Record<string, string>) => stored.map((each) => ({ ...each, Service: { ...each.Service, Meta } }));
    const [inherited, manual] = [withMeta({ 'external-k8s-ns': 'shop' }), withMeta({})];
    expect(verbsOf(changes([pod()], inherited))).toEqual(['cas usual 7']);
    expect(verbsOf(changes([pod()], manual))).toEqual(['cas other 0', 'check passing']);
    expect([changes([], inherited), changes([], manual)]).toEqual([[], []]);
  });

  it('are written in transactions of a limited length and size', () => {
    const pods = Array.from({ length: 100 }, (_, at) => pod(`10.1.0.${at}`));
    const lengthsOf = (written: readonly CopyChange[]): number[] => [...batchesOf(written)].map(({ length }) => length);
    expect(lengthsOf(changes(pods))).toEqual([128, 72]);
    expect(lengthsOf(changes(pods.slice(0, 3), [], 'east', { large: 'x'.repeat(100_000) }))).toEqual([4, 2]);
  });
});
