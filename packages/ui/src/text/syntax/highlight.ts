import { refractor } from 'refractor/core';
import hcl from 'refractor/hcl';
import json from 'refractor/json';
import toml from 'refractor/toml';
import yaml from 'refractor/yaml';
import type { Language } from './language.ts';

for (const grammar of [hcl, json, toml, yaml]) refractor.register(grammar);

type Node = ReturnType<typeof refractor.highlight>['children'][number];

export type TokenKind = 'name' | 'string' | 'literal' | 'keyword' | 'comment';
export type Token = readonly [text: string, kind?: TokenKind | undefined];

/** Except for JSON, the grammars take quadratic time for a long word, such as a file in base64. A longer line therefore has no colours. */
const MAX_LINE_LENGTH = 1000;

/** Maps the classes of the grammars to the few that have a colour. */
const KINDS: Readonly<Record<string, TokenKind>> = {
  property: 'name',
  key: 'name',
  string: 'string',
  variable: 'string',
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
  const isSkipped = (line: string): boolean => language !== 'json' && line.length > MAX_LINE_LENGTH;
  const tokens = tokenize(lines.map((line) => (isSkipped(line) ? '' : line)).join('\n'), language);
  return lines.map((line, at) => (isSkipped(line) ? [[line]] : (tokens[at] ?? [])));
}

function tokenize(text: string, language: string): Token[][] {
  const lines: Token[][] = [[]];
  const visit = (node: Node, outer?: TokenKind): void => {
    if (node.type === 'element') {
      const classes = [node.properties['className']].flat();
      const kind = classes.map((name) => KINDS[String(name)]).find(Boolean) ?? outer;
      for (const child of node.children) visit(child, kind);
    } else if (node.type === 'text') {
      for (const [at, part] of node.value.split('\n').entries()) {
        if (at > 0) lines.push([]);
        if (part !== '') lines.at(-1)?.push([part, outer]);
      }
    }
  };
  for (const node of refractor.highlight(text, language).children) visit(node);
  return lines;
}
