import type { ServerRpc } from '@lictor/protocol/internal';
import { until } from '@lictor/test-kit';
import { describe, expect, it, onTestFinished } from 'vitest';
import { abandonEarlierRestore } from '../../consensus/restore.ts';
import { RESTORE_CHUNK } from '../../fsm/commands/restore.ts';
import { verifyArchive } from '../../fsm/snapshot/archive.ts';
import { kvTable } from '../../state/tables/kv.ts';
import { restoreChunksTable } from '../../state/tables/system.ts';
import { createTestServer, type TestServer } from '../../testing/index.ts';

const NOTHING = new Uint8Array(0);
/** With these keys the state is too long to be kept in memory. Each value is a little shorter than a log entry may be. */
const LONG_KEYS = 20;
const VALUE_BYTES = 2 * 1024 * 1024 - 512;

async function start(keys: number): Promise<TestServer> {
  const server = await createTestServer();
  onTestFinished(() => server.stop());
  for (let key = 0; key < keys; key++) {
    const entry = { Key: `k${key}`, Value: Buffer.alloc(VALUE_BYTES, key), Flags: 0, Session: '', ModifyIndex: 0 };
    await server.port.call('KVS.Apply', { operation: 'set', entry });
  }
  return server;
}

async function download(port: ServerRpc): Promise<Buffer> {
  const { value: next } = await port.call('Snapshot.Download', {});
  const parts: Uint8Array[] = [];
  for (let part = await next(NOTHING); part.length > 0; part = await next(NOTHING)) parts.push(part);
  return Buffer.concat(parts);
}

async function beginUpload(port: ServerRpc, start: Uint8Array, signal = new AbortController().signal) {
  const { value: send } = await port.call('Snapshot.Upload', {}, { signal });
  await send(start);
  return send;
}

const chunksOf = ({ store }: TestServer): number => store.reader().count(restoreChunksTable);
let longArchive: Promise<Buffer> | undefined;
const saveLong = (): Promise<Buffer> => (longArchive ??= start(LONG_KEYS).then(({ port }) => download(port)));

describe('a long and repetitive state', () => {
  it('is saved, verified and restored, with values of the largest size', async () => {
    const [archive, server] = [await saveLong(), await start(0)];
    const { meta } = await verifyArchive([archive], server.clock);
    expect(meta.Size / archive.length).toBeGreaterThan(100);
    const send = await beginUpload(server.port, archive);
    expect(await send(NOTHING)).toBeGreaterThan(meta.Index);
    for (let key = 0; key < LONG_KEYS; key++) {
      expect(Buffer.alloc(VALUE_BYTES, key).equals(server.store.reader().get(kvTable, `k${key}`)?.Value ?? NOTHING)).toBe(true);
    }
  });

  it.each(['truncated', 'cancelled'])('changes nothing and leaves no chunks when its upload is %s', async (fault) => {
    const [archive, server, ended] = [await saveLong(), await start(1), new AbortController()];
    const send = await beginUpload(server.port, archive.subarray(0, -1000), ended.signal);
    await until(() => chunksOf(server) > 0);
    if (fault === 'cancelled') ended.abort();
    await expect(send(NOTHING)).rejects.toThrow(fault === 'cancelled' ? 'request cancelled' : 'unexpected EOF');
    await until(() => chunksOf(server) === 0);
    expect(server.store.reader().count(kvTable)).toBe(1);
  });
});

it('the chunks of an unfinished restore are in no backup, and the next leader removes them', async () => {
  const server = await start(0);
  await server.consensus.propose({
    type: RESTORE_CHUNK,
    version: 1,
    timeMs: 0,
    body: { id: 'a', number: 0, bytes: Buffer.alloc(100_000) },
  });
  expect((await verifyArchive([await download(server.port)], server.clock)).meta.Size).toBeLessThan(100_000);
  const propose = <Result>(type: string, body: unknown) => server.consensus.propose<Result>({ type, version: 1, timeMs: 0, body });
  await abandonEarlierRestore({ reader: () => server.store.reader(), propose });
  expect(chunksOf(server)).toBe(0);
});

it('a cancelled download fails instead of ending', async () => {
  const ended = new AbortController();
  const { value: next } = await (await start(0)).port.call('Snapshot.Download', {}, { signal: ended.signal });
  ended.abort();
  await expect(next(NOTHING)).rejects.toMatchObject({ code: 'cancelled' });
});
