import { refractor } from 'refractor/core';
import json from 'refractor/json';
import toml from 'refractor/toml';
import yaml from 'refractor/yaml';
import type { Language, Token, TokenKind } from './language.ts';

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

for (const grammar of [json, toml, yaml]) refractor.register(grammar);

type Node = ReturnType<typeof refractor.highlight>['children'][number];

/** The grammars of YAML and TOML take quadratic time for a long word, such as a file in base64. A longer line therefore has no colours. */
const MAX_LINE_LENGTH = 1000;

/** Maps the classes of the grammars to the few that have a colour. */
const KINDS: Readonly<Record<string, TokenKind>> = {
  property: 'name',
  key: 'name',
  string: 'string',
  number: 'literal',
  boolean: 'literal',
  null: 'literal',
  datetime: 'literal',
  keyword: 'keyword',
  table: 'keyword',
  tag: 'keyword',
  important: 'keyword',
  comment: 'comment',
};

/** Splits a text into lines of tokens, which together are the text without its line feeds. */
export function highlight(text: string, language: Exclude<Language, 'text'>): Token[][] {
  const lines = text.split('\n');
  const isSkipped = (line: string): boolean => (language === 'yaml' || language === 'toml') && line.length > MAX_LINE_LENGTH;
  const kept = lines.map((line) => (isSkipped(line) ? '' : line)).join('\n');
  const tokens = intoLines(language === 'hcl' ? hclTokens(kept) : tokensOf(refractor.highlight(kept, language).children));
  return lines.map((line, at) => (isSkipped(line) ? [[line]] : (tokens[at] ?? [])));
}

function* tokensOf(nodes: readonly Node[], outer?: TokenKind): Generator<Token> {
  for (const node of nodes) {
    if (node.type === 'text') yield [node.value, outer];
    if (node.type !== 'element') continue;
    const classes = [node.properties['className']].flat();
    yield* tokensOf(node.children, classes.map((name) => KINDS[String(name)]).find(Boolean) ?? outer);
  }
}

function intoLines(tokens: Iterable<Token>): Token[][] {
  const lines: Token[][] = [[]];
  for (const [text, kind] of tokens) {
    for (const [at, part] of text.split('\n').entries()) {
      if (at > 0) lines.push([]);
      if (part !== '') lines.at(-1)?.push([part, kind]);
    }
  }
  return lines;
}

/** Splits HCL into tokens, which together are the text. */
function* hclTokens(text: string): Generator<Token> {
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
