import { FrameError } from './frame.ts';
import { costOf, WINDOW_BYTES } from './lane-sender.ts';
import type { StreamId } from './lane.ts';

/** Where the bytes of a tunnel go, in the order in which the peer has written them. */
export interface OrderedInput {
  /** Decodes bytes of the tunnel's own connection. At a `detour` frame it stops, and returns the bytes after it. */
  decode(chunk: Buffer): Buffer | undefined;
  deliver(piece: Buffer): void;
}

const LEAVE = Symbol('leave');
const CREDIT_EVERY_BYTES = WINDOW_BYTES / 4;

/**
 * Merges what a tunnel receives on its own connection and on its lane. Either may overtake the other. A `detour` frame on the connection
 * gives the turn to the lane, a `leave` frame on the lane gives it back, and whatever arrives out of turn waits.
 */
export class LaneReceiver {
  streamId: StreamId | undefined;
  readonly #input: OrderedInput;
  #isLanesTurn = false;
  #isPaused = false;
  #earlyFromLane: (Buffer | typeof LEAVE)[] = [];
  #earlyFromConnection: Buffer[] = [];
  #heldBytes = 0;
  /** The peer has sent a piece since its last `leave`. */
  #mayLeave = false;
  /** The cost of the pieces for which no credit has been returned, and the part of it that has been delivered. */
  #owed = 0;
  #delivered = 0;

  constructor(input: OrderedInput) {
    this.#input = input;
  }

  get isLanesTurn(): boolean {
    return this.#isLanesTurn;
  }

  /** The bytes of the tunnel's own connection that wait for their turn. The owner of the socket limits them. */
  get heldBytes(): number {
    return this.#heldBytes;
  }

  /** A paused receiver returns no credit, so the peer turns to the tunnel's own connection, where TCP holds it back. */
  setPaused(isPaused: boolean): void {
    this.#isPaused = isPaused;
    this.#returnCredit();
  }

  fromConnection(chunk: Buffer): void {
    let rest: Buffer | undefined = chunk;
    while (!this.#isLanesTurn) {
      rest = this.#input.decode(rest);
      if (rest === undefined) return this.#returnCredit();
      this.#isLanesTurn = true;
      this.#deliverEarlyPieces();
    }
    if (rest.length === 0) return;
    // The chunk is reused when this call returns.
    this.#earlyFromConnection.push(Buffer.from(rest));
    this.#heldBytes += rest.length;
  }

  /** @throws FrameError */
  pieceFromLane(piece: Buffer): void {
    this.#owed += costOf(piece);
    if (this.#owed > WINDOW_BYTES) throw new FrameError('piece without credit');
    this.#mayLeave = true;
    if (this.#isLanesTurn) this.#deliver(piece);
    else this.#earlyFromLane.push(piece);
  }

  /** @throws FrameError */
  leaveFromLane(): void {
    if (!this.#mayLeave) throw new FrameError('leave without a piece');
    this.#mayLeave = false;
    if (!this.#isLanesTurn) return void this.#earlyFromLane.push(LEAVE);
    this.#isLanesTurn = false;
    const chunks = this.#earlyFromConnection;
    this.#earlyFromConnection = [];
    this.#heldBytes = 0;
    for (const chunk of chunks) this.fromConnection(chunk);
  }

  #deliverEarlyPieces(): void {
    for (let next = this.#earlyFromLane.shift(); next !== undefined; next = this.#earlyFromLane.shift()) {
      if (next === LEAVE) return void (this.#isLanesTurn = false);
      this.#deliver(next);
    }
  }

  #deliver(piece: Buffer): void {
    this.#delivered += costOf(piece);
    this.#input.deliver(piece);
    this.#returnCredit();
  }

  #returnCredit(): void {
    const { streamId } = this;
    if (this.#delivered < CREDIT_EVERY_BYTES || this.#isPaused || streamId === undefined || streamId.lane.isCongested) return;
    streamId.lane.sendCredit(streamId.number, this.#delivered);
    this.#owed -= this.#delivered;
    this.#delivered = 0;
  }
}
