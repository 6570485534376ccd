/** A token of an action, the text between `{{` and `}}`. */
export interface Token {
  readonly kind: 'text' | 'number' | 'variable' | 'field' | 'word' | 'sign';
  /** The value without quotes and escapes. */
  readonly value: string;
  /** False when it belongs to the previous token, as `.Name` does in `$x.Name`. */
  readonly isApart: boolean;
}

export type Part = { readonly text: string } | { readonly tokens: readonly Token[] };

const COMMENT = /\{\{(?:-\s+)?\/\*[^]*?\*\/(?:\s+-)?\}\}/y;
const END = /(\s+-)?\}\}/y;
const TOKENS: readonly (readonly [Token['kind'], RegExp])[] = [
  ['text', /"(?:[^"\\\n]|\\.)*"|`[^`]*`/y],
  ['number', /'(?:[^'\\]|\\.)[^']*'|[+-]?\d[\w.]*/y],
  ['variable', /\$\w*/y],
  ['field', /\.\w+/y],
  ['word', /[A-Za-z_]\w*/y],
  ['sign', /:=|[.=|(),]/y],
];

/** Splits a template into texts and actions. @throws Error for an unclosed action or an unknown token */
export function splitTemplate(template: string): readonly Part[] {
  const parts: Part[] = [];
  let position = 0;
  let mustTrim = false;
  const addText = (end: number, isTrimmed: boolean): void => {
    let text = template.slice(position, end);
    if (mustTrim) text = text.trimStart();
    if (isTrimmed) text = text.trimEnd();
    if (text !== '') parts.push({ text });
  };
  for (;;) {
    const start = template.indexOf('{{', position);
    if (start < 0) {
      addText(template.length, false);
      return parts;
    }
    const isTrimmed = /^\{\{-\s/.test(template.slice(start, start + 4));
    addText(start, isTrimmed);
    const comment = matchAt(COMMENT, template, start);
    if (comment === undefined) {
      const action = readAction(template, start + (isTrimmed ? 3 : 2));
      parts.push({ tokens: action.tokens });
      ({ end: position, mustTrim } = action);
    } else {
      position = start + comment.length;
      mustTrim = comment.endsWith('-}}');
    }
  }
}

function readAction(
  template: string,
  start: number,
): { readonly tokens: readonly Token[]; readonly end: number; readonly mustTrim: boolean } {
  const tokens: Token[] = [];
  let position = start;
  for (;;) {
    const end = matchAt(END, template, position);
    if (end !== undefined) return { tokens, end: position + end.length, mustTrim: end.includes('-') };
    const space = matchAt(/\s+/y, template, position) ?? '';
    const token = readToken(template, position + space.length);
    if (token === undefined) {
      if (template.indexOf('}}', position) < 0) throw new Error('unclosed action: {{ without }}');
      if (space === '') throw new Error(`cannot read ${JSON.stringify(template.slice(position, position + 20))}`);
      position += space.length;
      continue;
    }
    tokens.push({ ...token, isApart: space !== '' || position === start });
    position += space.length + token.length;
  }
}

function readToken(template: string, position: number): (Pick<Token, 'kind' | 'value'> & { readonly length: number }) | undefined {
  for (const [kind, pattern] of TOKENS) {
    const found = matchAt(pattern, template, position);
    if (found === undefined) continue;
    const value = kind === 'text' ? unquote(found) : found.startsWith("'") ? String(unquote(found).codePointAt(0) ?? 0) : found;
    return { kind, value, length: found.length };
  }
  return undefined;
}

function matchAt(pattern: RegExp, text: string, position: number): string | undefined {
  pattern.lastIndex = position;
  return pattern.exec(text)?.[0];
}

const ESCAPES: Readonly<Record<string, string>> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' };

/** Decodes a Go string or character with its quotes. */
function unquote(quoted: string): string {
  const inner = quoted.slice(1, -1);
  if (quoted.startsWith('`')) return inner;
  return inner.replaceAll(/\\(?:x([\da-fA-F]{2})|u([\da-fA-F]{4})|U([\da-fA-F]{8})|([0-7]{3})|(.))/g, (all, x, u, long, octal, other) => {
    const hex = (x ?? u ?? long) as string | undefined;
    const code = hex === undefined ? Number.parseInt(String(octal), 8) : Number.parseInt(hex, 16);
    if (other === undefined) return code <= 0x10ffff ? String.fromCodePoint(code) : String(all);
    return ESCAPES[String(other)] ?? String(other);
  });
}
