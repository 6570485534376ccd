import type { Steps } from '@lictor/base';
import { SliceQueue, systemClock } from '@lictor/base/system';
import { encodeJson, escapeHtml, toBody } from './encode-json.ts';

/** A list with no more items and characters than these is encoded at once, without a promise. */
const AT_ONCE_ITEMS = 256;
const AT_ONCE_LENGTH = 256 * 1024;
/** A step of a longer list ends at the first of these two limits. */
const STEP_ITEMS = 128;
const STEP_LENGTH = 64 * 1024;

/**
 * All agents of a process share this queue, because they share the event loop. It uses the system's clock also in tests, because it measures
 * only how long the encoding has occupied the loop.
 */
const slices = new SliceQueue(systemClock, { isRoundRobin: true });

export type Body = string | Buffer;

/** Encodes a list as `encodeJson(items.map(toJson))` does. Long ones are written in slices, between which the event loop runs. */
export function encodeList<T>(items: readonly T[], toJson: (item: T) => unknown, indent: boolean): Body | Promise<Body> {
  return encodeTextList(items, (item) => encodeJson(toJson(item), indent), indent);
}

/** Like `encodeList`, for items with an encoder of their own, which returns their JSON text. */
export function encodeTextList<T>(items: readonly T[], toText: (item: T) => string, indent: boolean): Body | Promise<Body> {
  return encodeAll(items, (item) => indentItem(toText(item), indent), '[', ']', indent);
}

/** Encodes a map as `encodeJson` does, in slices when it is large. The caller removes undefined values. */
export function encodeRecord(record: Readonly<Record<string, unknown>>, indent: boolean): Body | Promise<Body> {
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
): Body | Promise<Body> {
  if (items.length === 0) return open + close;
  const writer = new ListWriter(items, encode, indent ? `${open}\n    ` : open, indent ? ',\n    ' : ',', indent ? `\n${close}` : close);
  const head = items.length <= AT_ONCE_ITEMS ? writer.write(AT_ONCE_ITEMS, AT_ONCE_LENGTH) : '';
  return writer.isDone ? toBody(head) : slices.run(writeRest(head, writer));
}

/** The parts are also joined in steps, because copying tens of megabytes at once would block the event loop. */
function* writeRest<T>(head: string, writer: ListWriter<T>): Steps<Buffer> {
  const parts = [Buffer.from(head)];
  while (!writer.isDone) {
    parts.push(Buffer.from(writer.write(STEP_ITEMS, STEP_LENGTH)));
    yield;
  }
  const whole = Buffer.allocUnsafeSlow(parts.reduce((bytes, { length }) => bytes + length, 0));
  let offset = 0;
  for (const part of parts) {
    offset += part.copy(whole, offset);
    yield;
  }
  return whole;
}

/** Writes the text of a list in parts of any size. */
class ListWriter<T> {
  readonly #items: readonly T[];
  readonly #encode: (item: T) => string;
  readonly #open: string;
  readonly #separator: string;
  readonly #close: string;
  #position = 0;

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

  /** Returns the next part, which ends after `maxItems` items or after the item that reaches `maxLength` characters. */
  write(maxItems: number, maxLength: number): string {
    const end = Math.min(this.#items.length, this.#position + maxItems);
    let text = '';
    for (; this.#position < end && text.length < maxLength; this.#position++) {
      text += (this.#position === 0 ? this.#open : this.#separator) + this.#encode(this.#items[this.#position] as T);
    }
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
  for (const [position, [, items]] of lists.entries()) parts.push(await encodeList(items, (item) => item, indent), rest[position] ?? '');
  return Buffer.concat(parts.map((part) => (typeof part === 'string' ? Buffer.from(part) : part)));
}
