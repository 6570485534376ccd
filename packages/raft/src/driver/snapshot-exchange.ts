import { messageOf } from '@lictor/base';
import type { SnapshotMeta } from '../core/entry.ts';
import { RaftError } from '../core/errors.ts';
import type { SnapshotRequest } from '../core/message.ts';
import type { NodeMetrics } from './node-metrics.ts';
import type { NodeDeps } from './options.ts';
import type { SnapshotReceiver } from './ports.ts';

/** Sends snapshots to other servers and receives theirs. */
export class SnapshotExchange {
  readonly #deps: NodeDeps;
  readonly #metrics: NodeMetrics;
  /** The snapshot that is complete and durable here but not installed yet. */
  #received: string | undefined;
  /** The core has accepted the snapshot, and it is being installed. */
  #installing = false;
  /** The number of downloads that have started. */
  #downloads = 0;

  constructor(deps: NodeDeps, metrics: NodeMetrics) {
    this.#deps = deps;
    this.#metrics = metrics;
  }

  /** Whether the snapshot that this message announces has arrived. If not, the core must not see the message. */
  has(request: SnapshotRequest): boolean {
    return this.#received === keyOf(request.snapshot);
  }

  beginInstall(): void {
    this.#installing = true;
  }

  /** Returns the size of the snapshot in bytes. */
  async install(meta: SnapshotMeta): Promise<number> {
    const { snapshots, machine, logger, metrics, clock } = this.#deps;
    const startMs = clock.monotonic();
    const snapshot = await snapshots.install(meta);
    const restoreMs = clock.monotonic();
    await machine.restore(snapshot.state(), snapshot.meta);
    this.#metrics.restored(clock.monotonic() - restoreMs);
    this.#received = undefined;
    this.#installing = false;
    metrics.addSample('raft.rpc.installSnapshot', clock.monotonic() - startMs);
    logger.info("installed the leader's snapshot", { index: meta.index, sizeBytes: snapshot.sizeBytes });
    return snapshot.sizeBytes;
  }

  async receive(meta: SnapshotMeta): Promise<SnapshotReceiver> {
    if (this.#installing) throw new RaftError('overloaded', 'another snapshot is being installed');
    this.#received = undefined;
    const download = ++this.#downloads;
    const receiver = await this.#deps.snapshots.receive(meta);
    return {
      offset: receiver.offset,
      append: (bytes) => receiver.append(bytes),
      close: () => receiver.close(),
      finish: async () => {
        const snapshot = await receiver.finish();
        // A later download has removed the files of this one.
        if (download !== this.#downloads) throw new RaftError('stopped', 'another download has started');
        this.#received = keyOf(snapshot.meta);
        return snapshot;
      },
    };
  }

  /** Sends the newest snapshot, which may be newer than the requested one. `onFound` learns which snapshot the store has. */
  async send(request: SnapshotRequest, onFound: (meta: SnapshotMeta | undefined) => void): Promise<boolean> {
    const { snapshots, transport, logger } = this.#deps;
    try {
      const snapshot = await snapshots.latest();
      onFound(snapshot?.meta);
      if (snapshot === undefined) return false;
      return await transport.sendSnapshot({ ...request, snapshot: snapshot.meta }, snapshot);
    } catch (thrown) {
      logger.warn('a snapshot could not be delivered', {
        to: request.to,
        error: messageOf(thrown),
      });
      return false;
    }
  }
}

function keyOf({ index, term }: SnapshotMeta): string {
  return `${index}-${term}`;
}
