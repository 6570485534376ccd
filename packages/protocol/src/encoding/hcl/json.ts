import { isObject } from '@lictor/base';
import { characterHint, guessFormat, showCharacter, wordHint } from './characters.ts';
import { createDocument, type HclDocument, type InputDocument, Positions, RepeatedValues } from './document.ts';
import { type JsonOptions, type ParseOptions, Source } from './source.ts';

const NUMBER = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
const SPACE = /[ \t\r\n]*/y;
/** Matches strings without escapes and control characters, which are most. */
const PLAIN_STRING = /"([^"\\\p{Cc}]*)"/uy;
const LITERALS: ReadonlyMap<string, unknown> = new Map([
  ['true', true],
  ['false', false],
  ['null', null],
]);
const ESCAPES: ReadonlyMap<string, string> = new Map([
  ['"', '"'],
  ['\\', '\\'],
  ['/', '/'],
  ['b', '\b'],
  ['f', '\f'],
  ['n', '\n'],
  ['r', '\r'],
  ['t', '\t'],
]);

/**
 * Parses a JSON object (RFC 8259) with the position of every value, for configuration files. Unlike JSON.parse, it rejects duplicate keys,
 * which parsers resolve differently, and returns objects with a null prototype.
 * @throws HclError with line and column
 */
export function parseJsonWithPositions(text: string, options: ParseOptions = {}): HclDocument {
  const source = new Source(text, options);
  const document = new JsonParser(source, false).parseDocument();
  if (isObject(document.value)) return document as HclDocument;
  throw source.errorAt(text.length - text.trimStart().length, 'expected an object at the top level');
}

/** Like `parseJsonWithPositions`, but the top level can be any value. @throws HclError with line and column */
export function parseJsonValue(text: string, { bigIntegers = false, ...options }: JsonOptions = {}): InputDocument {
  return new JsonParser(new Source(text, options), bigIntegers).parseDocument();
}

class JsonParser {
  readonly #source: Source;
  readonly #bigIntegers: boolean;
  readonly #positions = new Positions();
  /** Offsets of the braces and brackets that are open. */
  readonly #open: number[] = [];
  #at: number;

  constructor(source: Source, bigIntegers: boolean) {
    this.#source = source;
    this.#bigIntegers = bigIntegers;
    this.#at = source.text.startsWith('\uFEFF') ? 1 : 0;
  }

