import { Readable } from 'node:stream';
import { crc32 } from 'node:zlib';
import { silentLogger, silentMetrics } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import type { Entry } from '@lictor/raft/internal';
import { describe, expect, it } from 'vitest';
import { decodeCommand, encodeCommand } from '../fsm/codec.ts';
import { COMMAND_HANDLERS } from '../fsm/commands/index.ts';
import { KV_APPLY } from '../fsm/commands/kv.ts';
import { RESTORE_BEGIN, RESTORE_CHUNK, RESTORE_COMMIT } from '../fsm/commands/restore.ts';
import { FEATURE_LEVEL_RAISE } from '../fsm/commands/system.ts';
import { FEATURE_LEVEL, featureLevelOf, featureLevelRow } from '../fsm/features.ts';
import { Fsm } from '../fsm/fsm.ts';
import { encodeSnapshot } from '../fsm/snapshot/encode.ts';
import { MAX_ENTRY_BYTES } from '../msgpack/measure.ts';
import { StateStore } from '../state/store.ts';
import { kvTable } from '../state/tables/kv.ts';
import { restoreChunksTable, systemMetadataTable } from '../state/tables/system.ts';
import { createTestStore, decodeSnapshotNow } from '../testing/store.ts';
import { type AppliedCommand, RaftStateMachine } from './state-machine.ts';

class Server {
  readonly store = new StateStore();
  readonly machine: RaftStateMachine;

  constructor() {
    const clock = new FakeClock();
    const fsm = new Fsm(this.store, COMMAND_HANDLERS, { clock, logger: silentLogger, metrics: silentMetrics });
    this.machine = new RaftStateMachine(fsm, clock);
  }

  async apply(entries: readonly Entry[]): Promise<readonly AppliedCommand[]> {
    return this.machine.apply(entries);
  }

  keys(): readonly string[] {
    return [...this.store.reader().scan(kvTable)].map(({ Key }) => Key);
  }

  state(): Buffer {
    return Buffer.concat([...encodeSnapshot(this.store.snapshot())]);
  }

  async snapshot(): Promise<Buffer> {
    const parts: Uint8Array[] = [];
    for await (const part of this.machine.snapshot()) parts.push(part);
    return Buffer.concat(parts);
  }

  async restore(bytes: Buffer): Promise<void> {
    await this.machine.restore(
      (async function* () {
        yield bytes.subarray(0, 5);
        yield bytes.subarray(5);
      })(),
    );
  }
}

function entry(index: number, type: string, body: unknown): Entry {
  return { index, term: 1, kind: 'command', data: encodeCommand({ type, version: 1, timeMs: 0, body }) };
}

function put(index: number, key: string): Entry {
  return entry(index, KV_APPLY, { operation: 'set', entry: { Key: key, Value: Buffer.from(key), Flags: 0, Session: '', ModifyIndex: 0 } });
}

/** A snapshot whose last index is far ahead of the log's. */
async function otherState(): Promise<Buffer> {
  const other = new Server();
  await other.apply([put(1000, 'restored')]);
  return other.state();
}

function restoring(first: number, state: Buffer, id = 'r'): Entry[] {
  const middle = Math.ceil(state.length / 2);
  return [
    entry(first, RESTORE_BEGIN, { id }),
    entry(first + 1, RESTORE_CHUNK, { id, number: 0, bytes: state.subarray(0, middle) }),
    entry(first + 2, RESTORE_CHUNK, { id, number: 1, bytes: state.subarray(middle) }),
    entry(first + 3, RESTORE_COMMIT, { id, chunks: 2, checksum: crc32(state) }),
  ];
}

describe('the feature level', () => {
  const levelOf = ({ store }: Server): number => featureLevelOf(store.reader());
  const raise = (index: number, level: number): Entry => entry(index, FEATURE_LEVEL_RAISE, { level });

  it('rises and never falls', async () => {
    const server = new Server();
    await server.apply([raise(1, FEATURE_LEVEL), raise(2, 0)]);
    expect(levelOf(server)).toBe(FEATURE_LEVEL);
  });

  it('is that of the cluster and not of a restored backup', async () => {
    const [old, current] = [new Server(), new Server()];
    await old.apply([put(1, 'a')]);
    await current.apply([put(1, 'b'), raise(2, 1)]);
    const [oldState, currentState] = [old.state(), current.state()];
    await old.apply(restoring(3, currentState));
    await current.apply(restoring(3, oldState));
    expect([old.keys(), levelOf(old)]).toEqual([['b'], 0]);
    expect([current.keys(), levelOf(current)]).toEqual([['a'], 1]);
  });

  it('reports why a restored backup cannot be read, which from level 1 on the leader has checked', async () => {
    const [old, current] = [new Server(), new Server()];
    await old.apply([put(1, 'a'), put(2, 'b')]);
    await current.apply([put(1, 'a'), raise(2, 1)]);
    const unreadable = Buffer.from('of a newer version');
    expect((await old.apply(restoring(3, unreadable))).at(-1)).toMatchObject({ outcome: { ok: false, error: { code: 'rejected' } } });
    expect(old.keys()).toEqual(['a', 'b']);
    await expect(current.apply(restoring(3, unreadable))).rejects.toThrow(/^the log has a restored backup .*, which this version/);
  });

  it('ends the server when it is higher than this version knows, in the log and in a snapshot', async () => {
    const next = FEATURE_LEVEL + 1;
    const message = `the log has feature level ${next}, which this version of Lictor does not know`;
    await expect(new Server().apply([raise(1, next)])).rejects.toThrow(message);
    const newer = new Server();
    newer.store.apply(1, 0, (txn) => txn.put(systemMetadataTable, featureLevelRow(next)) !== undefined);
    await expect(new Server().restore(await newer.snapshot())).rejects.toThrow(message);
  });
});

