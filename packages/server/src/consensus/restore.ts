import { crc32 } from 'node:zlib';
import { SliceQueue } from '@lictor/base/system';
import { type Clock, type Random, randomUuid } from '@lictor/protocol';
import { RESTORE_BEGIN, RESTORE_CHUNK, RESTORE_COMMIT } from '../fsm/commands/restore.ts';
import { decodeSnapshot } from '../fsm/snapshot/index.ts';
import type { Command } from '../fsm/types.ts';
import { ALL_TABLES } from '../state/tables/index.ts';
import type { Applied } from './types.ts';

export interface RestoreDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly propose: (command: Command) => Promise<Applied<unknown>>;
}

const CHUNK_BYTES = 512 * 1024;
/** How many chunks are proposed at the same time. */
const IN_FLIGHT = 8;

/**
 * Restores a state through the log: it is proposed in chunks, and every server replaces its state when it applies the last entry
 * (docs/decisions/0005-one-raft-log.md).
 * @returns The index of the restored state.
 * @throws LictorError `rejected` when this version cannot read the state
 */
export async function restoreThroughLog(state: Uint8Array, { clock, random, propose }: RestoreDeps): Promise<number> {
  await new SliceQueue(clock).runNow(decodeSnapshot(state, ALL_TABLES));
  const id = randomUuid(random);
  const send = (type: string, body: unknown): Promise<Applied<unknown>> => propose({ type, version: 1, timeMs: clock.now(), body });
  await send(RESTORE_BEGIN, { id });
  const chunks = Math.ceil(state.length / CHUNK_BYTES);
  for (let from = 0; from < chunks; from += IN_FLIGHT) {
    const numbers = Array.from({ length: Math.min(IN_FLIGHT, chunks - from) }, (_, at) => from + at);
    await Promise.all(
      numbers.map((number) => {
        const bytes = state.subarray(number * CHUNK_BYTES, (number + 1) * CHUNK_BYTES);
        return send(RESTORE_CHUNK, { id, number, bytes });
      }),
    );
  }
  const { index } = await send(RESTORE_COMMIT, { id, chunks, checksum: crc32(state) });
  return index;
}
