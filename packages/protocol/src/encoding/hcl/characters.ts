import { lazyValue } from '@lictor/base';

const invisiblePattern = lazyValue(() => /[\p{C}\p{Z}]/u);
const TYPOGRAPHIC_DASHES = '\u2010\u2011\u2012\u2013\u2014\u2212';
const TYPOGRAPHIC_QUOTES = '\u2018\u2019\u201A\u201C\u201D\u201E\u00AB\u00BB';

/** The character at `offset` in quotation marks, or its code point when it is invisible: `U+00A0`. */
export function showCharacter(text: string, offset: number): string {
  const point = text.codePointAt(offset) ?? 0;
  const character = String.fromCodePoint(point);
  if (character === '\n') return 'line end';
  return invisiblePattern().test(character) ? `U+${point.toString(16).toUpperCase().padStart(4, '0')}` : JSON.stringify(character);
}

/** A hint for characters that word processors, web pages or other languages use where HCL and JSON do not allow them. */
export function characterHint(character: string | undefined): string | undefined {
  if (character === undefined || character === '') return undefined;
  if (character === "'" || character === '`') return 'text stands in double quotation marks (")';
  if (TYPOGRAPHIC_QUOTES.includes(character)) return 'typographic quotation mark, write a straight one (")';
  if (TYPOGRAPHIC_DASHES.includes(character)) return 'typographic dash, write a plain one (-)';
  if (character === ';' || character === '\0') return 'remove it';
  if (character === ' ' || !invisiblePattern().test(character)) return undefined;
  if (/\p{Z}/u.test(character)) return 'a special space, write an ordinary one';
  return /\p{Cf}/u.test(character) ? 'an invisible character, remove it' : undefined;
}

/** A hint for words that are values in other languages. */
export function wordHint(word: string): string | undefined {
  const lower = word.toLowerCase();
  if (lower === 'true' || lower === 'yes' || lower === 'on') return 'write true';
  if (lower === 'false' || lower === 'no' || lower === 'off') return 'write false';
  return lower === 'null' || lower === 'nil' || lower === 'none' ? 'leave the key out' : undefined;
}

/** Guesses the format of a text that was given as another format. */
export function guessFormat(text: string): 'HCL' | 'YAML' | 'HTML' | undefined {
  const start = text.slice(0, 4096).replace(/^\uFEFF/, '');
  if (/^\s*<(?:!doctype|html|\?xml)/i.test(start)) return 'HTML';
  if (/^(?:---|[\w-]+:)[ \t\r]*$|^[ \t]*- ["'\w]/m.test(start)) return 'YAML';
  return /^\s*(?:(?:#|\/\/)[^\n]*\n\s*)*[\w-]+\s*(?:"[^"]*"\s*)?[={]/.test(start) ? 'HCL' : undefined;
}
