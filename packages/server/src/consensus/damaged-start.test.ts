import { glob, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { silentLogger } from '@lictor/base';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { advanceUntil, createFaultyStorage, noSpace } from '../testing/faulty-storage.ts';
import { createTestServer, type TestServer } from '../testing/server.ts';
import { inspectDataDir } from './recovery/inspect.ts';
import type { RaftStorage } from './storage.ts';

const SELF = { id: '00000000-0000-0000-0000-000000000001', address: '127.0.0.1:8300' };
let dataDir: string;

beforeEach(async () => {
  dataDir = await mkdtemp(join(tmpdir(), 'lictor-start-'));
  const server = await start();
  await server.port.call('KVS.Apply', {
    operation: 'set',
    entry: { Key: 'a', Value: Buffer.from('x'), Flags: 0, Session: '', ModifyIndex: 0 },
  });
  await server.stop();
});
afterEach(() => rm(dataDir, { recursive: true }));

function start(storage?: RaftStorage): Promise<TestServer> {
  return createTestServer({ dataDir, connectEnabled: false }, { ...(storage && { storage }) });
}

async function expectDataAndStop(server: TestServer): Promise<void> {
  const { value } = await server.direct.call('KVS.Get', { key: 'a' }, { query: { consistency: 'stale' } });
  await server.stop();
  expect(value?.Key).toBe('a');
}

describe('a start with peers.json', () => {
  const file = (): string => join(dataDir, 'raft/peers.json');

  it.each([
    [JSON.stringify([{ id: SELF.id }]), 'each server needs "id" and "address"'],
    [JSON.stringify([SELF, SELF]), 'is listed twice'],
    [JSON.stringify([{ ...SELF, non_voter: true }]), 'at least one voter'],
    [JSON.stringify(SELF), 'not a list of servers'],
    ['[\n{"id": {}}]', /peers\.json:2/],
    ['[\n\n{id', /peers\.json:3/],
  ])('refuses %j, and leaves the log closed and whole', async (text, reason) => {
    await writeFile(file(), text);
    await expect(start()).rejects.toThrow(reason);
    await rm(file());
    await expectDataAndStop(await start());
  });

  it('refuses a server without a log', async () => {
    await writeFile(file(), JSON.stringify([SELF]));
    await rm(join(dataDir, 'raft/log'), { recursive: true });
    await expect(inspectDataDir(dataDir, silentLogger)).rejects.toThrow('holds no log');
    await expect(start()).rejects.toThrow('no log to recover from');
    // The start has created an empty log.
    await expect(inspectDataDir(dataDir, silentLogger)).rejects.toThrow('holds no log');
  });

  it('warns that the logs of several voters must be equally long', async () => {
    await writeFile(file(), JSON.stringify([SELF, { id: 'other', address: '127.0.0.1:8301' }]));
    const server = await start();
    await expectDataAndStop(server);
    expect(JSON.stringify(server.logger.lines)).toContain('logs of the same length');
  });
});

describe('a damaged data directory', () => {
  it('is not taken for an unfinished bootstrap when cluster.json is missing', async () => {
    await rm(join(dataDir, 'raft/cluster.json'));
    await expect(start()).rejects.toThrow('(raft/cluster.json) is missing');
    // A log that the first attempt had cleared would let this one succeed.
    await expect(start()).rejects.toThrow('(raft/cluster.json) is missing');
  });

  it('is named by an inspection when its log cannot be read', async () => {
    for await (const manifest of glob(join(dataDir, 'raft/log/MANIFEST-*'))) await rm(manifest);
    await expect(inspectDataDir(dataDir, silentLogger)).rejects.toThrow(`the log in ${dataDir} cannot be read`);
  });

  it('lets a member start on a full disk, and is opened when there is room', async () => {
    const storage = createFaultyStorage(dataDir, {});
    vi.spyOn(storage.log, 'load').mockRejectedValueOnce(noSpace());
    const server = await start(storage);
    expect(server.vitals().logFault).toBe('ENOSPC');
    await advanceUntil(server, () => server.consensus.isLeader && server.consensus.logFault === undefined);
    await expectDataAndStop(server);
  });
});
