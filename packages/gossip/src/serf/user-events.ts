import { GossipError } from '../errors.ts';
import type { UserEvent } from '../types.ts';
import { EventRing } from './event-ring.ts';
import { LamportClock } from './lamport.ts';
import type { SerfOptions } from './options.ts';

/** Names go into logs, so other members refuse control characters. */
const CONTROL = /\p{Cc}/u;
/** The number of past events that a new member receives. */
const MAX_RECENT = 512;

/** User events, which every member receives once. */
export class UserEvents {
  readonly clock = new LamportClock();
  readonly #ring: EventRing<UserEvent>;
  readonly #options: SerfOptions;
  readonly #deliver: (event: UserEvent) => void;
  /** The last event of each name that is held back to be coalesced, and when the first and the last of them arrived. */
  readonly #held = new Map<string, UserEvent>();
  #firstMs = 0;
  #lastMs = 0;

  constructor(options: SerfOptions, deliver: (event: UserEvent) => void) {
    this.#ring = new EventRing(options.recentEvents, isSameEvent);
    this.#options = options;
    this.#deliver = deliver;
    this.clock.tick();
  }

  get dueMs(): number {
    const { coalesceMs, quiescentMs } = this.#options;
    return this.#held.size === 0 ? Infinity : Math.min(this.#firstMs + coalesceMs, this.#lastMs + quiescentMs);
  }

  /** @throws GossipError `too-large`, `invalid` */
  make(name: string, payload: Uint8Array, coalesce: boolean): UserEvent {
    const bytes = Buffer.byteLength(name) + payload.length;
    if (bytes > this.#options.userEventBytes)
      throw new GossipError('too-large', `user event exceeds configured limit of ${this.#options.userEventBytes} bytes before encoding`);
    if (CONTROL.test(name)) throw new GossipError('invalid', 'name of a user event must not contain control characters');
    const { time } = this.clock;
    return { time, name, payload, coalesce };
  }

  /** @returns whether the event is new, so that it must be broadcast */
  take(event: UserEvent, nowMs: number): boolean {
    this.clock.witness(event.time);
    if (!this.#ring.add(event.time, event, this.clock.time)) return false;
    if (!this.#hold(event, nowMs)) this.#deliver(event);
    return true;
  }

  tick(nowMs: number): void {
    if (nowMs < this.dueMs) return;
    for (const event of this.#held.values()) this.#deliver(event);
    this.#held.clear();
  }

  recent(): UserEvent[] {
    return this.#ring.items().slice(-MAX_RECENT);
  }

  /** Ignores events from before `time`. */
  ignoreBefore(time: number): void {
    this.#ring.minTime = Math.max(this.#ring.minTime, time);
  }

  /** @returns whether the event is held back */
  #hold(event: UserEvent, nowMs: number): boolean {
    if (!event.coalesce || this.#options.coalesceMs === 0) return false;
    if (this.#held.size === 0) this.#firstMs = nowMs;
    this.#lastMs = nowMs;
    const known = this.#held.get(event.name);
    if (known === undefined || event.time >= known.time) this.#held.set(event.name, event);
    return true;
  }
}

function isSameEvent(one: UserEvent, other: UserEvent): boolean {
  return one.name === other.name && Buffer.compare(one.payload, other.payload) === 0;
}
