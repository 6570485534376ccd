/** Runs the blocks of a page of the manual as a reader does: by pasting them into a terminal. */
import { spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { requires } from '@lictor/test-kit';
import { expect, onTestFinished } from 'vitest';
import { LICTOR, missingPrograms, ROOT, TerminalProcess, until } from './process.ts';

export interface Block {
  /** The text of a block marked `sh`. */
  readonly commands: string;
  /** The text of a block marked `text` that follows it directly: what the page says that the commands print. */
  readonly output: string | undefined;
}

/** A folder and a network namespace, in which the standard ports are free. */
export interface Sandbox {
  /** An empty folder. */
  readonly folder: string;
  /** A command that runs another one in the sandbox. */
  readonly enter: readonly string[];
}

/** The pages assume that `lictor` is installed. */
const PATH = `${dirname(LICTOR)}${delimiter}${process.env['PATH']}`;
const WAIT_MS = 180_000;
const PROMPTS = /^(?:bash-[\d.]+[#$] |> )+/gm;
/** In a page's output, this stands for any text within the line. */
const WILDCARD = '…';
const BLOCK = /^```sh\n(.*?)^```$(?:\n\n```text\n(.*?)^```$)?/gms;

/** Returns the blocks of a page, whose path is relative to the repository, or only those of the section with this heading. */
export function blocksOf(page: string, heading?: string): Block[] {
  const text = readFileSync(join(ROOT, page), 'utf8');
  return [...(heading === undefined ? text : sectionOf(text, heading)).matchAll(BLOCK)].map(([, commands = '', output]) => ({
    commands,
    output,
  }));
}

/** A section includes its subsections. A single `#` does not end it, because that also begins a comment in a block. */
function sectionOf(text: string, heading: string): string {
  const start = [...text.matchAll(/^(##+) (.+)$/gm)].find(([, , title]) => title === heading);
  if (start === undefined) throw new Error(`the page has no heading "${heading}"`);
  return text.slice(start.index).split(new RegExp(`\\n#{2,${start[1]?.length}} `))[0] ?? '';
}

/** Returns the lines that have text, without colors and with single spaces, since the width of a column depends on its values and on the system's tools. */
export function linesOf(text: string): string[] {
  return stripVTControlCharacters(text)
    .split('\n')
    .map((line) => line.trim().replaceAll(/\s+/g, ' '))
    .filter((line) => line !== '');
}

/** Returns what `toEqual` compares a line of a terminal with, for a line of a page's output. */
export function matcherOf(line: string): unknown {
  if (!line.includes(WILDCARD)) return line;
  const parts = line.split(WILDCARD).map((part) => part.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&'));
  return expect.stringMatching(new RegExp(`^${parts.join('.*')}$`));
}

/** Whether this machine can make sandboxes and has the programs that a page uses. In CI a missing requirement is an error. */
export function canPaste(...programs: readonly string[]): boolean {
  return missingPrograms('python3', 'unshare', 'nsenter', 'pgrep', 'ip', 'bash', ...programs).length === 0 && hasOwnNetworks();
}

function hasOwnNetworks(): boolean {
  return requires('network namespaces (unshare -rn)', spawnSync('unshare', ['-rn', 'true']).status === 0);
}

/** Creates a sandbox. Its folder is removed and its processes are killed when the test ends. */
export async function createSandbox(): Promise<Sandbox> {
  const folder = mkdtempSync(join(tmpdir(), 'lictor-pages-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));

  const flags = ['-rn', '--pid', '--fork', '--mount-proc', '--kill-child'];
  const network = spawn('unshare', [...flags, 'sh', '-c', 'ip link set lo up; echo up; exec cat']);
  onTestFinished(() => void network.kill('SIGKILL'));
  await new Promise((up) => network.stdout.once('data', up));
  const pid = spawnSync('pgrep', ['-P', String(network.pid)], { encoding: 'utf8' }).stdout.trim();
  const enter = ['nsenter', '--target', pid, '--user', '--net', '--pid', '--mount', `--wdns=${folder}`, '--preserve-credentials'];
  return { folder, enter };
}

/** A shell in a new terminal, which is closed when the test ends. */
export class Shell {
  readonly #terminal: TerminalProcess;
  #count = 0;

  /** @param enter A command that runs another one in the shell's network namespace */
  constructor(folder: string, enter: readonly string[] = ['env']) {
    const [command, ...args] = [...enter, 'bash', '--norc', '--noprofile', '-i'];
    this.#terminal = new TerminalProcess(command, args, { cwd: folder, env: { PATH, TERM: 'dumb', HISTFILE: '' } });
    onTestFinished(() => this.#close());
  }

  /** Pastes a block and returns the output until `isDone` holds. The output does not contain the typed text, which could match too. */
  async paste(block: string, isDone: (shown: string) => boolean, waitsForPrompt: boolean): Promise<string> {
    const from = this.#terminal.output.length;
    const end = `pasted-${(this.#count += 1)}`;
    this.#terminal.write(`stty -echo\n`);
    this.#terminal.write(waitsForPrompt ? `${block}\necho ${end.replace('-', "'-'")}\n` : block);
    const shown = (): string => this.#terminal.output.slice(from).replace(PROMPTS, '');
    await until(async () => (waitsForPrompt ? shown().includes(end) : true) && isDone(shown()), `the block is done:\n${block}`, {
      timeoutMs: WAIT_MS,
    }).catch((error: unknown) => {
      throw new Error(`${String(error)}\nit shows:\n${shown()}`);
    });
    return shown().replace(end, '');
  }

  type(text: string): void {
    this.#terminal.write(text);
  }

  async #close(): Promise<void> {
    this.#terminal.endInput();
    await this.#terminal.exited;
  }
}
