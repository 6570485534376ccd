import { foldKey } from '../fold-key.ts';
import type { InputPlace } from '../input-error.ts';
import type { Source } from './source.ts';

export type InputPath = readonly (string | number)[];

/** A decoded text with the positions of its values. All objects have a null prototype. */
export interface InputDocument<T = unknown> {
  /** The decoded value. HCL blocks are lists of objects, as in HCL 1. */
  readonly value: T;
  /**
   * `value` in the structure that JSON would have: a single HCL block is an object; only repeated blocks and lists in the text are lists.
   */
  readonly plain: T;
  /**
   * The line of the value at `path`. Keys can be spelled as in the text or as in the API (`ServiceID` finds `service_id`), and the index 0
   * of a single block can be omitted. For an unknown path it returns the line of the nearest known parent, or undefined.
   */
  lineOf(path: InputPath): number | undefined;
  /** File, line and column of the value at `path`, and the path in the spelling of the text. */
  placeOf(path: InputPath): InputPlace;
  /** The number at `path` as it was typed, when JavaScript would format it differently: `1.10`. */
  literalOf(path: InputPath): string | undefined;
}

/** A decoded configuration text. */
export type HclDocument = InputDocument<Record<string, unknown>>;

/** The values of a key that a JSON object has more than once, in the order of the text. */
export class RepeatedValues extends Array<unknown> {}

/** The offsets and spellings of the members of every object and list, recorded by the parsers. */
export class Positions {
  readonly #offsets = new Map<object, Map<string, number>>();
  readonly #literals = new Map<object, Map<string, string>>();
  readonly #blockLists = new Set<object>();

  record(container: object, key: string | number, offset: number): void {
    noteFirst(this.#offsets, container, key, offset);
  }

  recordNumber(container: object, key: string | number, value: number, literal: string): void {
    if (String(value) !== literal) noteFirst(this.#literals, container, key, literal);
  }

  recordBlockList(list: object): void {
    this.#blockLists.add(list);
  }

  offsetOf(container: object, key: string): number | undefined {
    return this.#offsets.get(container)?.get(key);
  }

  literalOf(container: object, key: string): string | undefined {
    return this.#literals.get(container)?.get(key);
  }

  isBlockList(list: object): boolean {
    return this.#blockLists.has(list);
  }
}

function noteFirst<T>(notes: Map<object, Map<string, T>>, container: object, key: string | number, note: T): void {
  let members = notes.get(container);
  if (members === undefined) {
    members = new Map();
    notes.set(container, members);
  }
  const name = String(key);
  if (!members.has(name)) members.set(name, note);
}

export function createDocument<T>(source: Source, value: T, positions: Positions): InputDocument<T> {
  let plain: T | undefined;
  return {
    value,
    // Computed on demand, because most callers only need the value.
    get plain() {
      plain ??= unwrapBlocks(value, positions) as T;
      return plain;
    },
    lineOf: (path) => {
      const { offset } = follow(value, positions, path);
      return offset === undefined ? undefined : source.positionOf(offset).line;
    },
    placeOf: (path) => {
      const { offset, key } = follow(value, positions, path);
      return { file: source.filename, key, ...(offset === undefined ? {} : source.positionOf(offset)) };
    },
    literalOf: (path) => follow(value, positions, path).literal,
  };
}

function unwrapBlocks(value: unknown, positions: Positions): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) {
    const items = value.map((item: unknown) => unwrapBlocks(item, positions));
    return items.length === 1 && positions.isBlockList(value) ? items[0] : items;
  }
  const out = Object.create(null) as Record<string, unknown>;
  for (const [key, member] of Object.entries(value)) out[key] = unwrapBlocks(member, positions);
  return out;
}

interface Followed {
  readonly offset: number | undefined;
  readonly literal: string | undefined;
  /** The whole path, in the spelling of the text where the text contains it. */
  readonly key: string;
}

function follow(root: unknown, positions: Positions, path: InputPath): Followed {
  let current = root;
  let offset: number | undefined;
  let literal: string | undefined;
  let key = '';
  for (const step of path) {
    if (Array.isArray(current) && current.length === 1 && !isIndex(step)) current = current[0] as unknown;
    const container = typeof current === 'object' && current !== null ? current : undefined;
    const name = container === undefined ? undefined : matchKey(container, String(step));
    key = appendStep(key, name ?? step, container);
    literal = undefined;
    if (container === undefined || name === undefined) {
      current = undefined;
      continue;
    }
    offset = positions.offsetOf(container, name) ?? offset;
    literal = positions.literalOf(container, name);
    current = (container as Record<string, unknown>)[name];
  }
  return { offset, literal, key };
}

function isIndex(step: string | number): boolean {
  return /^\d+$/.test(String(step));
}

function appendStep(key: string, step: string | number, container: object | undefined): string {
  if (isIndex(step) && (container === undefined || Array.isArray(container))) return `${key}[${step}]`;
  return key === '' ? String(step) : `${key}.${step}`;
}

function matchKey(container: object, step: string): string | undefined {
  if (Object.hasOwn(container, step)) return step;
  const folded = foldKey(step);
  return Object.keys(container).find((key) => foldKey(key) === folded);
}
