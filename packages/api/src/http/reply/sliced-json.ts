import type { Steps } from '@lictor/base';
import { SliceQueue, systemClock } from '@lictor/base/system';
import { encodeJson, escapeHtml, toBody } from './encode-json.ts';

/** A list with no more items and characters than these is encoded at once, without a promise. */
const AT_ONCE_ITEMS = 256;
const AT_ONCE_LENGTH = 256 * 1024;
/** A step of a longer list ends at the first of these two limits. */
const STEP_ITEMS = 128;
const STEP_LENGTH = 64 * 1024;
/** The encoding of a list stops after this many characters, until the request has been given room for the rest. */
const LONG_LENGTH = 512 * 1024;
/** The first items may be the shortest, so no long body is estimated at less than this. */
const LONG_ESTIMATE_MIN_BYTES = 4 * 1024 * 1024;

/**
 * All agents of a process share this queue, because they share the event loop. It uses the system's clock also in tests, because it measures
 * only how long the encoding has occupied the loop.
 */
const slices = new SliceQueue(systemClock, { isRoundRobin: true });
/** Whether a list of large items was begun at once in this turn of the event loop, in which many more such requests may arrive. */
let isTurnUsed = false;

export type Body = string | Buffer;

/** A list of which only the beginning has been encoded. */
export interface LongBody {
  readonly estimatedBytes: number;
  /** Whether `encode` has been called. */
  readonly hasBegun: boolean;
  /** Frees the part that is encoded, for a request that has to wait. */
  dropBeginning(): void;
  /** Encodes the list once, however often it is called. */
  encode(): Promise<Buffer>;
}

/** Encodes a list as `encodeJson(items.map(toJson))` does. Long ones are written in slices, between which the event loop runs. */
export function encodeList<T>(items: readonly T[], toJson: (item: T) => unknown, indent: boolean): Body | Promise<Body | LongBody> {
  return encodeTextList(items, (item) => encodeJson(toJson(item), indent), indent);
}

/** Like `encodeList`, for items with an encoder of their own, which returns their JSON text. */
export function encodeTextList<T>(items: readonly T[], toText: (item: T) => string, indent: boolean): Body | Promise<Body | LongBody> {
  return encodeAll(items, (item) => indentItem(toText(item), indent), '[', ']', indent);
}

/** Encodes a map as `encodeJson` does, in slices when it is large. The caller removes undefined values. */
export function encodeRecord(record: Readonly<Record<string, unknown>>, indent: boolean): Body | Promise<Body | LongBody> {
  const colon = indent ? ': ' : ':';
  const entry = (key: string): string => escapeHtml(JSON.stringify(key)) + colon + indentItem(encodeJson(record[key], indent), indent);
  return encodeAll(Object.keys(record), entry, '{', '}', indent);
}

function encodeAll<T>(
  items: readonly T[],
  encode: (item: T) => string,
  open: string,
  close: string,
  indent: boolean,
): Body | Promise<Body | LongBody> {
  if (items.length === 0) return open + close;
  const createWriter = (): ListWriter<T> =>
    new ListWriter(items, encode, indent ? `${open}\n    ` : open, indent ? ',\n    ' : ',', indent ? `\n${close}` : close);
  const writer = createWriter();
  const head = items.length <= AT_ONCE_ITEMS && !isTurnUsed ? writer.write(AT_ONCE_ITEMS, AT_ONCE_LENGTH) : '';
  if (writer.isDone) return toBody(head);
  if (head !== '') {
    isTurnUsed = true;
    setImmediate(() => (isTurnUsed = false));
  }
  return slices.run(writeUnlessLong(writer, [Buffer.from(head)], createWriter));
}

