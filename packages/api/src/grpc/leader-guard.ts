import type { Clock, Timer } from '@lictor/base';
import type { SliceQueue } from '@lictor/base/system';
import { LictorError } from '@lictor/protocol/internal';
import type { GrpcCall } from './call.ts';

/** A server's view of Raft's leader. */
export interface LeaderView {
  /** Empty without a leader. */
  readonly leaderAddress: string;
  onLeaderChange(listener: () => void): unknown;
}

type Call = Pick<GrpcCall, 'signal' | 'fail'>;

/** Longer than an election with the default timing, so that an ordinary election moves no proxy to another server. */
const LEADERLESS_MS = 15_000;

/** Ends the calls of dataplanes when this server has lost the leader, because they would miss every change here, new denials included. */
export class LeaderGuard {
  readonly #view: LeaderView;
  readonly #clock: Clock;
  readonly #slices: SliceQueue;
  readonly #calls = new Set<Call>();
  #timer: Timer | undefined;

  constructor(view: LeaderView, clock: Clock, slices: SliceQueue) {
    this.#view = view;
    this.#clock = clock;
    this.#slices = slices;
    view.onLeaderChange(() => this.#update());
  }

  add(call: Call): void {
    if (call.signal.aborted) return;
    this.#calls.add(call);
    call.signal.addEventListener('abort', () => {
      this.#calls.delete(call);
      this.#update();
    });
    this.#update();
  }

  #update(): void {
    if (this.#calls.size > 0 && this.#view.leaderAddress === '') {
      this.#timer ??= this.#clock.setTimer(LEADERLESS_MS, () => this.#endCalls());
    } else {
      this.#timer?.cancel();
      this.#timer = undefined;
    }
  }

  #endCalls(): void {
    this.#timer = undefined;
    const error = new LictorError('no-leader', 'this server has lost the leader: use another server');
    for (const call of this.#calls) void this.#slices.turn().then(() => call.fail(error));
    this.#calls.clear();
  }
}
