import { describe, expect, it } from 'vitest';
import type { KubeApi } from '../api/kube-api.ts';
import { FakeClock } from '@lictor/base/testing';
import { PEERING_DIALERS, REGISTRATIONS, type ResourceStatus } from './kinds.ts';
import { failure, nextStatus, StatusWriter } from './status.ts';

const SYNCED = { isSynced: true, wasWritten: false } as const;
const claim = (status: ResourceStatus = {}, generation = 1) => ({
  kind: PEERING_DIALERS,
  resource: { metadata: { name: 'a', generation }, status },
});

describe('the status of a resource', () => {
  const first = nextStatus(claim(), SYNCED, 'one');

  it('is written once', () => {
    expect(first).toEqual({
      conditions: [{ type: 'Synced', status: 'True', lastTransitionTime: 'one' }],
      lastSyncedTime: 'one',
      observedGeneration: 1,
    });
    expect(nextStatus(claim(first), SYNCED, 'two')).toBeUndefined();
    const failed = nextStatus(claim(first), failure('ConsulAgentError', 'no'), 'two');
    expect(failed).toMatchObject({ conditions: [{ status: 'False', lastTransitionTime: 'two' }], lastSyncedTime: 'one' });
    expect(nextStatus(claim(failed), failure('ConsulAgentError', 'no'), 'three')).toBeUndefined();
  });

  it('has the time of the last write or new generation, which is no transition', () => {
    expect(nextStatus(claim(first), { ...SYNCED, wasWritten: true }, 'two')).toEqual({ ...first, lastSyncedTime: 'two' });
    expect(nextStatus(claim(first, 2), SYNCED, 'two')).toEqual({ ...first, lastSyncedTime: 'two', observedGeneration: 2 });
  });

  it('changes nothing that a definition without observedGeneration keeps', () => {
    const { observedGeneration: _, ...kept } = first ?? {};
    expect(nextStatus(claim(kept), SYNCED, 'two')).toEqual(first);
  });

  it('also calls a Registration registered', () => {
    expect(nextStatus({ ...claim(), kind: REGISTRATIONS }, SYNCED, 'one')?.conditions?.map(({ type }) => type)).toEqual([
      'Synced',
      'Registered',
    ]);
  });

  it('says when the finalizer cannot be added', async () => {
    const written: object[] = [];
    const patch = async (_type: unknown, _name: unknown, body: object, subresource?: string): Promise<number> =>
      subresource === 'status' ? written.push(body) : Promise.reject(new Error('denied'));
    const writer = new StatusWriter({ kube: { patch } as unknown as KubeApi, clock: new FakeClock() });
    await expect(writer.addFinalizer(claim())).rejects.toThrow('denied');
    expect(written).toMatchObject([
      { status: { conditions: [{ reason: 'ConsulPatchError', message: 'cannot add the finalizer: denied' }] } },
    ]);
  });
});
