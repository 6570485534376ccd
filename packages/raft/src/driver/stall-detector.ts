import type { NodeId } from '../core/entry.ts';
import { isVoter } from '../core/membership.ts';
import type { Raft } from '../core/raft.ts';
import type { NodeOptions } from './options.ts';

/** `hand-over`: transfer leadership to the best follower. `step-down`: give it up without a successor. */
export type StallAction = 'lead' | 'hand-over' | 'step-down';

export interface StallSample {
  readonly nowMs: number;
  /** When the oldest batch that is not durable yet arrived; undefined when there is none. */
  readonly writingSinceMs: number | undefined;
  readonly isLeader: boolean;
}

/**
 * Detects a leader whose disk or event loop stalls.
 *
 * 1. After half an election timeout its followers are about to start an election. A transfer costs one round trip, an election a timeout
 *    and more.
 * 2. If the disk still stalls after a whole timeout, no server has taken over. The leader steps down, so that waiting clients at least
 *    learn that it does not lead.
 * 3. A stalled event loop is noticed only when it runs again. Its cause (garbage collection, a debugger, lack of memory) often returns
 *    soon, so leadership is offered to another server. If none accepts, this leader stays unless it stalls again.
 */
export class StallDetector {
  readonly #options: NodeOptions;
  #expectedMs: number | undefined;
  /**
   * When to hand over leadership after a stall of the event loop. The delay lets waiting messages be read, which show the best follower.
   */
  #handOverAtMs: number | undefined;
  #handedOverMs = -Infinity;
  /** The length of the last stall, for the log. */
  stalledMs = 0;

  constructor(options: NodeOptions) {
    this.#options = options;
  }

  /** Call this at every tick. `nextMs`: when the next tick is due. */
  tick({ nowMs, writingSinceMs, isLeader }: StallSample, nextMs: number): StallAction {
    const { electionTimeoutMs, heartbeatMs } = this.#options;
    const lateMs = nowMs - (this.#expectedMs ?? nowMs);
    this.#expectedMs = nextMs;
    if (!isLeader) {
      this.#handOverAtMs = undefined;
      return 'lead';
    }
    const diskMs = nowMs - (writingSinceMs ?? nowMs);
    const isAgain = nowMs - this.#handedOverMs < 3 * electionTimeoutMs;
    if (lateMs > electionTimeoutMs / 2) {
      this.stalledMs = lateMs;
      if (isAgain) return 'step-down';
      this.#handOverAtMs = nowMs + heartbeatMs / 2;
    }
    if (diskMs >= electionTimeoutMs / 2) this.stalledMs = diskMs;
    if (diskMs >= electionTimeoutMs) return 'step-down';
    const isDue = diskMs >= electionTimeoutMs / 2 || nowMs >= (this.#handOverAtMs ?? Infinity);
    if (!isDue || isAgain) return 'lead';
    this.#handOverAtMs = undefined;
    this.#handedOverMs = nowMs;
    return 'hand-over';
  }
}

/** Returns the other voter whose log is the most complete. A dead server's log stays complete in an idle cluster, so contact breaks ties. */
export function transferTarget(raft: Raft, id: NodeId): NodeId | undefined {
  const voters = [...raft.progress].filter(([peer]) => peer !== id && isVoter(raft.membership, peer));
  return voters.sort(([, one], [, other]) => other.match - one.match || other.heardMs - one.heardMs)[0]?.[0];
}
