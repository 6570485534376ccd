import type { Token, TokenKind } from './language.ts';

/**
 * The first pattern that matches wins. A comment, heredoc or string that is not closed still matches, and a word is always taken whole, so the
 * time is linear. Prism's grammar searches again from each unclosed one, and a stored value could stall its reader's tab. The scanner in
 * `@lictor/protocol` does not serve here, because it skips comments and stops at the first fault, and a text that is being typed has faults.
 */
const PATTERNS: readonly (readonly [RegExp, TokenKind?])[] = [
  [/(?:\/\/|#).*|\/\*[^]*?(?:\*\/|$)/y, 'comment'],
  [/<<-?(\w+)(?=\n)[^]*?(?:\n[ \t]*\1(?!.)|$)/y, 'string'],
  [/(?:"(?:\\.|[^\\"\n])*"|[\w.-]+)(?=[ \t]*=(?!=))/y, 'name'],
  [/"(?:\\.|[^\\"\n])*"?/y, 'string'],
  [/(?:true|false|null|-?(?:0x[\da-f]+|\d+(?:\.\d+)?(?:e[+-]?\d+)?))(?![\w.-])/iy, 'literal'],
  [/[\w-]+(?=(?:[ \t]+"[^"\n]*")*[ \t]*\{)/y, 'keyword'],
  [/[\w.-]+|\s+|[^]/y],
];

/** Splits HCL into tokens, which together are the text. */
export function* hclTokens(text: string): Generator<Token> {
  for (let at = 0; at < text.length; ) {
    for (const [pattern, kind] of PATTERNS) {
      pattern.lastIndex = at;
      if (!pattern.test(text)) continue;
      yield [text.slice(at, pattern.lastIndex), kind];
      at = pattern.lastIndex;
      break;
    }
  }
}
