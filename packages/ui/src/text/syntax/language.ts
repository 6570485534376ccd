export const LANGUAGES = { json: 'JSON', yaml: 'YAML', hcl: 'HCL', toml: 'TOML', text: 'Plain text' } as const;
export type Language = keyof typeof LANGUAGES;

/** A longer text has no colours and is checked only before it is saved, because both would delay every keystroke. */
export const MAX_LIVE_LENGTH = 64 * 1024;

export type TokenKind = 'name' | 'string' | 'literal' | 'keyword' | 'comment';
/** A part of a text, with the kind that gives it a colour. */
export type Token = readonly [text: string, kind?: TokenKind | undefined];

/** What is wrong with a text. Lines and columns begin at 1. */
export interface Fault {
  readonly line: number;
  readonly column: number;
  readonly cause: string;
}

const EXTENSIONS: readonly (readonly [RegExp, Language])[] = [
  [/\.json$/i, 'json'],
  [/\.ya?ml$/i, 'yaml'],
  [/\.(?:hcl|tf|tfvars|nomad)$/i, 'hcl'],
  [/\.toml$/i, 'toml'],
  [/\.(?:txt|md|pem|ini|properties|env|c?tmpl|tpl)$/i, 'text'],
];

/** How the texts of each language begin. They are cautious, because a wrong guess warns of a text that is fine. */
const BEGINNINGS: readonly (readonly [RegExp, Language])[] = [
  [/^\[\[?[a-z][\w.-]*\]\]?\s*\n\s*[\w.-]+ = /i, 'toml'],
  [/^(?:\{\s*(?:["'}]|\w+\s*:|$)|\[\s*(?:["[\]{]|$|(?:-?[\d.]+|true|false|null)\s*(?:,|\]\s*$)))/, 'json'],
  [/^[\w-]+(?: +"[^"\n]*")* +\{|^[\w-]+ += +(?:["[{\d]|true|false)/, 'hcl'],
  [/^---\s*\n|^(?:[\w./-]+:|-)(?: .*)?\r?\n\s*(?:[\w./-]+:\s|- |#)|^[\w./-]+: [|>]/, 'yaml'],
];
const EXAMINED_LENGTH = 4096;

/** Guesses the language from the extension of a name, or else from the first lines that are no comments. */
export function detectLanguage(name: string, text: string): Language {
  const beginning = text.slice(0, EXAMINED_LENGTH).replace(/^(?:\s|(?:#|\/\/).*)+/, '');
  const [, language = 'text'] =
    EXTENSIONS.find(([pattern]) => pattern.test(name)) ?? BEGINNINGS.find(([pattern]) => pattern.test(beginning)) ?? [];
  return language;
}

export function describeFault({ line, column, cause }: Fault): string {
  return `Line ${line}, column ${column}: ${cause}`;
}
