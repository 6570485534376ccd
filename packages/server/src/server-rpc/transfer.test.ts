import type { RpcReply } from '@lictor/protocol/internal';
import { until } from '@lictor/test-kit';
import { describe, expect, it, onTestFinished } from 'vitest';
import { TRANSFER_PART } from './protocol.ts';
import { startPeers } from './testing/peers.ts';

/** Opens a transfer that counts bytes, through a server that forwards the call. */
async function openForwarded() {
  let [bytes, isOpen] = [0, true];
  const leader = await startPeers(async ({ options }) => {
    options.signal?.addEventListener('abort', () => (isOpen = false));
    return { index: 7, value: async (part: Uint8Array) => (bytes += part.length) };
  });
  const follower = await startPeers(({ method, request, options }) => leader.client.call(leader.address, method, request, options));
  onTestFinished(async () => void (await Promise.all([follower.stop(), leader.stop()])));
  const ended = new AbortController();
  const reply = await follower.client.call(follower.address, 'Snapshot.Upload', {}, { signal: ended.signal });
  return { ...(reply as RpcReply<'Snapshot.Upload'>), follower, ended, isOpen: () => isOpen };
}

describe('a transfer', () => {
  it('carries its parts on the way of its call, until the signal aborts', async () => {
    const { index, value, ended, isOpen } = await openForwarded();
    expect([index, await value(new Uint8Array(1 << 20)), await value(new Uint8Array(1)), isOpen()]).toEqual([
      7,
      1 << 20,
      (1 << 20) + 1,
      true,
    ]);
    ended.abort();
    await until(() => !isOpen());
    await expect(value(new Uint8Array(1))).rejects.toMatchObject({ code: 'cancelled' });
  });

  it('ends at all servers when a connection is lost', async () => {
    const { value, follower, isOpen } = await openForwarded();
    follower.client.close();
    await until(() => !isOpen());
    await expect(value(new Uint8Array(1))).rejects.toMatchObject({ code: 'unavailable' });
  });

  it.each([[[99, new Uint8Array(1)]], [[2, 'text']], [null]])('takes no part like %j', async (request) => {
    const { follower } = await openForwarded();
    await expect(follower.client.call(follower.address, TRANSFER_PART, request, {})).rejects.toMatchObject({ code: 'invalid-argument' });
  });
});
