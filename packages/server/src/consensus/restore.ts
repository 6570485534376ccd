import { SliceQueue } from '@lictor/base/system';
import { type Clock, type Random, randomUuid } from '@lictor/protocol';
import { checksumOfChunks, RESTORE_BEGIN, RESTORE_CHUNK, RESTORE_COMMIT } from '../fsm/commands/restore.ts';
import { type DecodedSnapshot, decodeSnapshot } from '../fsm/snapshot/index.ts';
import type { Command } from '../fsm/types.ts';
import { ALL_TABLES } from '../state/tables/index.ts';
import type { RaftStateMachine } from './state-machine.ts';
import type { Applied } from './types.ts';

export interface RestoreDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly machine: Pick<RaftStateMachine, 'expectRestore'>;
  readonly propose: (command: Command) => Promise<Applied<unknown>>;
}

const CHUNK_BYTES = 512 * 1024;
/** How many chunks are proposed at the same time. */
const IN_FLIGHT = 8;

/**
 * Restores a state through the log: it is proposed in chunks, and every server replaces its state when it applies the last entry
 * (docs/decisions/0005-one-raft-log.md).
 * @param known What the state decodes to, if the caller has encoded it itself
 * @returns The index of the restored state.
 * @throws LictorError `rejected` when this version cannot read the state
 */
export async function restoreThroughLog(
  state: Uint8Array,
  { clock, random, machine, propose }: RestoreDeps,
  known?: DecodedSnapshot,
): Promise<number> {
  const chunks = Array.from({ length: Math.ceil(state.length / CHUNK_BYTES) }, (_, number) =>
    state.subarray(number * CHUNK_BYTES, (number + 1) * CHUNK_BYTES),
  );
  const slices = new SliceQueue(clock);
  const decoded = known ?? (await slices.runNow(decodeSnapshot(chunks, ALL_TABLES)));
  const checksum = await slices.runNow(checksumOfChunks(chunks));
  const id = randomUuid(random);
  const send = (type: string, body: unknown): Promise<Applied<unknown>> => propose({ type, version: 1, timeMs: clock.now(), body });
  await send(RESTORE_BEGIN, { id });
  for (let from = 0; from < chunks.length; from += IN_FLIGHT) {
    await Promise.all(chunks.slice(from, from + IN_FLIGHT).map((bytes, at) => send(RESTORE_CHUNK, { id, number: from + at, bytes })));
  }
  const forget = machine.expectRestore(id, decoded);
  try {
    return (await send(RESTORE_COMMIT, { id, chunks: chunks.length, checksum })).index;
  } finally {
    forget();
  }
}
