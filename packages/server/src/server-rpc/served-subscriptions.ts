import type { ReadReply, Subscriber, Subscription } from '@lictor/protocol/internal';
import { editsBetween } from './list-edits.ts';
import type { SubscriptionChange } from './protocol.ts';

/** The most changes in one reply, which the caller applies in one turn. */
const MAX_CHANGES = 256;

class Entry implements Subscriber {
  readonly id: number;
  readonly updates: Subscription;
  /** The answer that is sent next. An entry that has changed and has none has ended. */
  unsent: ReadReply<unknown> | undefined;
  /** The value that the caller has. */
  sent: unknown;
  readonly #onChange: (entry: Entry) => void;

  constructor(id: number, updates: Subscription, onChange: (entry: Entry) => void) {
    this.id = id;
    this.updates = updates;
    this.#onChange = onChange;
  }

  onUpdate(reply: ReadReply<unknown>): void {
    this.unsent = reply;
    this.#onChange(this);
  }

  onEnd(): void {
    this.unsent = this.sent = undefined;
    this.#onChange(this);
  }
}

/** The callee's end of the subscriptions of one stream. A value crosses the stream once, however many tokens have subscribed to it. */
export class ServedSubscriptions {
  readonly #entries = new Map<number, Entry>();
  readonly #changed = new Set<Entry>();
  /** The subscription to which each value was last sent. */
  readonly #holders = new WeakMap<object, number>();
  #wake: (() => void) | undefined;

  /** The number of subscriptions, with those whose end the caller has not fetched yet. */
  get size(): number {
    return this.#entries.size;
  }

  has(id: number): boolean {
    return this.#entries.has(id);
  }

  add(id: number, first: ReadReply<unknown>, updates: Subscription): void {
    const entry = new Entry(id, updates, this.#onChange);
    this.#entries.set(id, entry);
    entry.onUpdate(first);
    updates.follow(entry);
  }

  cancel(id: number): void {
    const entry = this.#entries.get(id);
    entry?.updates.cancel();
    entry?.onEnd();
  }

  close(): void {
    for (const { updates } of this.#entries.values()) updates.cancel();
  }

  async next(): Promise<SubscriptionChange[]> {
    if (this.#changed.size === 0) await new Promise<void>((resolve) => (this.#wake = resolve));
    return Array.from(this.#changed.values().take(MAX_CHANGES), (entry) => this.#take(entry));
  }

  readonly #onChange = (entry: Entry): void => {
    this.#changed.add(entry);
    this.#wake?.();
    this.#wake = undefined;
  };

  #take(entry: Entry): SubscriptionChange {
    const { id, unsent, sent } = entry;
    this.#changed.delete(entry);
    if (unsent === undefined) {
      this.#entries.delete(id);
      return [id];
    }
    const { meta, value } = unsent;
    const holder = this.#replaceHolder(value, id);
    [entry.sent, entry.unsent] = [value, undefined];
    if (holder !== undefined) return [id, meta, holder, null];
    return Array.isArray(sent) && Array.isArray(value) ? [id, meta, id, editsBetween(sent, value)] : [id, meta, value];
  }

  /** Notes that the subscription `id` gets a value, and returns one that has it already. */
  #replaceHolder(value: unknown, id: number): number | undefined {
    if (typeof value !== 'object' || value === null) return undefined;
    const holder = this.#holders.get(value);
    this.#holders.set(value, id);
    return holder !== undefined && this.#entries.get(holder)?.sent === value ? holder : undefined;
  }
}