function* writeUnlessLong<T>(writer: ListWriter<T>, parts: Buffer[], createWriter: () => ListWriter<T>): Steps<Buffer | LongBody> {
  yield* writeParts(writer, parts, LONG_LENGTH);
  if (writer.isDone) return yield* join(parts);
  let whole: Promise<Buffer> | undefined;
  return {
    estimatedBytes: Math.max(LONG_ESTIMATE_MIN_BYTES, writer.estimatedLength),
    get hasBegun() {
      return whole !== undefined;
    },
    dropBeginning: () => void ([writer, parts] = [createWriter(), []]),
    encode: () => (whole ??= slices.run(writeRest(writer, parts))),
  };
}

function* writeRest<T>(writer: ListWriter<T>, parts: Buffer[]): Steps<Buffer> {
  yield* writeParts(writer, parts, Infinity);
  return yield* join(parts);
}

function* writeParts<T>(writer: ListWriter<T>, parts: Buffer[], untilLength: number): Steps<void> {
  while (!writer.isDone && writer.length < untilLength) {
    parts.push(Buffer.from(writer.write(STEP_ITEMS, STEP_LENGTH)));
    yield;
  }
}

/** Empties `parts` into one buffer. That takes steps too, because copying tens of megabytes at once would block the event loop. */
function* join(parts: Buffer[]): Steps<Buffer> {
  const whole = Buffer.allocUnsafeSlow(parts.reduce((bytes, { length }) => bytes + length, 0));
  let offset = 0;
  for (const part of parts.splice(0)) {
    offset += part.copy(whole, offset);
    yield;
  }
  return whole;
}

/** Finishes a body without asking for room. */
export async function wholeBody(encoding: Body | Promise<Body | LongBody>): Promise<Body> {
  const body = await encoding;
  return isLongBody(body) ? body.encode() : body;
}

export function isLongBody(body: Body | LongBody): body is LongBody {
  return typeof body === 'object' && 'encode' in body;
}

/** Writes the text of a list in parts of any size. */
class ListWriter<T> {
  readonly #items: readonly T[];
  readonly #encode: (item: T) => string;
  readonly #open: string;
  readonly #separator: string;
  readonly #close: string;
  #position = 0;
  /** The number of characters written so far. */
  length = 0;

  constructor(items: readonly T[], encode: (item: T) => string, open: string, separator: string, close: string) {
    this.#items = items;
    this.#encode = encode;
    this.#open = open;
    this.#separator = separator;
    this.#close = close;
  }

  get isDone(): boolean {
    return this.#position === this.#items.length;
  }

  get estimatedLength(): number {
    return Math.ceil((this.length / this.#position) * this.#items.length);
  }

  /** Returns the next part, which ends after `maxItems` items or after the item that reaches `maxLength` characters. */
  write(maxItems: number, maxLength: number): string {
    const end = Math.min(this.#items.length, this.#position + maxItems);
    let text = '';
    for (; this.#position < end && text.length < maxLength; this.#position++) {
      text += (this.#position === 0 ? this.#open : this.#separator) + this.#encode(this.#items[this.#position] as T);
    }
    this.length += text.length;
    return this.isDone ? text + this.#close : text;
  }
}

/** JSON strings contain no line ends, so every one here is layout. */
function indentItem(json: string, indent: boolean): string {
  return indent ? json.replaceAll('\n', '\n    ') : json;
}

/** Encodes an object whose lists can be megabytes: each is encoded in slices and put in the place of an empty list. No other field may contain `[]`. */
export async function encodeWithLists(value: object, indent: boolean): Promise<Buffer> {
  const lists = Object.entries(value).filter((entry): entry is [string, object[]] => Array.isArray(entry[1]));
  const [first = '', ...rest] = encodeJson({ ...value, ...Object.fromEntries(lists.map(([key]) => [key, []])) }, indent).split('[]');
  const parts: (string | Uint8Array)[] = [first];
  for (const [position, [, items]] of lists.entries())
    parts.push(await wholeBody(encodeList(items, (item) => item, indent)), rest[position] ?? '');
  return Buffer.concat(parts.map((part) => (typeof part === 'string' ? Buffer.from(part) : part)));
}
