import type { Clock, Timer } from '@lictor/base';

/** The clock is read once for this many writes. */
export const WRITES_PER_ROUND = 64;
/** A round of at most this length means 2,000 writes a second. The limit is twice as long while the gauge is busy, so that it does not flap. */
const BUSY_ROUND_MS = 32;
/** With fewer writers, a turn of the event loop seldom has two writes to join, and waiting for its end only adds latency. */
export const MIN_WRITERS = 6;
const IDLE_AFTER_MS = 1000;

/** A tunnel whose writes are counted. The gauge notes here in which round it has seen the tunnel last. */
export interface CountedWriter {
  lastRound: number;
}

/** Tells whether the tunnels to one peer write small messages so often that they gain from sharing a lane. */
export class LoadGauge {
  readonly #clock: Clock;
  readonly #onChange: (isBusy: boolean) => void;
  #isBusy = false;
  #round = 1;
  #roundStartMs: number;
  #writes = 0;
  #writers = 0;
  #idleTimer: Timer | undefined;

  /** @param onChange Called when the load begins or ends, and with `true` about once a second while it lasts */
  constructor(clock: Clock, onChange: (isBusy: boolean) => void) {
    this.#clock = clock;
    this.#onChange = onChange;
    this.#roundStartMs = clock.monotonic();
  }

  /** Counts one small write, and returns whether the tunnels are busy. */
  count(writer: CountedWriter): boolean {
    if (writer.lastRound !== this.#round) {
      writer.lastRound = this.#round;
      this.#writers++;
    }
    if (++this.#writes === WRITES_PER_ROUND) this.#endRound();
    return this.#isBusy;
  }

  stop(): void {
    this.#idleTimer?.cancel();
  }

  #endRound(): void {
    const nowMs = this.#clock.monotonic();
    const slack = this.#isBusy ? 2 : 1;
    const isBusy = nowMs - this.#roundStartMs <= BUSY_ROUND_MS * slack && this.#writers * slack >= MIN_WRITERS;
    this.#round++;
    this.#roundStartMs = nowMs;
    this.#writes = 0;
    this.#writers = 0;
    if (isBusy !== this.#isBusy) this.#report(isBusy);
  }

  /** Writes that stop at once end no round, so a timer notices them. */
  #report(isBusy: boolean): void {
    const round = this.#round;
    this.#isBusy = isBusy;
    this.#idleTimer?.cancel();
    if (isBusy) this.#idleTimer = this.#clock.setTimer(IDLE_AFTER_MS, () => this.#report(this.#round !== round));
    this.#onChange(isBusy);
  }
}
