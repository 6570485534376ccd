import { type CallOptions, Secret } from '@lictor/protocol/internal';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { noLeader } from '../consensus/errors.ts';
import { aclCaller } from '../testing/acl.ts';
import { createGuardedServer, MANAGER } from '../testing/guarded-server.ts';

async function start() {
  const server = await createGuardedServer();
  onTestFinished(() => server.stop());
  const put = (Key: string, value = 'old') =>
    server.port.call(
      'KVS.Apply',
      { operation: 'set', entry: { Key, Value: Buffer.from(value), Flags: 0, Session: '', ModifyIndex: 0 } },
      { token: MANAGER },
    );
  await put('a');
  const validityOf = async (key: string, options: CallOptions = {}) =>
    (await server.port.call('KVS.Get', { key }, { token: MANAGER, wantsValidity: true, ...options })).validity;
  return { server, put, validityOf };
}

describe('the validity of a read', () => {
  it('holds until its key is written', async () => {
    const { put, validityOf } = await start();
    const validity = await validityOf('a');
    await put('b');
    expect(validity?.holds()).toBe(true);
    await put('a', 'new');
    expect(validity?.holds()).toBe(false);
  });

  it('is absent unless asked for, and for a missing key, whose index rises with any write', async () => {
    const { validityOf } = await start();
    expect(await validityOf('a', { wantsValidity: false })).toBeUndefined();
    expect(await validityOf('missing')).toBeUndefined();
  });

  it('never holds for a consistent read', async () => {
    const { validityOf } = await start();
    expect((await validityOf('a', { query: { consistency: 'consistent' } }))?.holds()).toBe(false);
  });

  it('is confirmed for a consistent read by a quorum, and shows a write that is applied meanwhile', async () => {
    const { server, put, validityOf } = await start();
    const validity = await validityOf('a', { query: { consistency: 'consistent' } });
    const barrier = vi.spyOn(server.consensus, 'barrier');
    expect(await validity?.confirm?.()).toBe(true);
    barrier.mockRejectedValueOnce(noLeader());
    expect(await validity?.confirm?.()).toBe(false);
    barrier.mockImplementationOnce(async () => void (await put('a', 'new')));
    expect(await validity?.confirm?.()).toBe(false);
    expect(await validity?.confirm?.()).toBe(false);
    expect(barrier).toHaveBeenCalledTimes(3);
  });

  it('ends for a stale read when the server finds that it is far behind', async () => {
    const { server, validityOf } = await start();
    const validity = await validityOf('a', { query: { consistency: 'stale' } });
    expect(validity?.holds()).toBe(true);
    vi.spyOn(server.consensus, 'isCatchingUp', 'get').mockReturnValue(true);
    expect(validity?.holds()).toBe(false);
  });

  it('ends when the token expires', async () => {
    const { server, validityOf } = await start();
    const { SecretID } = await aclCaller(server).createToken({ Policies: [{ Name: 'global-management' }], ExpirationTTL: '2m' });
    const validity = await validityOf('a', { token: new Secret(SecretID) });
    await server.clock.advance(119_000);
    expect(validity?.holds()).toBe(true);
    await server.clock.advance(1001);
    expect(validity?.holds()).toBe(false);
  });
});
