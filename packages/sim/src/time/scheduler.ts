import type { Timer } from '@lictor/base';
import { EventHeap, type Timed } from '@lictor/base/testing';
import { realTurn } from './event-loop.ts';
import { Trace } from './trace.ts';

/** The server process that an event belongs to. Events of a dead process never run, and those of a paused one wait. */
export interface Owner {
  readonly ordinal: number;
  isDead: boolean;
  isPaused: boolean;
  held: Event[];
}

export interface Event extends Timed {
  /** Whether the event is a timer of the process and not a message to it. */
  readonly isTimer: boolean;
  readonly owner: Owner | undefined;
  act: (() => void) | undefined;
}

/** The number of events between two real turns of the event loop. Node reports unhandled rejections only in such turns. */
const EVENTS_PER_TURN = 4000;

/** Virtual time that jumps from event to event. All promises settle before the next event, so one seed always has the same outcome. */
export class Scheduler {
  readonly trace: Trace;
  readonly #heap = new EventHeap<Event>();
  #order = 0;
  nowMs = 0;
  events = 0;
  /** The number of owners so far, which numbers them. */
  owners = 0;
  /** The owner of the current event, also while the promises that it settled run. */
  current: Owner | undefined;
  /** If set, `run` ends after the current event. */
  failure: Error | undefined;

  constructor(trace = new Trace()) {
    this.trace = trace;
  }

  at(delayMs: number, owner: Owner | undefined, act: () => void, isTimer = false): Timer {
    const event: Event = { atMs: this.nowMs + Math.max(0, delayMs), order: this.#order++, isTimer, owner, act };
    this.#heap.push(event);
    return {
      cancel: () => {
        event.act = undefined;
      },
    };
  }

  wait(delayMs: number, owner: Owner | undefined): Promise<void> {
    return new Promise((resolve) => void this.at(delayMs, owner, resolve));
  }

  every(delayMs: () => number, act: () => void): void {
    this.at(delayMs(), undefined, () => {
      act();
      this.every(delayMs, act);
    });
  }

  note(what: string, ...details: readonly (string | number | boolean | undefined)[]): void {
    this.trace.note(this.nowMs, what, ...details);
  }

  /** Runs the events that waited while the owner was paused, in their order. With `isClockLast`, messages come before timers. */
  resume(owner: Owner, isClockLast: boolean): void {
    owner.isPaused = false;
    const { held } = owner;
    owner.held = [];
    const inOrder = isClockLast ? [...held.filter(({ isTimer }) => !isTimer), ...held.filter(({ isTimer }) => isTimer)] : held;
    for (const event of inOrder) {
      this.#heap.push({ atMs: this.nowMs, order: this.#order++, isTimer: event.isTimer, owner, act: () => event.act?.() });
    }
  }

  /** Runs events until virtual time reaches `untilMs` or `isDone` returns true. @throws `failure` */
  run(untilMs: number, isDone: () => boolean = () => false): Promise<void> {
    return new Promise((resolve, reject) => {
      let left = EVENTS_PER_TURN;
      // A tick runs after all promises have settled, including those that depend on others.
      const next = (): void => queueMicrotask(scheduleStep);
      const scheduleStep = (): void => process.nextTick(step);
      const step = (): void => {
        if (this.failure !== undefined) return reject(this.failure);
        if (isDone() || !this.#runNext(untilMs)) return resolve();
        if (--left > 0) return next();
        left = EVENTS_PER_TURN;
        void realTurn().then(step);
      };
      next();
    });
  }

  /** Runs the next event. Returns false when there is none. */
  #runNext(untilMs: number): boolean {
    for (let event = this.#heap.first; event !== undefined && event.atMs <= untilMs; event = this.#heap.first) {
      this.#heap.pop();
      const { owner, act } = event;
      if (act === undefined || owner?.isDead === true) continue;
      if (owner?.isPaused === true) {
        owner.held.push(event);
        continue;
      }
      this.nowMs = event.atMs;
      this.events++;
      this.trace.mix(event.atMs + (owner?.ordinal ?? 0));
      this.current = owner;
      act();
      return true;
    }
    this.nowMs = untilMs;
    this.current = undefined;
    return false;
  }
}