  parseDocument(): InputDocument {
    this.#skipSpace();
    const root: Record<string, unknown> = {};
    const value = this.#parseValue(0, root, 'value');
    this.#skipSpace();
    if (this.#at < this.#source.text.length) throw this.#unexpected('after top-level value');
    return createDocument(this.#source, value, this.#positions);
  }

  /** `container` and `key` are the place where the value will be stored. */
  #parseValue(depth: number, container: object, key: string | number): unknown {
    this.#source.checkDepth(depth, this.#at);
    const { text } = this.#source;
    const start = text[this.#at];
    if (start === '{') return this.#parseObject(depth);
    if (start === '[') return this.#parseList(depth);
    if (start === '"') return this.#parseString();
    for (const [word, value] of LITERALS) {
      if (!text.startsWith(word, this.#at)) continue;
      this.#at += word.length;
      return value;
    }
    NUMBER.lastIndex = this.#at;
    const literal = NUMBER.exec(text)?.[0];
    if (literal === undefined) throw this.#unexpected('looking for beginning of value');
    const value = Number(literal);
    const isBigInteger = this.#bigIntegers && !Number.isSafeInteger(value) && /^-?\d+$/.test(literal);
    if (!isBigInteger) this.#source.checkNumber(value, literal, this.#at);
    this.#at = NUMBER.lastIndex;
    this.#positions.recordNumber(container, key, value, literal);
    return isBigInteger ? BigInt(literal) : value;
  }

  #parseObject(depth: number): Record<string, unknown> {
    const out = Object.create(null) as Record<string, unknown>;
    this.#open.push(this.#at);
    this.#at += 1;
    this.#skipSpace();
    if (this.#close('}')) return out;
    for (;;) {
      this.#skipSpace();
      const keyAt = this.#at;
      if (this.#source.text[keyAt] !== '"') throw this.#unexpected('looking for beginning of object key string');
      const key = this.#parseString();
      this.#source.countKey(keyAt);
      if (key in out) this.#source.tolerate(keyAt, `duplicate key ${JSON.stringify(key)}`);
      this.#skipSpace();
      if (!this.#take(':')) throw this.#unexpected('after object key');
      this.#skipSpace();
      this.#positions.record(out, key, keyAt);
      const value = this.#parseValue(depth + 1, out, key);
      out[key] = key in out ? this.#repeat(out[key], value, keyAt) : value;
      this.#skipSpace();
      if (this.#close('}')) return out;
      if (!this.#take(',')) throw this.#unexpected('after object key:value pair');
      if (this.#closeAfterComma('}')) return out;
    }
  }

  #repeat(earlier: unknown, value: unknown, offset: number): RepeatedValues {
    const values = earlier instanceof RepeatedValues ? earlier : RepeatedValues.of(earlier);
    this.#positions.record(values, values.length, offset);
    values.push(value);
    return values;
  }

  #closeAfterComma(char: string): boolean {
    if (!this.#source.isTolerant) return false;
    const commaAt = this.#at - 1;
    this.#skipSpace();
    const isClosed = this.#close(char);
    if (isClosed) this.#source.tolerate(commaAt, 'a comma after the last member');
    return isClosed;
  }

  #parseList(depth: number): unknown[] {
    const out: unknown[] = [];
    this.#open.push(this.#at);
    this.#at += 1;
    this.#skipSpace();
    if (this.#close(']')) return out;
    for (;;) {
      this.#skipSpace();
      this.#source.countKey(this.#at);
      this.#positions.record(out, out.length, this.#at);
      out.push(this.#parseValue(depth + 1, out, out.length));
      this.#skipSpace();
      if (this.#close(']')) return out;
      if (!this.#take(',')) throw this.#unexpected('after array element');
      if (this.#closeAfterComma(']')) return out;
    }
  }

  #parseString(): string {
    const { text } = this.#source;
    PLAIN_STRING.lastIndex = this.#at;
    const plain = PLAIN_STRING.exec(text)?.[1];
    if (plain !== undefined) {
      this.#at = PLAIN_STRING.lastIndex;
      return plain;
    }
    this.#at += 1;
    let from = this.#at;
    const parts: string[] = [];
    for (;;) {
      const char = text.charCodeAt(this.#at);
      if (Number.isNaN(char)) throw this.#unexpected('in string literal');
      if (char === 0x22) {
        parts.push(text.slice(from, this.#at));
        this.#at += 1;
        return parts.length === 1 ? (parts[0] ?? '') : parts.join('');
      }
      if (char < 0x20) throw this.#unexpected('in string literal');
      if (char !== 0x5c) {
        this.#at += 1;
        continue;
      }
      parts.push(text.slice(from, this.#at), this.#parseEscape());
      from = this.#at;
    }
  }

  #parseEscape(): string {
    const { text } = this.#source;
    const letter = text[this.#at + 1] ?? '';
    const simple = ESCAPES.get(letter);
    if (simple !== undefined) {
      this.#at += 2;
      return simple;
    }
    const digits = text.slice(this.#at + 2, this.#at + 6);
    if (letter !== 'u' || !/^[0-9a-fA-F]{4}$/.test(digits)) throw this.#unexpected('in string escape code');
    this.#at += 6;
    return String.fromCharCode(Number.parseInt(digits, 16));
  }

  #close(char: string): boolean {
    const isClosed = this.#take(char);
    if (isClosed) this.#open.pop();
    return isClosed;
  }

  #take(char: string): boolean {
    if (this.#source.text[this.#at] !== char) return false;
    this.#at += 1;
    return true;
  }

  #skipSpace(): void {
    if (this.#source.text.charCodeAt(this.#at) > 0x20) return;
    SPACE.lastIndex = this.#at;
    SPACE.exec(this.#source.text);
    this.#at = SPACE.lastIndex;
  }

  #unexpected(where: string): Error {
    const { text } = this.#source;
    if (this.#at >= text.length) {
      const open = this.#open.at(-1);
      const place =
        open === undefined
          ? text.trim() === ''
            ? ': the text is empty'
            : ''
          : `: the ${text[open]} in line ${this.#source.positionOf(open).line} is not closed`;
      return this.#source.errorAt(this.#at, `unexpected end of JSON input${place}`);
    }
    const hint = (this.#open.length === 0 ? explainStart(text, where) : undefined) ?? explain(text, this.#at, where);
    const problem = `invalid character ${showCharacter(text, this.#at)} ${where}`;
    return this.#source.errorAt(this.#at, hint === undefined ? problem : `${problem}: ${hint}`);
  }
}

/** A hint for errors at the start of a text, which usually has another format. */
function explainStart(text: string, where: string): string | undefined {
  const isFirst = where === 'looking for beginning of value';
  const other = isFirst ? (guessFormat(text) ?? (/^\s*[\w-]+:\s/.test(text) ? 'YAML' : undefined)) : undefined;
  if (other !== undefined) return `this looks like ${other}, not JSON`;
  return where === 'after top-level value' && /^\uFEFF?\s*"/.test(text) ? 'the text must begin with {' : undefined;
}

/** A hint for common mistakes that says what to change. */
function explain(text: string, at: number, where: string): string | undefined {
  const character = text[at] ?? '';
  const general = characterHint(character);
  if (general !== undefined) return general;
  if (character === '#' || /^\/[/*]/.test(text.slice(at, at + 2))) return 'JSON has no comments';
  switch (where) {
    case 'in string literal':
      if (character === '\t') return 'write \\t for a tab';
      return character === '\n' || character === '\r' ? 'the text is not closed' : undefined;
    case 'in string escape code':
      return 'a backslash is written twice';
    case 'after object key':
      return character === '=' ? 'JSON has ":" between key and value' : undefined;
    case 'after object key:value pair':
    case 'after array element':
      return /["\w[{-]/.test(character) ? 'a comma is missing before it' : undefined;
    case 'after top-level value':
      return character === '{' || character === '[' ? 'the text holds more than one document' : undefined;
    default:
      if (character === '}' || character === ']')
        return /,\s*$/.test(text.slice(Math.max(0, at - 200), at)) ? 'remove the comma before it' : undefined;
      if (!/\p{L}/u.test(character)) return undefined;
      return (
        (where.endsWith('value') ? wordHint(/^\w+/.exec(text.slice(at, at + 8))?.[0] ?? '') : undefined) ?? 'text needs quotation marks'
      );
  }
}
