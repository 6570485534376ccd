import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { SeedSearch, type SeedSearchOptions } from './seed-search.ts';

const PACKAGES = resolve(import.meta.dirname, '../..');

/** A mistake that is made on purpose by replacing text in a source file. */
export interface PlantedBug {
  /** Completes a sentence that starts with "a server that" or "a member that". */
  readonly name: string;
  /** Relative to `MutantOptions.folder`. */
  readonly file: string;
  readonly find: string;
  readonly replace: string;
}

export interface MutantOptions extends SeedSearchOptions {
  /** The folder of the package whose sources are copied. */
  readonly packageFolder: string;
  /** The folders below `src` that the script needs. */
  readonly parts: readonly string[];
  /** The folder below `src` that the `file` of each bug is relative to. */
  readonly folder: string;
  /** A script in `scripts` that tries one seed after the other and prints the one that fails. */
  readonly script: string;
  /** Additional arguments of the script. */
  readonly args?: readonly string[];
}

/** Copies of the sources with one mistake each. They lie inside the package, so that imports resolve as usual. */
export class Mutants {
  readonly #options: MutantOptions;
  readonly #folder: string;
  readonly #search: SeedSearch;

  constructor(options: MutantOptions) {
    this.#options = options;
    this.#search = new SeedSearch(options);
    // Node does not strip types below node_modules, so the copies cannot lie there.
    this.#folder = join(options.packageFolder, 'dist', `mutants-${options.folder}-${process.pid}`);
  }

  /** Returns the output of the script. */
  simulate(bug: PlantedBug, position: number): Promise<string> {
    return this.#search.find(bug.name, [this.#plant(bug, position), ...(this.#options.args ?? [])]);
  }

  remove(): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }

  #plant(bug: PlantedBug, position: number): string {
    const { packageFolder, parts, folder, script } = this.#options;
    const to = join(this.#folder, String(position));
    mkdirSync(to, { recursive: true });
    cpSync(join(packageFolder, 'scripts'), join(to, 'scripts'), { recursive: true });
    for (const part of parts) {
      cpSync(join(packageFolder, 'src', part), join(to, 'src', part), { recursive: true, filter: (path) => !path.endsWith('.test.ts') });
    }
    const path = join(to, 'src', folder, bug.file);
    writeFileSync(path, withBug(readFileSync(path, 'utf8'), bug));
    return join(to, 'scripts', script);
  }
}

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
      return { ...loaded, source: withBug(text, bug) };
    },
  });
}

function withBug(text: string, { file, find, replace }: PlantedBug): string {
  const found = text.split(find).length - 1;
  if (found !== 1) throw new Error(`${file} must contain this text once, not ${found} times: ${find}`);
  return text.replace(find, () => replace);
}
