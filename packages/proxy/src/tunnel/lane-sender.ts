import type { Outbox } from '@lictor/traffic/internal';
import { encodeFrame, FRAME, FrameError } from './frame.ts';
import { MAX_PIECE_BYTES, type StreamId } from './lane.ts';
import type { CountedWriter, LoadGauge } from './load-gauge.ts';

/** The most that one direction of a tunnel may have in a lane before the receiver has passed it on. */
export const WINDOW_BYTES = 64 * 1024;
/** Each piece counts this much more than its length, which limits how many of them a receiver may have to keep. */
const PIECE_OVERHEAD_BYTES = 64;
/** A stream enters the lane after this many small writes in a row, because each entry and exit costs a frame. */
export const SMALL_WRITES_TO_ENTER = 4;

const DETOUR = encodeFrame(FRAME.detour);

export function costOf(piece: Uint8Array): number {
  return piece.length + PIECE_OVERHEAD_BYTES;
}

/** Decides for each write of a tunnel whether it takes the lane. A write that cannot never waits: it takes the tunnel's own connection. */
export class LaneSender implements CountedWriter {
  lastRound = 0;
  gauge: LoadGauge | undefined;
  streamId: StreamId | undefined;
  readonly #ownConnection: Outbox;
  #isInLane = false;
  #smallWrites = 0;
  #credit = WINDOW_BYTES;

  constructor(ownConnection: Outbox) {
    this.#ownConnection = ownConnection;
  }

  get isInLane(): boolean {
    return this.#isInLane;
  }

  /** Returns false when the chunk has to be written to the tunnel's own connection. */
  trySend(chunk: Buffer): boolean {
    const isBusy = chunk.length <= MAX_PIECE_BYTES && this.gauge?.count(this) === true;
    const { streamId } = this;
    if (!isBusy || streamId === undefined || streamId.lane.isCongested || this.#credit < costOf(chunk)) {
      this.leave();
      return false;
    }
    if (!this.#isInLane) {
      if (++this.#smallWrites < SMALL_WRITES_TO_ENTER) return false;
      this.#isInLane = true;
      this.#ownConnection.write(DETOUR);
    }
    this.#credit -= costOf(chunk);
    streamId.lane.sendPiece(streamId.number, chunk);
    return true;
  }

  /** Must precede every write to the tunnel's own connection. */
  leave(): void {
    this.#smallWrites = 0;
    if (!this.#isInLane) return;
    this.#isInLane = false;
    this.streamId?.lane.sendLeave(this.streamId.number);
  }

  /** @throws FrameError */
  addCredit(bytes: number): void {
    this.#credit += bytes;
    if (this.#credit > WINDOW_BYTES) throw new FrameError('credit for bytes that were not sent');
  }
}
