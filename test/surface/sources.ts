import { globSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

export const ROOT = resolve(import.meta.dirname, '../..');

/** Returns the texts of the sources below a folder of `packages`, without tests and what only they use. */
export function sourcesOf(folder: string): string[] {
  const from = join(ROOT, 'packages', folder);
  return globSync('**/*.{ts,cjs,mjs}', { cwd: from })
    .filter((file) => !/\.test\.ts$|\.d\.ts$|(?:^|\/)(?:testing|dist|node_modules)\//.test(file))
    .map((file) => readFileSync(join(from, file), 'utf8'));
}
