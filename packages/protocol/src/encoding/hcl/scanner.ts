import { lazyValue } from '@lictor/base';
import { characterHint, guessFormat, showCharacter } from './characters.ts';
import type { Source } from './source.ts';
import { readHeredoc, readQuoted } from './strings.ts';

export type Token =
  | { readonly kind: 'identifier'; readonly offset: number; readonly text: string }
  | { readonly kind: 'string' | 'heredoc'; readonly offset: number; readonly text: string }
  | { readonly kind: 'number'; readonly offset: number; readonly value: number; readonly text: string }
  | { readonly kind: 'boolean'; readonly offset: number; readonly value: boolean }
  | { readonly kind: 'punctuation'; readonly offset: number; readonly text: '{' | '}' | '[' | ']' | ',' | '=' }
  | { readonly kind: 'end'; readonly offset: number };

const SPACE = /[ \t\r\n]+/y;
/** A lone CR also ends a line. Otherwise a comment in a file with such line ends would extend to the end of the file. */
const REST_OF_LINE = /[^\r\n]*/y;
const identifierPattern = lazyValue(() => /[\p{L}_][\p{L}\p{Nd}_.-]*/uy);
const HEX = /-?0[xX][0-9a-fA-F]+/y;
const NUMBER = /-?(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?/y;
/** Text that cannot follow a number, as in `10s`, `1.2.3` or `10.0.0.0/8`. */
const numberTailPattern = lazyValue(() => /(?:[\p{L}\p{Nd}_.:%-]|\/\p{Nd})+/uy);
const PUNCTUATION = '{}[],=';

/** Splits a text into HCL 1 tokens. */
export class Scanner {
  readonly #source: Source;
  #at: number;

  constructor(source: Source) {
    this.#source = source;
    this.#at = source.text.startsWith('\uFEFF') ? 1 : 0;
  }

  /** @throws HclError */
  next(): Token {
    this.#skipSpaceAndComments();
    const { text } = this.#source;
    const offset = this.#at;
    const char = text[offset];
    if (char === undefined) return { kind: 'end', offset };
    if (PUNCTUATION.includes(char)) {
      this.#at += 1;
      return { kind: 'punctuation', offset, text: char as '{' };
    }
    if (char === '"') return { kind: 'string', offset, text: this.#take(readQuoted(this.#source, offset)) };
    if (text.startsWith('<<', offset)) return { kind: 'heredoc', offset, text: this.#take(readHeredoc(this.#source, offset)) };
    return this.#number(offset) ?? this.#word(offset);
  }

  #number(offset: number): Token | undefined {
    const match = matchAt(HEX, this.#source.text, offset) ?? matchAt(NUMBER, this.#source.text, offset);
    if (match === undefined) return undefined;
    this.#at = offset + match.length;
    const tail = matchAt(numberTailPattern(), this.#source.text, this.#at);
    if (tail !== undefined) throw this.#source.errorAt(offset, `malformed number ${match + tail}: text needs quotation marks`);
    // Number() does not accept a sign before a base prefix.
    const value = match.startsWith('-') ? -Number(match.slice(1)) : Number(match);
    return { kind: 'number', offset, value, text: match };
  }

  #word(offset: number): Token {
    const word = matchAt(identifierPattern(), this.#source.text, offset);
    if (word === undefined) throw this.#source.errorAt(offset, explainCharacter(this.#source.text, offset));
    this.#at = offset + word.length;
    if (word === 'true' || word === 'false') return { kind: 'boolean', offset, value: word === 'true' };
    return { kind: 'identifier', offset, text: word };
  }

  #take(read: { readonly value: string; readonly end: number }): string {
    this.#at = read.end;
    return read.value;
  }

  #skipSpaceAndComments(): void {
    const { text } = this.#source;
    for (;;) {
      this.#at += matchAt(SPACE, text, this.#at)?.length ?? 0;
      if (text[this.#at] === '#' || text.startsWith('//', this.#at)) {
        this.#at += matchAt(REST_OF_LINE, text, this.#at)?.length ?? 0;
      } else if (text.startsWith('/*', this.#at)) {
        const end = text.indexOf('*/', this.#at + 2);
        if (end === -1) throw this.#source.errorAt(this.#at, 'comment not terminated');
        this.#at = end + 2;
      } else return;
    }
  }
}

function matchAt(pattern: RegExp, text: string, offset: number): string | undefined {
  pattern.lastIndex = offset;
  return pattern.exec(text)?.[0];
}

function explainCharacter(text: string, offset: number): string {
  const problem = `illegal character ${showCharacter(text, offset)}`;
  const hint = explainMistake(text, offset);
  return hint === undefined ? problem : `${problem}: ${hint}`;
}

function explainMistake(text: string, offset: number): string | undefined {
  const other = guessFormat(text);
  const character = text[offset] ?? '';
  if (other === 'HTML' || (other === 'YAML' && (character === ':' || character === '-'))) return `this looks like ${other}, not HCL`;
  if (character === ':') return 'HCL has "=" between key and value';
  return '?+*/%!&|<>()'.includes(character) ? NO_EXPRESSIONS : characterHint(character);
}

/** The hint for expressions, which Terraform's HCL 2 has and HCL 1 does not. */
export const NO_EXPRESSIONS = 'there are no variables, functions or conditions here, write the value itself';
