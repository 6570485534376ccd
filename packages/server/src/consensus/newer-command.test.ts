import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { kvTable } from '../state/tables/kv.ts';
import { createTestServer, type TestServer } from '../testing/index.ts';

let dataDir: string;
let server: TestServer | undefined;

beforeEach(async () => {
  dataDir = await mkdtemp(join(tmpdir(), 'lictor-newer-'));
});
afterEach(async () => {
  await server?.stop();
  await rm(dataDir, { recursive: true });
});

function put(key: string): Promise<unknown> | undefined {
  const entry = { Key: key, Value: Buffer.from(key), Flags: 0, Session: '', ModifyIndex: 0 };
  return server?.port.call('KVS.Apply', { operation: 'set', entry });
}

function storedKeys(): readonly string[] {
  return Array.from(server?.store.plainReader().scan(kvTable) ?? [], ({ Key }) => Key);
}

function failures(): readonly string[] {
  const failed = (server?.logger.lines ?? []).filter(({ message }) => message.startsWith('the log has failed'));
  return failed.map(({ fields }) => String(fields['error']));
}

describe('a server whose log has a command of a newer version', () => {
  it('applies the entries before it, takes no part, and says which version to start, after each restart', async () => {
    server = await createTestServer({ dataDir, connectEnabled: false });
    await put('before');
    const command = { type: 'future.apply', version: 1, timeMs: 0, body: {} };
    await expect(server.consensus.propose(command)).rejects.toMatchObject({ code: 'outcome-unknown' });
    for (let start = 0; start < 2; start++) {
      expect(failures()).toEqual([
        expect.stringContaining(
          'the command "future.apply" in version 1, which this version of Lictor does not know: start the version that',
        ),
      ]);
      expect([server.consensus.isLeader, server.consensus.leaderId]).toEqual([false, '']);
      expect(storedKeys()).toEqual(['before']);
      const read = server.direct.call('KVS.Get', { key: 'before' }, { query: { consistency: 'stale' } });
      await expect(read).rejects.toMatchObject({ code: 'unavailable' });
      await server.stop();
      server = await createTestServer({ dataDir, connectEnabled: false });
    }
  });
});
