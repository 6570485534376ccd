import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Script } from 'node:vm';
import type { CodeCache } from './code-cache.ts';

/** What a chunk has in place of `import` and `import.meta`. */
export interface ChunkScope {
  load(specifier: string): unknown;
  import(specifier: string): Promise<unknown>;
  readonly meta: Pick<ImportMeta, 'url' | 'filename' | 'dirname' | 'resolve'>;
}

/** The value of a chunk's script. It runs the chunk and returns its exports. */
type Chunk = (scope: ChunkScope) => unknown;

/**
 * Loads the chunks of the bundle, which all lie in one folder. They are scripts and not modules, because V8 hands out the code of functions
 * that have run only for a script. Node's own compile cache has just the top level of a module, and compiling the rest takes a quarter of an
 * agent's start.
 */
export class ChunkLoader implements ChunkScope {
  readonly meta: ChunkScope['meta'];
  readonly #cache: CodeCache | undefined;
  readonly #exports = new Map<string, unknown>();

  /** @param url the URL of any file in the bundle's folder */
  constructor(url: string, cache: CodeCache | undefined) {
    const filename = fileURLToPath(url);
    this.meta = { url, filename, dirname: dirname(filename), resolve: (specifier) => new URL(specifier, url).href };
    this.#cache = cache;
  }

  /** Returns the exports of a chunk, such as `./agent.js`, which runs only the first time. */
  load(specifier: string): unknown {
    if (!this.#exports.has(specifier)) {
      const filename = fileURLToPath(this.meta.resolve(specifier));
      const script = this.#cache?.compile(filename) ?? new Script(readFileSync(filename, 'utf8'), { filename });
      this.#exports.set(specifier, (script.runInThisContext() as Chunk)(this));
    }
    return this.#exports.get(specifier);
  }

  /** Loads a chunk or a built-in module after the caller has returned, as `import()` does. */
  import(specifier: string): Promise<unknown> {
    return Promise.resolve().then(() => process.getBuiltinModule(specifier) ?? this.load(specifier));
  }
}
