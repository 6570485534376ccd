// This file turns the help of commands into the part "Commands" of docs/reference/cli.md.
import { relative } from 'node:path/posix';
import { wrap } from '../framework/help.ts';
import { tenancyFlags } from '../framework/http-flags.ts';

/** Returns the title of a page, whose path is relative to the repository. */
type TitleOf = (page: string) => string;

const PAGE_WIDTH = 160;
const FLAG = /^ {2}(-([\w-]+).*)((?:\n {5}.*)*)/gm;
/** Lines that are indented more than prose, with the empty lines between them. */
const EXAMPLES = /^( {4}.*(?:\n+ {4}.*)*)/m;
/** A span of code or a link, which the texts of the agent's options have; a quoted command; a setting; or a word without the punctuation around it. */
const TOKEN = /`[^`]+`|\[[^\]]+\]\([^)]+\)|"lictor [^"]+"|[\w.]+ = \w+|[^\s(]*[^\s.,;:)]/g;
/** Flags, URLs, and words with a character that Markdown or HTML would interpret. */
const LITERAL = /^[-+#]|[<>*_{}[\]\\$~@]|:\/\//;
const PAGE = /^(?:docs|deploy)\/\S+\.md$/;

/** Formats one command. The flags that all clients of the HTTP API share are left out, because the page describes them once. */
export function formatCommandReference(name: string, help: string, titleOf: TitleOf): string {
  const [description = ''] = help.split(/\n\n(?:HTTP API|Command) Options\n/);
  const [usage = '', ...paragraphs] = description.split('\n\n');
  const parts = paragraphs.join('\n\n').split(EXAMPLES);
  return [
    `### \`lictor ${name}\``,
    fence('text', usage.replaceAll(/^(?:Usage: | {7})/gm, '')),
    ...parts.flatMap((part, position) => (position % 2 === 0 ? formatProse(part, titleOf) : formatExamples(part))),
    formatFlags(help, titleOf),
  ]
    .filter((block) => block !== '')
    .join('\n\n');
}

function formatProse(text: string, titleOf: TitleOf): string[] {
  return text.split('\n\n').map((paragraph) => wrap(toMarkdown(paragraph, titleOf), PAGE_WIDTH).join('\n'));
}

function formatExamples(text: string): string {
  const indent = text.search(/\S/);
  const lines = text.split(/\n+/).map((line) => line.slice(indent).replace(/^\$ /, ''));
  return fence(text[indent] === '$' ? 'sh' : 'text', lines.join('\n'));
}

function formatFlags(help: string, titleOf: TitleOf): string {
  const [before = '', own = ''] = help.split('\nCommand Options\n');
  const isClient = before.includes('\nHTTP API Options\n');
  const rows = [...own.matchAll(FLAG)]
    .filter(([, , name = '']) => !(isClient && name in tenancyFlags))
    .map(([, flag = '', , text = '']) => [`\`${flag}\``, toMarkdown(text, titleOf)].map((cell) => cell.replaceAll('|', '\\|')));
  return rows.length === 0 ? '' : ['| flag | meaning |', '|---|---|', ...rows.map((cells) => `| ${cells.join(' | ')} |`)].join('\n');
}

function toMarkdown(text: string, titleOf: TitleOf): string {
  const line = text.trim().replaceAll(/\s+/g, ' ');
  return line.replaceAll(TOKEN, (token) => {
    if (token.includes('`') || token.includes('](')) return token;
    if (token.startsWith('"lictor ')) return `\`${token.slice(1, -1)}\``;
    if (PAGE.test(token)) return `[${titleOf(token)}](${relative('/docs/reference', `/${token}`)})`;
    return LITERAL.test(token) ? `\`${token}\`` : token;
  });
}

function fence(language: string, text: string): string {
  return `\`\`\`${language}\n${text}\n\`\`\``;
}
