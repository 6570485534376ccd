import { type Clock, type Metrics, silentMetrics } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import { LictorError, rejected } from '@lictor/protocol/internal';
import type { Entry, StateMachine } from '@lictor/raft/internal';
import { commandPrefix, decodeCommand, encodeCommand } from '../fsm/codec.ts';
import { BOOTSTRAP_KEY } from '../fsm/commands/acl.ts';
import { checksumOfChunks, collectChunks, RESTORE_ABANDON, RESTORE_COMMIT, type RestoreCommitBody } from '../fsm/commands/restore.ts';
import { FEATURE_LEVEL, featureLevelOf, hasFeature } from '../fsm/features.ts';
import type { Fsm, Outcome } from '../fsm/fsm.ts';
import { decodeChunks, type DecodedSnapshot, SnapshotDecoder } from '../fsm/snapshot/decode.ts';
import { encodeSnapshot } from '../fsm/snapshot/encode.ts';
import { UnknownToThisVersion } from '../fsm/command.ts';
import type { StateStore } from '../state/store.ts';
import { cloneTableState, type TableState } from '../state/table-state.ts';
import { ALL_TABLES } from '../state/tables/index.ts';
import { systemMetadataTable } from '../state/tables/system.ts';

/** The outcome of one command. `index` is an index of the state, which may differ from the log's: see `RaftStateMachine`. */
export interface AppliedCommand {
  readonly index: number;
  readonly outcome: Outcome;
}

const OFFSET_BYTES = 8;
const RESTORE_PREFIX = commandPrefix(RESTORE_COMMIT);
const LAST = RESTORE_PREFIX.length - 1;

/**
 * Applies the log to the state, as Raft's state machine.
 *
 * An index of the state is the log's index plus an offset. The offset is 0 until a snapshot with higher indexes than the log's is restored:
 * then it keeps indexes rising, because blocking queries must never see one go back. Snapshots contain the offset.
 */
export class RaftStateMachine implements StateMachine {
  /** The restore that this server has begun last. */
  latestRestoreId: string | undefined;
  readonly #fsm: Fsm;
  readonly #clock: Clock;
  readonly #metrics: Metrics;
  readonly #slices: SliceQueue;
  /** The states that this server has decoded in order to check them, by the id of their restore. */
  readonly #expected = new Map<string, DecodedSnapshot>();
  #offset = 0;

  constructor(fsm: Fsm, clock: Clock, metrics: Metrics = silentMetrics) {
    this.#fsm = fsm;
    this.#clock = clock;
    this.#metrics = metrics;
    this.#slices = new SliceQueue(clock);
  }

  apply(entries: readonly Entry[]): readonly AppliedCommand[] | Promise<readonly AppliedCommand[]> {
    return entries.some(isRestore) ? this.#applyWithRestores(entries) : this.#applyPlain(entries);
  }

  snapshot(): AsyncIterable<Uint8Array> {
    const state = this.#fsm.store.snapshot();
    const offset = Buffer.alloc(OFFSET_BYTES);
    offset.writeBigInt64BE(BigInt(this.#offset));
    return this.#persist(offset, encodeSnapshot(state));
  }

  async *#persist(offset: Uint8Array, records: Iterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    const startMs = this.#clock.monotonic();
    yield offset;
    yield* records;
    this.#metrics.addSample('fsm.persist', this.#clock.monotonic() - startMs);
  }

  /** Saving and restoring a row costs about as much as replicating and applying a command, and a factor of two leaves a margin. */
  snapshotCost(): number {
    const { rowCount, tombstoneCount } = this.#fsm.store;
    return 2 * (rowCount + tombstoneCount);
  }

  /** @throws UnknownToThisVersion when the cluster uses features that this version does not know */
  async restore(state: AsyncIterable<Uint8Array>): Promise<void> {
    // A server has written these bytes, so a limit could only keep the cluster from its own state.
    const decoder = new SnapshotDecoder(ALL_TABLES, Infinity);
    let head: Buffer = Buffer.alloc(0);
    let offset: number | undefined;
    const feed = (bytes: Uint8Array): Promise<unknown> => this.#slices.runNow(decoder.pushInSteps(bytes));
    for await (const part of state) {
      if (offset !== undefined) {
        await feed(part);
        continue;
      }
      head = Buffer.concat([head, part]);
      if (head.length < OFFSET_BYTES) continue;
      offset = Number(head.readBigInt64BE());
      await feed(head.subarray(OFFSET_BYTES));
    }
    if (offset === undefined) throw new LictorError('internal', 'the snapshot is too short');
    const decoded = await this.#slices.runNow(decoder.finish());
    this.#offset = offset;
    const { store } = this.#fsm;
    store.replace(decoded.tables, decoded.lastIndex);
    const level = featureLevelOf(store.reader());
    if (level > FEATURE_LEVEL) throw new UnknownToThisVersion(`feature level ${level}`);
  }

  /**
   * Hands over the state that the chunks of a restore decode to, so that the server that proposes it does not decode it twice.
   * @returns A function that releases the state.
   */
  expectRestore(id: string, decoded: DecodedSnapshot): () => void {
    this.#expected.set(id, decoded);
    return () => void this.#expected.delete(id);
  }

  #applyPlain(entries: readonly Entry[]): readonly AppliedCommand[] {
    const offset = this.#offset;
    const outcomes = this.#fsm.apply(entries.map(({ index, data }) => ({ index: index + offset, bytes: data })));
    return outcomes.map((outcome, position) => ({ index: (entries[position]?.index ?? 0) + offset, outcome }));
  }

