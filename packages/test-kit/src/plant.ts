import { registerHooks } from 'node:module';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { PlantedBug } from './mutants.ts';

const PACKAGES = resolve(import.meta.dirname, '../..');

/** Makes the named mistake in a file below `packages` while Node loads it. The file on disk does not change. */
export function plant(bugs: readonly PlantedBug[], name: string): void {
  const bug = bugs.find((each) => each.name === name);
  if (bug === undefined) throw new Error(`there is no planted bug "${name}"`);
  const target = pathToFileURL(resolve(PACKAGES, bug.file)).href;
  registerHooks({
    load: (url, context, nextLoad) => {
      const loaded = nextLoad(url, context);
      if (url !== target) return loaded;
      const text = Buffer.from((loaded.source ?? '') as Uint8Array).toString();
      if (text.split(bug.find).length !== 2)
        throw new Error(`the text of the planted bug "${name}" must appear exactly once in ${bug.file}`);
      return { ...loaded, source: text.replace(bug.find, () => bug.replace) };
    },
  });
}
