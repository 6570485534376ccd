import { foldName, type TapInstance, type TapPage, type TapRecord, type TapReport } from '@lictor/protocol/internal';

const MAX_RECORDS = 1000;
const MAX_INSTANCES = 10_000;
/** The indexes of a tap begin at this multiple of its start time, so that they are above those of every tap that has ended before. */
const INDEXES_PER_MS = 1000;

/** The latest records of one tap, and the instances that take part in it. Each record has an index of its own. */
export class TapBuffer {
  readonly #startedMs: number;
  readonly #records: TapRecord[] = [];
  readonly #instances = new Set<string>();
  #total = 0;
  #skipped = 0;

  constructor(startedMs: number) {
    this.#startedMs = Math.floor(startedMs);
  }

  /** The index of the latest record. */
  get index(): number {
    return this.#startedMs * INDEXES_PER_MS + this.#total;
  }

  add({ Node, Instance, Calls, Skipped }: TapReport): void {
    if (this.#instances.size < MAX_INSTANCES) this.#instances.add(keyOf({ Node, Instance }));
    // The members are named one by one, because a request may have others.
    for (const { AtMs, Kind, Source, SourcePeer, Method, Path, Status, GrpcStatus, DurationMs, Outcome, Failed, Rule } of Calls) {
      const call = { Kind, Source, SourcePeer, Method, Path, Status, GrpcStatus, DurationMs, Outcome, Failed, Rule };
      this.#records.push({ Time: new Date(AtMs).toISOString(), Node, Instance, ...call });
    }
    this.#records.splice(0, this.#records.length - MAX_RECORDS);
    this.#total += Calls.length;
    this.#skipped += Skipped;
  }

  /** Whether the instance takes part. A program that reports without an ID stands for the instances of its node. */
  has({ Node, Instance }: TapInstance): boolean {
    return this.#instances.has(keyOf({ Node, Instance })) || this.#instances.has(keyOf({ Node, Instance: '' }));
  }

  /** A new reader, whose index is 0, gets nothing from before its time. One with the index of another tap gets all that is kept. */
  pageAfter(index: number): Pick<TapPage, 'Since' | 'Records' | 'Total' | 'Skipped'> {
    const unread = index > this.index ? this.#total : this.index - index;
    const Records = index === 0 || unread === 0 ? [] : this.#records.slice(-unread);
    return { Since: new Date(this.#startedMs).toISOString(), Records, Total: this.#total, Skipped: this.#skipped };
  }
}

function keyOf({ Node, Instance }: TapInstance): string {
  return `${foldName(Node)}\0${Instance}`;
}
