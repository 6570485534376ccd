import { readFileSync } from 'node:fs';

const TITLE = /(?:\b(?:describe|it|test)(?:\.\w+)?\(|\)\()\s*(?:'((?:[^'\\\n]|\\.)*)'|"((?:[^"\\\n]|\\.)*)"|`((?:[^`\\]|\\.)*)`)/g;

/** Returns the texts that follow `describe(`, `it(`, `it.each(...)(` and their like in a test file. */
export function readTitles(file: string | URL): string[] {
  return Array.from(readFileSync(file, 'utf8').matchAll(TITLE), (match) => match[1] ?? match[2] ?? match[3] ?? '');
}
