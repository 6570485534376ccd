import { FakeClock } from '@lictor/base/testing';
import { isRetryLater, Secret } from '@lictor/protocol/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import { QUIET, startPeers } from './testing/peers.ts';
import { admitWrites } from './write-admission.ts';

const LARGE = 500_000;

/** A handler that holds the calls whose request is `held` until `commit` is called, and records all that it gets. */
function holding() {
  const { promise: committed, resolve: commit } = Promise.withResolvers<void>();
  const seen: unknown[] = [];
  const handler = async ({ request }: { readonly request: unknown }): Promise<string> => {
    const [name] = request as readonly unknown[];
    seen.push(name);
    if (name === 'held') await committed;
    return 'done';
  };
  return { handler, seen, commit };
}

describe('a storm of writes from other agents', () => {
  it('waits, while reads, renewals and the writes of another token on the same connection go on', async () => {
    const { handler, seen, commit } = holding();
    const peers = await startPeers(handler, { deps: { ...QUIET, clock: new FakeClock() } });
    onTestFinished(() => peers.stop());
    const call = (method: string, name: string, token: string) =>
      peers.client.call(peers.address, method, [name, Buffer.alloc(LARGE)], { token: new Secret(token) });
    const storm = Array.from({ length: 20 }, () => call('KVS.Apply', 'held', 'storm'));
    await expect.poll(() => seen).toHaveLength(8);
    await call('KVS.Apply', 'other', 'other');
    await call('Session.Renew', 'renewal', 'storm');
    await call('KVS.Get', 'read', 'storm');
    expect(seen).toEqual([...Array<string>(8).fill('held'), 'other', 'renewal', 'read']);
    commit();
    expect(await Promise.all(storm)).toEqual(storm.map(() => 'done'));
  });

  it('is bounded however many agents send it, and a small write of another agent does not wait', async () => {
    const { handler, seen } = holding();
    const admit = admitWrites(handler, { ...QUIET, clock: new FakeClock() });
    for (let agent = 0; agent < 40; agent++) void admit({ method: 'KVS.Apply', request: ['held'], options: {} }, `agent-${agent}`, LARGE);
    await admit({ method: 'Catalog.Register', request: ['quiet'], options: {} }, 'quiet', 1000);
    expect(seen).toEqual([...Array<string>(17).fill('held'), 'quiet']);
  });

  it('leaves out a write that was cancelled while it waited, and refuses one that has waited for 30 s', async () => {
    const { handler, seen } = holding();
    const clock = new FakeClock();
    const admit = admitWrites(handler, { ...QUIET, clock });
    const write = (name: string, options = {}) =>
      admit({ method: 'KVS.Apply', request: [name], options }, 'agent', 8 * LARGE).catch((error: unknown) => error as never);
    void write('held');
    const cancelled = write('cancelled', { signal: AbortSignal.abort() });
    const [last] = Array.from({ length: 40 }, () => write('held')).toReversed();
    await clock.advance(30_000);
    expect(await cancelled).toMatchObject({ code: 'cancelled' });
    expect(seen).not.toContain('cancelled');
    expect(isRetryLater((await last) as never)).toBe(true);
  });
});
