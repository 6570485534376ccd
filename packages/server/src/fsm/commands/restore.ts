import { crc32 } from 'node:zlib';
import type { Steps } from '@lictor/base';
import { rejected } from '@lictor/protocol/internal';
import { MAX_ENTRY_BYTES } from '../../msgpack/measure.ts';
import { restoreChunksTable } from '../../state/tables/system.ts';
import type { StateReader, StateTxn } from '../../state/types.ts';
import { CommandFailure, type CommandHandlers } from '../command.ts';

export const RESTORE_BEGIN = 'restore.begin';
export const RESTORE_CHUNK = 'restore.chunk';
/** Restoring takes several turns of the event loop, so `RaftStateMachine` executes this command instead of a handler. */
export const RESTORE_COMMIT = 'restore.commit';
export const RESTORE_ABANDON = 'restore.abandon';
/** Leaves room for the rest of the command. */
export const MAX_CHUNK_BYTES = MAX_ENTRY_BYTES - 1024;

export interface RestoreCommitBody {
  readonly id: string;
  readonly chunks: number;
  /** The CRC-32 of all chunks together. */
  readonly checksum: number;
}

/**
 * Restores a whole state through the log in chunks, so that every server replaces its state at the same index. Chunks are stored as rows,
 * so a snapshot taken during a restore contains them.
 */
export const restoreCommands = {
  [RESTORE_BEGIN]: clear,
  [RESTORE_CHUNK]: applyChunk,
  [RESTORE_ABANDON]: clear,
} satisfies CommandHandlers;

/** Returns the chunks in order. @throws LictorError `rejected` when they are not those of the commit command */
export function collectChunks(reader: StateReader, { id, chunks }: RestoreCommitBody): readonly Uint8Array[] {
  const rows = [...reader.scan(restoreChunksTable)];
  const isWhole = rows.length === chunks && rows.every((row, position) => row.RestoreID === id && row.Number === position);
  if (!isWhole) throw rejected('another restore has begun, or chunks of this one are missing');
  return rows.map((row) => row.Bytes);
}

/** Computes the checksum of a commit command, with one step for each chunk. `before` is that of the earlier chunks. */
export function* checksumOfChunks(chunks: readonly Uint8Array[], before = 0): Steps<number> {
  let checksum = before;
  for (const chunk of chunks) {
    // Node's crc32 forgets the running value when it is given an empty buffer.
    if (chunk.length > 0) checksum = crc32(chunk, checksum);
    yield;
  }
  return checksum;
}

function clear(txn: StateTxn): void {
  for (const row of txn.scan(restoreChunksTable)) txn.remove(restoreChunksTable, restoreChunksTable.key(row));
}

interface ChunkBody {
  readonly id: string;
  readonly number: number;
  readonly bytes: Uint8Array;
}

function applyChunk(txn: StateTxn, body: ChunkBody): undefined | CommandFailure {
  const isChunk = typeof body?.id === 'string' && Number.isSafeInteger(body.number) && body.bytes instanceof Uint8Array;
  if (!isChunk) return new CommandFailure('invalid-argument', `malformed command ${RESTORE_CHUNK}`);
  const { id, number, bytes } = body;
  txn.put(restoreChunksTable, { RestoreID: id, Number: number, Bytes: bytes, CreateIndex: 0, ModifyIndex: 0 });
  return undefined;
}
