import { readdirSync } from 'node:fs';

/** The names of the directories in `packages`. */
export const PACKAGE_FOLDERS: readonly string[] = readdirSync(new URL('../../packages', import.meta.url), { withFileTypes: true })
  .filter((entry) => entry.isDirectory())
  .map(({ name }) => name);
