import { silentLogger } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { type AclObservation, LictorError, type ResolvedToken, Secret, type ServerRpc } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { createPermissionRecorder } from './permission-recorder.ts';

/** Starts a recorder whose leader answers with these errors first. `batches` has the size of each batch that was sent. */
function start(...errors: LictorError[]) {
  const clock = new FakeClock();
  const batches: number[] = [];
  const call = async (_method: string, { observations }: { observations: readonly AclObservation[] }): Promise<void> => {
    batches.push(observations.length);
    const error = errors.shift();
    if (error !== undefined) throw error;
  };
  const deps = { server: { call } as unknown as ServerRpc, clock, logger: silentLogger };
  const observe = createPermissionRecorder(new Secret('token'), { accessorId: 'id' } as ResolvedToken, deps, new AbortController().signal);
  const readKeys = (count: number): void => {
    for (let key = 0; key < count; key++) observe({ Resource: 'key', Access: 'read', Prefix: false, Segment: `k${key}`, Allowed: true });
  };
  return { clock, batches, readKeys };
}

describe('the permission recorder', () => {
  it('sends each permission once, in batches, while the clock stands still', async () => {
    const { batches, readKeys } = start();
    readKeys(450);
    readKeys(450);
    await expect.poll(() => batches).toEqual([200, 200, 50]);
  });

  it('repeats a batch every five seconds until there is a leader', async () => {
    const { clock, batches, readKeys } = start(...Array.from({ length: 20 }, () => new LictorError('no-leader', 'No cluster leader')));
    readKeys(3);
    await expect.poll(() => clock.pendingTimers).toBe(1);
    await clock.advance(4999);
    expect(batches).toEqual([3]);
    await clock.advance(3_600_000);
    expect([batches.length, clock.pendingTimers]).toEqual([21, 0]);
  });

  it('drops everything when the leader refuses the token', async () => {
    const { clock, batches, readKeys } = start(new LictorError('permission-denied', 'ACL not found'));
    readKeys(450);
    await clock.advance(3_600_000);
    expect(batches).toEqual([200]);
  });
});
