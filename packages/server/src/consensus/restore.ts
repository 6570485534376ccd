import { type Clock, type Parts, partsOf, type Random, randomUuid } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import { rejected } from '@lictor/protocol/internal';
import {
  checksumOfChunks,
  MAX_CHUNK_BYTES,
  RESTORE_ABANDON,
  RESTORE_BEGIN,
  RESTORE_CHUNK,
  RESTORE_COMMIT,
} from '../fsm/commands/restore.ts';
import { type DecodedSnapshot, SnapshotDecoder } from '../fsm/snapshot/decode.ts';
import { BUFFERED_STATE_BYTES } from '../fsm/snapshot/format.ts';
import type { Command } from '../fsm/command.ts';
import { ALL_TABLES } from '../state/tables/index.ts';
import { restoreChunksTable } from '../state/tables/system.ts';
import type { LeaderTaskDeps } from './leader-task.ts';
import type { RaftStateMachine } from './state-machine.ts';
import type { Applied } from './types.ts';

export interface RestoreDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly machine: Pick<RaftStateMachine, 'expectRestore' | 'latestRestoreId'>;
  readonly propose: (command: Command) => Promise<Applied<unknown>>;
}

/** A chunk has the records that end within this many bytes of the state, so that servers can decode it without a copy. */
const CHUNK_BYTES = 512 * 1024;
/** How many chunks are proposed at the same time. */
const IN_FLIGHT = 8;

/**
 * Restores a state through the log: it is proposed in chunks, and every server replaces its state when it applies the last entry
 * (docs/decisions/0005-one-raft-log.md).
 *
 * 1. The last entry is proposed only when the whole state has arrived and this server could decode it.
 * 2. A short state is checked before anything is proposed. A long one is proposed while it arrives, and its rows are dropped after the check.
 * 3. A later restore ends an unfinished one.
 * @param known What the state decodes to, if the caller has encoded it itself
 * @returns The index of the restored state.
 * @throws LictorError `rejected` when this version cannot read the state
 */
export async function restoreThroughLog(state: Uint8Array | Parts, deps: RestoreDeps, known?: DecodedSnapshot): Promise<number> {
  const slices = new SliceQueue(deps.clock);
  const decoder = new SnapshotDecoder(ALL_TABLES);
  const chunks = new ChunkProposer(deps, slices);
  let bytes = 0;
  try {
    for await (const part of partsOf(state instanceof Uint8Array ? [state] : state, CHUNK_BYTES)) {
      const records = await slices.runNow(decoder.pushInSteps(part.bytes));
      chunks.add(part.isLast ? Buffer.concat([records, decoder.rest]) : records);
      bytes += part.bytes.length;
      if (bytes <= BUFFERED_STATE_BYTES) continue;
      decoder.dropRows();
      await chunks.propose(IN_FLIGHT);
    }
    const decoded = await slices.runNow(decoder.finish());
    return await chunks.commit(bytes <= BUFFERED_STATE_BYTES ? decoded : known);
  } catch (error) {
    await chunks.abandon();
    throw error;
  }
}

/** Removes the chunks of a restore that an earlier leader has not finished, which all servers would otherwise keep in memory. */
export async function abandonEarlierRestore({ reader, propose }: Pick<LeaderTaskDeps, 'reader' | 'propose'>): Promise<void> {
  if (reader().count(restoreChunksTable) > 0) await propose(RESTORE_ABANDON, {});
}

/** Proposes the entries of one restore. */
class ChunkProposer {
  readonly #deps: RestoreDeps;
  readonly #slices: SliceQueue;
  readonly #waiting: Uint8Array[] = [];
  /** Undefined until the first entry is proposed. */
  #id: string | undefined;
  #count = 0;
  #checksum = 0;

  constructor(deps: RestoreDeps, slices: SliceQueue) {
    this.#deps = deps;
    this.#slices = slices;
  }

  add(records: Uint8Array): void {
    for (let start = 0; start < records.length; start += MAX_CHUNK_BYTES)
      this.#waiting.push(records.subarray(start, start + MAX_CHUNK_BYTES));
  }

  /** Proposes chunks while at least so many wait. Returns the id of the restore. */
  async propose(atLeast: number): Promise<string> {
    const id = this.#id ?? (await this.#begin());
    while (this.#waiting.length >= atLeast) {
      const group = this.#waiting.splice(0, IN_FLIGHT);
      this.#checksum = await this.#slices.runNow(checksumOfChunks(group, this.#checksum));
      await Promise.all(group.map((bytes) => this.#send(RESTORE_CHUNK, { id, number: this.#count++, bytes })));
    }
    return id;
  }

  async commit(decoded: DecodedSnapshot | undefined): Promise<number> {
    const id = await this.propose(1);
    const forget = decoded && this.#deps.machine.expectRestore(id, decoded);
    try {
      return (await this.#send(RESTORE_COMMIT, { id, chunks: this.#count, checksum: this.#checksum })).index;
    } finally {
      forget?.();
    }
  }

  /** It never rejects: when this server no longer leads, the next leader removes the chunks. */
  async abandon(): Promise<void> {
    if (this.#id !== undefined) await this.#send(RESTORE_ABANDON, {}).catch(() => undefined);
  }

  async #begin(): Promise<string> {
    const id = randomUuid(this.#deps.random);
    this.#id = id;
    this.#deps.machine.latestRestoreId = id;
    await this.#send(RESTORE_BEGIN, { id });
    return id;
  }

  async #send(type: string, body: unknown): Promise<Applied<unknown>> {
    const { clock, machine, propose } = this.#deps;
    if (machine.latestRestoreId !== this.#id) throw rejected('another restore has begun');
    return propose({ type, version: 1, timeMs: clock.now(), body });
  }
}
