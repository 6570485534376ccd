import { readFileSync, writeFileSync } from 'node:fs';

const DIVIDER = '----';

/** The commands that a transcript can run, and the source of their output. */
export interface TranscriptCommands {
  /** The commands by name, with the words that follow the name. */
  readonly commands: Readonly<Record<string, (words: readonly string[]) => void>>;
  /** Returns what has happened since the last call. */
  takeLines(): readonly string[];
  /** Returns the output line of an expected error; undefined for a bug, which is then thrown. */
  describeError?(thrown: unknown): string | undefined;
}

/**
 * Runs a transcript of comments (`#`) and commands, each followed by a line of dashes and its output. A command that ends in `quietly` only
 * prints `ok`. Returns the text with the actual output.
 */
export function runTranscript(text: string, transcript: TranscriptCommands): string {
  const out: string[] = [];
  const lines = text.split('\n');
  for (let at = 0; at < lines.length; at++) {
    const line = lines[at] ?? '';
    out.push(line);
    if (line === '' || line.startsWith('#')) continue;
    if (lines[at + 1] === DIVIDER) {
      at++;
      while (at + 1 < lines.length && lines[at + 1] !== '') at++;
    }
    out.push(DIVIDER, ...runCommand(line, transcript));
    if (lines[at + 1] !== '') out.push('');
  }
  return out.join('\n');
}

/**
 * Runs the transcript in a file. With `LICTOR_REWRITE` set, the actual output replaces the expected one. It is the specification, so commit
 * only changes that you understand.
 */
export function runTranscriptFile(path: string, run: (text: string) => string): { readonly expected: string; readonly actual: string } {
  const text = readFileSync(path, 'utf8');
  const actual = run(text);
  if (process.env['LICTOR_REWRITE'] === undefined) return { expected: text, actual };
  writeFileSync(path, actual);
  return { expected: actual, actual };
}

function runCommand(line: string, transcript: TranscriptCommands): readonly string[] {
  const [name = '', ...words] = line.split(' ');
  const command = Object.hasOwn(transcript.commands, name) ? transcript.commands[name] : undefined;
  if (command === undefined) throw new Error(`unknown command: ${line}`);
  const isQuiet = words.at(-1) === 'quietly';
  try {
    command(isQuiet ? words.slice(0, -1) : words);
  } catch (thrown) {
    const description = transcript.describeError?.(thrown);
    if (description === undefined) throw thrown;
    return [...transcript.takeLines(), description];
  }
  const lines = transcript.takeLines();
  return isQuiet || lines.length === 0 ? ['ok'] : lines;
}
