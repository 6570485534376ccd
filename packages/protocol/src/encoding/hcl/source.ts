import { HclError, type SourcePosition } from './hcl-error.ts';

/** Limits for configuration texts, because hostile ones can have millions of keys or levels. */
export const MAX_TEXT_LENGTH = 4 * 1024 * 1024;
export const MAX_DEPTH = 64;
export const MAX_KEYS = 200_000;

export interface ParseOptions {
  /** The file name for error messages. Default: none. */
  readonly filename?: string;
  /** Disables the limits for length and keys, for data of the user who runs the command. Depth is still limited. Default: false. */
  readonly isUnbounded?: boolean;
  /**
   * Accepts two faults that HCL 1 accepts in JSON, a repeated key and a trailing comma, and is called for each. Default: both are errors.
   */
  readonly tolerate?: (error: HclError) => void;
}

export interface JsonOptions extends ParseOptions {
  /** Integers beyond 2^53 become bigints instead of the nearest number. Default: false. */
  readonly bigIntegers?: boolean;
}

/** The text being parsed, with its line table and the counters for the limits. */
export class Source {
  readonly text: string;
  readonly filename: string;
  readonly #isUnbounded: boolean;
  readonly #tolerate: ParseOptions['tolerate'];
  #lineStarts: number[] | undefined;
  #keys = 0;

  /** @throws HclError when the text is too long */
  constructor(text: string, options: ParseOptions) {
    this.text = text;
    this.filename = options.filename ?? '';
    this.#isUnbounded = options.isUnbounded ?? false;
    this.#tolerate = options.tolerate;
    if (text.length > MAX_TEXT_LENGTH && !this.#isUnbounded)
      throw new HclError(`text exceeds ${MAX_TEXT_LENGTH} characters`, { line: 1, column: 1 }, this.filename);
  }

  positionOf(offset: number): SourcePosition {
    this.#lineStarts ??= findLineStarts(this.text);
    let low = 0;
    let high = this.#lineStarts.length - 1;
    while (low < high) {
      const middle = (low + high + 1) >>> 1;
      if ((this.#lineStarts[middle] ?? 0) <= offset) low = middle;
      else high = middle - 1;
    }
    return { line: low + 1, column: offset - (this.#lineStarts[low] ?? 0) + 1 };
  }

  isSameLine(from: number, to: number): boolean {
    return !/[\r\n]/.test(this.text.slice(from, to));
  }

  errorAt(offset: number, reason: string, key = ''): HclError {
    return new HclError(reason, this.positionOf(offset), this.filename, key);
  }

  get isTolerant(): boolean {
    return this.#tolerate !== undefined;
  }

  /** @throws HclError unless the caller tolerates it */
  tolerate(offset: number, reason: string): void {
    const error = this.errorAt(offset, reason);
    if (this.#tolerate === undefined) throw error;
    this.#tolerate(error);
  }

  /** @throws HclError for an integer that would lose digits and for a number out of range */
  checkNumber(value: number, literal: string, offset: number, key = ''): void {
    if (!Number.isFinite(value)) throw this.errorAt(offset, `number ${literal} is out of range`, key);
    const isExact = Number.isSafeInteger(value) || !/^-?\d+$/.test(literal) || String(value) === literal;
    if (!isExact) throw this.errorAt(offset, `number ${literal} would lose digits: put it in quotation marks`, key);
  }

  /** @throws HclError when the text has more keys than `MAX_KEYS` */
  countKey(offset: number): void {
    this.#keys += 1;
    if (this.#keys > MAX_KEYS && !this.#isUnbounded) throw this.errorAt(offset, `more than ${MAX_KEYS} keys`);
  }

  /** @throws HclError when values nest deeper than `MAX_DEPTH` */
  checkDepth(depth: number, offset: number): void {
    if (depth > MAX_DEPTH) throw this.errorAt(offset, `nested deeper than ${MAX_DEPTH} levels`);
  }
}

/** Lines end with LF, CR LF or CR. */
function findLineStarts(text: string): number[] {
  return [0, ...Array.from(text.matchAll(/\r\n?|\n/g), (end) => end.index + end[0].length)];
}