  async #applyWithRestores(entries: readonly Entry[]): Promise<readonly AppliedCommand[]> {
    const applied: AppliedCommand[] = [];
    for (const entry of entries) {
      if (isRestore(entry)) applied.push(await this.#restoreFromLog(entry));
      else applied.push(...this.#applyPlain([entry]));
    }
    return applied;
  }

  /**
   * Replaces the state by the chunks that precede this commit entry. A restore whose chunks are incomplete or invalid changes nothing.
   * @throws UnknownToThisVersion when the leader could decode the snapshot and this version cannot
   */
  async #restoreFromLog(entry: Entry): Promise<AppliedCommand> {
    const { store } = this.#fsm;
    const index = entry.index + this.#offset;
    try {
      const commit = decodeCommand(entry.data).body as RestoreCommitBody;
      const chunks = collectChunks(store.snapshot().reader(), commit);
      const decoded = this.#expected.get(commit.id) ?? (await this.#decode(chunks, commit.checksum));
      const restoredAt = Math.max(decoded.lastIndex + 1, index);
      this.#offset += restoredAt - index;
      store.replace(withOwnMetadata(decoded.tables, store), restoredAt);
      return { index: restoredAt, outcome: { ok: true, result: restoredAt } };
    } catch (thrown) {
      if (thrown instanceof UnknownToThisVersion) throw thrown;
      this.#fsm.apply([{ index, bytes: encodeCommand({ type: RESTORE_ABANDON, version: 1, timeMs: 0, body: {} }) }]);
      return { index, outcome: { ok: false, error: LictorError.from(thrown) } };
    }
  }

  async #decode(chunks: readonly Uint8Array[], checksum: number): Promise<DecodedSnapshot> {
    if ((await this.#slices.runNow(checksumOfChunks(chunks))) !== checksum) {
      throw rejected('the checksum of the restored chunks does not match');
    }
    try {
      return await this.#slices.runNow(decodeChunks(chunks, ALL_TABLES));
    } catch (thrown) {
      if (!hasFeature(this.#fsm.store.reader(), 'restores-are-checked')) throw thrown;
      throw new UnknownToThisVersion(`a restored backup (${LictorError.from(thrown).message})`);
    }
  }
}

/**
 * Returns the restored tables with this cluster's own system metadata. The feature level of the cluster that made the backup does not apply
 * to these servers. Only the bootstrap of the ACL system comes with the tokens, because otherwise anybody could repeat it.
 */
function withOwnMetadata(restored: ReadonlyMap<string, TableState>, store: StateStore): ReadonlyMap<string, TableState> {
  const tables = new Map(restored);
  const metadata = cloneTableState(store.table(systemMetadataTable));
  const bootstrap = restored.get(systemMetadataTable.name)?.rows.get(BOOTSTRAP_KEY);
  if (bootstrap !== undefined && hasFeature(store.reader(), 'consul-archives')) metadata.rows.set(BOOTSTRAP_KEY, bootstrap);
  tables.set(systemMetadataTable.name, metadata);
  return tables;
}

function isRestore({ data }: Entry): boolean {
  // Comparing one byte first rules out almost every other command.
  return data[LAST] === RESTORE_PREFIX[LAST] && RESTORE_PREFIX.equals(data.subarray(0, RESTORE_PREFIX.length));
}
