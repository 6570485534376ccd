/**
 * The steps of a graceful leave. Each one ends when enough members know, or after a timeout.
 *
 * present -> announcing (the leave intent spreads) -> leaving (SWIM's leave message spreads) -> lingering (the sockets stay open for
 * delayed messages) -> gone
 */
export type LeaveStep = 'present' | 'announcing' | 'leaving' | 'lingering' | 'gone';

export interface LeaveActions {
  isIntentSent(): boolean;
  isLeaveSent(): boolean;
  broadcastLeave(nowMs: number): void;
  hasOtherMembers(): boolean;
}

export class GracefulLeave {
  readonly #broadcastTimeoutMs: number;
  readonly #lingerMs: number;
  readonly #actions: LeaveActions;
  #step: LeaveStep = 'present';
  #untilMs = Infinity;

  constructor(broadcastTimeoutMs: number, lingerMs: number, actions: LeaveActions) {
    this.#broadcastTimeoutMs = broadcastTimeoutMs;
    this.#lingerMs = lingerMs;
    this.#actions = actions;
  }

  get step(): LeaveStep {
    return this.#step;
  }

  get dueMs(): number {
    return this.#untilMs;
  }

  begin(nowMs: number): void {
    if (this.#step === 'present') this.#enter('announcing', nowMs, this.#broadcastTimeoutMs);
  }

  /** Advances as far as possible. @returns whether the member is gone now */
  advance(nowMs: number): boolean {
    const isOver = nowMs >= this.#untilMs;
    const isAlone = !this.#actions.hasOtherMembers();
    if (this.#step === 'announcing' && (isOver || isAlone || this.#actions.isIntentSent())) {
      this.#actions.broadcastLeave(nowMs);
      this.#enter('leaving', nowMs, this.#broadcastTimeoutMs);
    }
    if (this.#step === 'leaving' && (nowMs >= this.#untilMs || isAlone || this.#actions.isLeaveSent()))
      this.#enter('lingering', nowMs, isAlone ? 0 : this.#lingerMs);
    if (this.#step !== 'lingering' || nowMs < this.#untilMs) return false;
    this.#enter('gone', nowMs, Infinity);
    return true;
  }

  #enter(step: LeaveStep, nowMs: number, forMs: number): void {
    this.#step = step;
    this.#untilMs = nowMs + forMs;
  }
}
