import { encodeJson, escapeHtml, toBody } from './encode-json.ts';

/** Lists with no more items and text than this are written in one step. */
const SINGLE_STEP_ITEMS = 256;
const SINGLE_STEP_LENGTH = 256 * 1024;
/** Items and text written between two readings of the clock. */
const ITEMS_PER_CHECK = 32;
const LENGTH_PER_CHECK = 64 * 1024;
/** How long a slice may occupy the event loop. The whole turn should stay below 10 ms. */
const SLICE_MS = 3;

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
  if (items.length <= SINGLE_STEP_ITEMS) writer.write((written) => written < SINGLE_STEP_LENGTH);
  return writer.isDone ? toBody(writer.takeText()) : inSlices(writer);
}

async function inSlices(writer: ListWriter<unknown>): Promise<Buffer> {
  const slices: Buffer[] = [];
  do {
    await nextSlice();
    const endMs = performance.now() + SLICE_MS;
    writer.write(() => performance.now() < endMs);
    slices.push(Buffer.from(writer.takeText()));
  } while (!writer.isDone);
  return concatInSlices(slices);
}

/** Joins the slices in slices, because copying tens of megabytes would block the event loop. */
async function concatInSlices(slices: readonly Buffer[]): Promise<Buffer> {
  const [first] = slices;
  if (first !== undefined && slices.length === 1) return first;
  const whole = Buffer.allocUnsafeSlow(slices.reduce((bytes, { length }) => bytes + length, 0));
  let at = 0;
  let endMs = performance.now() + SLICE_MS;
  for (const slice of slices) {
    whole.set(slice, at);
    at += slice.length;
    if (performance.now() < endMs) continue;
    await nextSlice();
    endMs = performance.now() + SLICE_MS;
  }
  return whole;
}

/** Writes a list's text in parts of any size. */
class ListWriter<out T> {
  readonly #count: number;
  readonly #textAt: (position: number) => string;
  readonly #separator: string;
  readonly #close: string;
  #text: string;
  #position = 0;

  constructor(items: readonly T[], encode: (item: T) => string, open: string, separator: string, close: string) {
    this.#count = items.length;
    this.#textAt = (position) => encode(items[position] as T);
    this.#text = open;
    this.#separator = separator;
    this.#close = close;
  }

  get isDone(): boolean {
    return this.#position === this.#count;
  }

  /** Returns the text written since the last call. */
  takeText(): string {
    const text = this.#text;
    this.#text = '';
    return text;
  }

  /** Writes until the end, or until `mayGoOn` returns false. It is called now and then with the length of the text so far. */
  write(mayGoOn: (length: number) => boolean): void {
    let lookedAt = 0;
    while (this.#position < this.#count) {
      this.#text += this.#position === 0 ? this.#textAt(0) : this.#separator + this.#textAt(this.#position);
      this.#position++;
      if (this.#position % ITEMS_PER_CHECK !== 0 && this.#text.length - lookedAt < LENGTH_PER_CHECK) continue;
      lookedAt = this.#text.length;
      if (!mayGoOn(lookedAt)) break;
    }
    if (this.isDone) this.#text += this.#close;
  }
}

/** JSON strings contain no line ends, so every one here is layout. */
function indentItem(json: string, indent: boolean): string {
  return indent ? json.replaceAll('\n', '\n    ') : json;
}

/** The callers that wait for a slice. All agents of a process share the list, because they share the event loop. */
const waiting: (() => void)[] = [];

/** Resolves when the caller may occupy the event loop for a slice. Each turn of the loop serves one of the waiting callers, in order. */
function nextSlice(): Promise<void> {
  return new Promise((resolve) => {
    waiting.push(resolve);
    if (waiting.length === 1) setImmediate(runNextSlice);
  });
}

function runNextSlice(): void {
  waiting[0]?.();
  waiting.shift();
  if (waiting.length > 0) setImmediate(runNextSlice);
}

/** Encodes an object whose lists can be megabytes: each is encoded in slices and put in the place of an empty list. No other field may contain `[]`. */
export async function encodeWithLists(value: object, indent: boolean): Promise<Buffer> {
  const lists = Object.entries(value).filter((entry): entry is [string, object[]] => Array.isArray(entry[1]));
  const [first = '', ...rest] = encodeJson({ ...value, ...Object.fromEntries(lists.map(([key]) => [key, []])) }, indent).split('[]');
  const parts: (string | Uint8Array)[] = [first];
  for (const [position, [, items]] of lists.entries()) parts.push(await encodeList(items, (item) => item, indent), rest[position] ?? '');
  return Buffer.concat(parts.map((part) => (typeof part === 'string' ? Buffer.from(part) : part)));
}
