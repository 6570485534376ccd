import { describe, expect, it } from 'vitest';
import type { SubscriptionChange } from './protocol.ts';
import { RemoteSubscriptions } from './remote-subscriptions.ts';

const META = { index: 1, knownLeader: true, lastContactMs: 0, consistency: 'default', resultsFilteredByAcls: false } as const;

function open(signal?: AbortSignal) {
  const changes = Promise.withResolvers<readonly SubscriptionChange[]>();
  const cancelledIds: number[] = [];
  const subscriptions = new RemoteSubscriptions({ next: () => changes.promise, cancel: (id) => cancelledIds.push(id) });
  return { reply: subscriptions.open(1, signal), changes, cancelledIds };
}

describe('a subscription that has no answer yet', () => {
  it('is cancelled at the server when its caller gives up', async () => {
    const caller = new AbortController();
    const { reply, cancelledIds } = open(caller.signal);
    caller.abort();
    await expect(reply).rejects.toMatchObject({ code: 'cancelled' });
    expect(cancelledIds).toEqual([1]);
  });

  it('fails so that it can be repeated when a change refers to an unknown answer', async () => {
    const { reply, changes, cancelledIds } = open();
    changes.resolve([[1, META, 7, null]]);
    await expect(reply).rejects.toMatchObject({ code: 'unavailable' });
    expect(cancelledIds).toEqual([1]);
  });
});
