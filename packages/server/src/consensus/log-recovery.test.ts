import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RaftError } from '@lictor/raft/internal';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { advanceUntil, createFaultyStorage, noSpace, type StorageFaults } from '../testing/faulty-storage.ts';
import { createTestServer, type TestServer } from '../testing/index.ts';
import { diskFaultOf } from './errors.ts';

const STALE = { query: { consistency: 'stale' } } as const;

let dataDir: string;
let server: TestServer;
let faults: StorageFaults;
let fatal: string | undefined;

beforeEach(async () => {
  dataDir = await mkdtemp(join(tmpdir(), 'lictor-recovery-'));
  faults = {};
  fatal = undefined;
  await start();
  await put('before');
});
afterEach(async () => {
  await server.stop();
  await rm(dataDir, { recursive: true });
});

async function start(): Promise<void> {
  const deps = { storage: createFaultyStorage(dataDir, faults), onFailure: (error: Error) => void (fatal = error.message) };
  server = await createTestServer({ dataDir, connectEnabled: false }, deps);
}

function put(Key: string): Promise<unknown> {
  return server.direct.call('KVS.Apply', {
    operation: 'set',
    entry: { Key, Value: Buffer.from(Key), Flags: 0, Session: '', ModifyIndex: 0 },
  });
}

async function keys(): Promise<unknown> {
  return (await server.direct.call('KVS.ListKeys', { prefix: '', separator: '' }, STALE)).value;
}

async function fail(error: Error, isWritten = false): Promise<void> {
  faults.write = { error, isWritten };
  faults.file = error;
  await expect(put('failed')).rejects.toMatchObject({ code: 'outcome-unknown' });
}

function repair(): void {
  delete faults.write;
  delete faults.file;
}

describe('the only server, when its log fails,', () => {
  it.each([false, true])(
    'says why, and leads again with a state that never went back (the failed write is on disk: %s)',
    async (isWritten) => {
      await fail(noSpace(), isWritten);
      await expect(server.port.call('Status.Leader', {})).rejects.toThrow('cannot write its Raft log: its disk is full (ENOSPC)');
      expect(server.vitals().logFault).toBe('ENOSPC');
      expect(await keys()).toEqual(['before']);
      const indexes = [server.store.appliedIndex];
      server.store.onCommit(() => indexes.push(server.store.appliedIndex));
      repair();
      await advanceUntil(server, () => server.consensus.isLeader);
      await put('after');
      expect(await keys()).toEqual(isWritten ? ['after', 'before', 'failed'] : ['after', 'before']);
      expect(indexes).toEqual(indexes.toSorted((left, right) => left - right));
      expect([server.consensus.logFault, fatal]).toEqual([undefined, undefined]);
    },
  );

  it('starts on a full disk, answers nothing from its incomplete state, and leads when there is room', async () => {
    await server.stop();
    faults.write = { error: noSpace(), isWritten: false };
    await start();
    await expect(keys()).rejects.toThrow('its disk is full');
    repair();
    await advanceUntil(server, () => server.consensus.isLeader);
    expect(await keys()).toEqual(['before']);
  });

  it('waits for room without a limit, and gives up on a broken disk after five minutes', async () => {
    await fail(noSpace());
    const after = (ms: number, fromMs = server.clock.monotonic()) => {
      return async () => {
        await server.clock.advance(8000);
        return fatal !== undefined || server.clock.monotonic() - fromMs > ms;
      };
    };
    await expect.poll(after(400_000), { interval: 1 }).toBe(true);
    expect(fatal).toBeUndefined();
    faults.file = new Error('IO error: 000003.log: Input/output error');
    await expect.poll(after(400_000), { interval: 1 }).toBe(true);
    expect(fatal).toMatch(/^the Raft log could not be written for 5m0s: .*Input\/output error/);
  });

  it('gives up at once after an error that it does not know', async () => {
    await fail(new Error('IO error: 000003.log: Permission denied'));
    await expect.poll(() => fatal).toMatch(/^Raft has stopped: .*Permission denied/);
  });

  it.each([
    ['raft', 'cluster.json was removed'],
    ['raft/log', 'lost writes that the disk had acknowledged'],
  ])('gives up when somebody has made room by deleting %s', async (folder, reason) => {
    await fail(noSpace());
    await server.clock.advance(0);
    await rm(join(dataDir, folder), { recursive: true, maxRetries: 5 });
    repair();
    await advanceUntil(server, () => fatal !== undefined);
    expect(fatal).toContain(reason);
  });
});

describe('diskFaultOf', () => {
  it.each([
    ['IO error: /d/000003.log: No space left on device', 'ENOSPC'],
    ['IO error: /d/000003.log: Disk quota exceeded', 'EDQUOT'],
    ['Unknown system error -122: Unknown system error -122, write', 'EDQUOT'],
    ['IO error: /d/000003.log: File too large', 'EFBIG'],
    ['EIO: i/o error, fsync', 'EIO'],
    ['IO error: /d/000004.log: Read-only file system', 'EROFS'],
    ['IO error: /d/000004.log: Too many open files', 'EMFILE'],
    ['IO error: /d/000004.log: Too many open files in system', 'ENFILE'],
    ['IO error: lock /d/LOCK: Resource temporarily unavailable', undefined],
  ])('reads "%s" as %s', (message, code) => {
    expect(diskFaultOf(new RaftError('storage', 'the raft log failed', { cause: new Error(message) }))).toBe(code);
    expect(diskFaultOf(new RaftError('corrupt', message))).toBeUndefined();
  });
});
