import { lazyValue } from '@lictor/base';
import type { Source } from './source.ts';

interface Read {
  readonly value: string;
  /** The offset after the string. */
  readonly end: number;
}

const ESCAPES: ReadonlyMap<string, string> = new Map([
  ['a', '\x07'],
  ['b', '\b'],
  ['f', '\f'],
  ['n', '\n'],
  ['r', '\r'],
  ['t', '\t'],
  ['v', '\v'],
  ['\\', '\\'],
  ['"', '"'],
]);
const ILLEGAL_ESCAPE = 'illegal char escape: a backslash is written twice';
const NUMERIC_ESCAPE = /\\(?:x([0-9a-fA-F]{2})|u([0-9a-fA-F]{4})|U([0-9a-fA-F]{8})|([0-7]{3}))/y;
/** What may follow the end marker on its line: nothing, a comma, a closing bracket or a comment. */
const AFTER_HEREDOC = /^\s*(?:$|[,\]}#]|\/[/*])/;
const heredocStartPattern = lazyValue(() => /<<(-?)([\p{L}\p{Nd}_]+)\r?\n/uy);

/** Reads a quoted string. HCL passes `${...}` through, so quotes and newlines inside it need no escape. */
export function readQuoted(source: Source, offset: number): Read {
  const { text } = source;
  const parts: string[] = [];
  let at = offset + 1;
  let from = at;
  let braces = 0;
  for (;;) {
    const char = text[at];
    if (char === undefined || ((char === '\n' || char === '\r') && braces === 0))
      throw source.errorAt(offset, 'the text that begins here is not closed: a quotation mark is missing');
    if (char === '"' && braces === 0) {
      parts.push(text.slice(from, at));
      return { value: parts.join(''), end: at + 1 };
    }
    if (braces === 0 && char === '$' && text[at + 1] === '{') {
      braces = 1;
      at += 2;
    } else if (braces > 0) {
      if (char === '{') braces += 1;
      else if (char === '}') braces -= 1;
      at += 1;
    } else if (char === '\\') {
      const escape = readEscape(source, at);
      parts.push(text.slice(from, at), escape.value);
      at = escape.end;
      from = at;
    } else at += 1;
  }
}

function readEscape(source: Source, offset: number): Read {
  const simple = ESCAPES.get(source.text[offset + 1] ?? '');
  if (simple !== undefined) return { value: simple, end: offset + 2 };
  NUMERIC_ESCAPE.lastIndex = offset;
  const match = NUMERIC_ESCAPE.exec(source.text);
  if (match === null) throw source.errorAt(offset, ILLEGAL_ESCAPE);
  const octal = match[4];
  const point = octal === undefined ? Number.parseInt(match[1] ?? match[2] ?? match[3] ?? '', 16) : Number.parseInt(octal, 8);
  if (point > 0x10ffff) throw source.errorAt(offset, ILLEGAL_ESCAPE);
  return { value: String.fromCodePoint(point), end: offset + match[0].length };
}

/**
 * Reads a heredoc. `<<END` keeps the lines unchanged; `<<-END` removes the end marker's indentation from each line if all lines have it.
 */
export function readHeredoc(source: Source, offset: number): Read {
  heredocStartPattern().lastIndex = offset;
  const start = heredocStartPattern().exec(source.text);
  if (start === null) {
    const isConflict = source.text.startsWith('<<<<<<<', offset);
    throw source.errorAt(offset, isConflict ? 'a merge conflict was left in the text' : 'heredoc anchor not found');
  }
  const marker = start[2] ?? '';
  const lines: string[] = [];
  let at = heredocStartPattern().lastIndex;
  for (;;) {
    const newline = source.text.indexOf('\n', at);
    const lineEnd = newline === -1 ? source.text.length : newline;
    const line = source.text.slice(at, lineEnd);
    // As in HCL 1, the marker can be indented.
    const trimmed = line.trimStart();
    if (trimmed.startsWith(marker) && AFTER_HEREDOC.test(trimmed.slice(marker.length))) {
      const indent = line.slice(0, line.length - trimmed.length);
      return { value: joinLines(lines, start[1] === '-' ? indent : ''), end: at + indent.length + marker.length };
    }
    if (newline === -1) throw source.errorAt(offset, 'heredoc not terminated');
    lines.push(line.endsWith('\r') ? line.slice(0, -1) : line);
    at = newline + 1;
  }
}

function joinLines(lines: readonly string[], indent: string): string {
  const strip = indent !== '' && lines.every((line) => line.startsWith(indent));
  return lines.map((line) => `${strip ? line.slice(indent.length) : line}\n`).join('');
}
