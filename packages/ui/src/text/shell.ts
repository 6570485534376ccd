/** Matches control characters other than the line feed. When a command is pasted, a terminal acts on them even between quotes. */
const CONTROL = /[^\P{Cc}\n]/u;

/** Quotes a text as one word of a POSIX shell. */
export function quote(text: string): string {
  if (/^[\w@%+:,./-][\w@%+=:,./-]*$/.test(text)) return text;
  if (!CONTROL.test(text)) return `'${text.replaceAll("'", "'\\''")}'`;
  return `$'${text.replaceAll(/[\p{Cc}'\\]/gu, octal)}'`;
}

function octal(character: string): string {
  return Array.from(new TextEncoder().encode(character), (byte) => `\\${byte.toString(8).padStart(3, '0')}`).join('');
}

export type Flags = Readonly<Record<string, string | number | boolean | readonly string[] | undefined>>;

/** Formats a call of `lictor`. Flags that are false or undefined are left out, a list repeats its flag, and no argument can become a flag. */
export function formatCommand(subcommand: string, flags: Flags, args: readonly string[] = []): string {
  const given = Object.entries(flags).filter(([, value]) => value !== undefined && value !== false);
  const words = given.flatMap(([name, value]) =>
    value === true ? `-${name}` : [value].flat().map((each) => `-${name}=${quote(String(each))}`),
  );
  if (args.some((argument) => /^-./s.test(argument))) words.push('--');
  return ['lictor', subcommand, ...words, ...args.map(quote)].join(' ');
}

export function withInput(input: string, command: string): string {
  return `printf %s ${quote(input)} | ${command}`;
}