describe('a state that is restored through the log', () => {
  it('replaces the whole state on every server, at an index above all earlier ones', async () => {
    const servers = [new Server(), new Server()];
    const log = [put(1, 'gone'), ...restoring(2, await otherState()), put(6, 'later')];
    const [first, second] = servers as [Server, Server];
    const outcomes = await first.apply(log);
    for (const one of log) await second.apply([one]);
    expect(first.keys()).toEqual(['later', 'restored']);
    expect(outcomes.slice(-2)).toMatchObject([{ index: 1001, outcome: { ok: true } }, { index: 1002 }]);
    expect(first.store.reader().get(kvTable, 'later')?.ModifyIndex).toBe(1002);
    expect(second.state()).toEqual(first.state());
    expect(await second.snapshot()).toEqual(await first.snapshot());
  });

  it('is not decoded again by the server that has checked it, which reaches the same state as the others', async () => {
    const state = await otherState();
    const [leader, follower] = [new Server(), new Server()];
    const decoded = decodeSnapshotNow(state);
    leader.machine.expectRestore('r', decoded);
    for (const server of [leader, follower]) await server.apply([put(1, 'gone'), ...restoring(2, state)]);
    expect(leader.store.table(kvTable)).toBe(decoded.tables.get(kvTable.name));
    expect(await leader.snapshot()).toEqual(await follower.snapshot());
  });

  it('changes nothing on the server that has checked it when a part is missing', async () => {
    const state = await otherState();
    const leader = new Server();
    leader.machine.expectRestore('r', decodeSnapshotNow(state));
    await leader.apply([put(1, 'kept'), ...restoring(2, state).toSpliced(1, 1)]);
    expect(leader.keys()).toEqual(['kept']);
  });

  it('gets a higher index than the state that it replaces, even if its own is lower', async () => {
    const server = new Server();
    const state = await otherState();
    const outcomes = await server.apply([put(5000, 'gone'), ...restoring(5001, state), put(5005, 'later')]);
    expect(outcomes.slice(-2).map(({ index }) => index)).toEqual([5004, 5005]);
  });

  it('is completed after a snapshot that was taken between its chunks', async () => {
    const log = [put(1, 'gone'), ...restoring(2, await otherState()), put(6, 'later')];
    const whole = new Server();
    await whole.apply(log);
    for (let cut = 1; cut < log.length; cut++) {
      const before = new Server();
      await before.apply(log.slice(0, cut));
      const after = new Server();
      await after.restore(await before.snapshot());
      await after.apply(log.slice(cut));
      expect(after.state()).toEqual(whole.state());
      expect(await after.snapshot()).toEqual(await whole.snapshot());
    }
  });

  it.each([
    ['a part is missing', (log: Entry[]) => log.filter((_, at) => at !== 1), /chunks of this one are missing/],
    [
      'the checksum differs',
      (log: Entry[]) => [...log.slice(0, 3), entry(5, RESTORE_COMMIT, { id: 'r', chunks: 2, checksum: 0 })],
      /checksum of the restored chunks/,
    ],
    [
      'another has begun',
      (log: Entry[]) => [...log.slice(0, 3), entry(4.5, RESTORE_BEGIN, { id: 's' }), ...log.slice(3)],
      /another restore has begun/,
    ],
  ])('changes nothing when %s', async (_name, change, message) => {
    const server = new Server();
    await server.apply([put(1, 'kept')]);
    const log = change(restoring(2, await otherState())).map((one, at) => ({ ...one, index: 2 + at }));
    const { outcome } = (await server.apply(log)).at(-1) as AppliedCommand;
    expect(outcome.ok ? '' : outcome.error.message).toMatch(message);
    expect(server.keys()).toEqual(['kept']);
    expect(server.store.table(restoreChunksTable).rows.size).toBe(0);
  });

  it('changes nothing when its bytes are not a snapshot', async () => {
    const server = new Server();
    const garbage = Buffer.from('not a state, and long enough to be cut in two parts'.repeat(10));
    const outcomes = await server.apply([put(1, 'kept'), ...restoring(2, garbage), put(6, 'later')]);
    expect(outcomes[4]).toMatchObject({ index: 5, outcome: { ok: false } });
    expect(server.keys()).toEqual(['kept', 'later']);
    expect(server.store.appliedIndex).toBe(6);
  });
});

describe('bytes of an impossible length', () => {
  it('are no snapshot', async () => {
    const machine = new RaftStateMachine(createTestStore().fsm, new FakeClock());
    await expect(machine.restore(Readable.from([Buffer.alloc(7)]))).rejects.toThrow('the snapshot is too short');
  });

  it('are no command', () => {
    expect(() => decodeCommand(Buffer.alloc(MAX_ENTRY_BYTES + 1))).toThrow('malformed log entry: too large');
  });
});
