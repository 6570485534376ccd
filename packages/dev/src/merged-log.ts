import { stripVTControlCharacters } from 'node:util';
import { printable } from '@lictor/base';
import type { DevIo } from './host.ts';

/** The name in front of the lines that concern the mesh and the project. */
export const OWN_NAME = 'lictor';

/** The parameters of the escape sequence of each style. */
const STYLES = { plain: '', quiet: '2', good: '1;32', warning: '33', trouble: '31' } as const;
/** Red is left out, because it means trouble. */
const NAME_COLORS = ['36', '35', '32', '34', '33', '96', '95', '92', '94', '93'];
// oxlint-disable-next-line no-control-regex
const COLOR_SEQUENCE = /(\x1b\[[\d;:]*m)/;

export type Style = keyof typeof STYLES;

export function wantsColor({ terminal, env }: Pick<DevIo, 'terminal' | 'env'>): boolean {
  return terminal !== undefined && !env.NO_COLOR && env.TERM !== 'dumb';
}

/** Prints the lines of many programs, each behind its name. A program's own lines have `|`, and what is said about it has `>`. */
export class MergedLog {
  readonly #output: DevIo['stdout'];
  readonly #hasColor: boolean;
  readonly #colors = new Map([[OWN_NAME, '1']]);
  #width = OWN_NAME.length;

  constructor(output: DevIo['stdout'], hasColor: boolean) {
    this.#output = output;
    this.#hasColor = hasColor;
  }

  /** Makes room for these names. A name keeps its color for the whole run. */
  addNames(names: readonly string[]): void {
    for (const name of names) {
      if (!this.#colors.has(name)) this.#colors.set(name, NAME_COLORS[(this.#colors.size - 1) % NAME_COLORS.length] ?? '');
      this.#width = Math.max(this.#width, name.length);
    }
  }

  /** Prints a program's lines. They keep their colors, but cannot move the cursor or clear the lines of others. */
  print(name: string, lines: readonly string[]): void {
    const prefix = this.#prefix(name, '|');
    if (lines.length > 0) this.#output.write(lines.map((line) => `${prefix} ${this.#sanitize(line)}\n`).join(''));
  }

  /** Prints a text of Lictor's own, which may have several lines. */
  notice(name: string, text: string, style: Style = 'plain'): void {
    const prefix = this.#prefix(name, '>');
    const lines = text.trimEnd().split('\n');
    this.#output.write(lines.map((line) => `${prefix} ${this.#paint(printable(line), STYLES[style])}\n`).join(''));
  }

  #prefix(name: string, mark: string): string {
    return this.#paint(`${name.padEnd(this.#width)} ${mark}`, this.#colors.get(name) ?? '');
  }

  #paint(text: string, color: string): string {
    return this.#hasColor && color !== '' ? `\x1b[${color}m${text}\x1b[0m` : text;
  }

  #sanitize(line: string): string {
    const plain = (text: string): string => stripVTControlCharacters(text).split('\t').map(printable).join('\t');
    const parts = this.#hasColor ? line.split(COLOR_SEQUENCE) : [line];
    if (parts.length === 1) return plain(line);
    return `${parts.map((part, position) => (position % 2 === 1 ? part : plain(part))).join('')}\x1b[0m`;
  }
}
