import { execFile } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';

export interface SeedSearchOptions {
  /** A bug must be found by a seed from 1 to this one. */
  readonly seeds: number;
  /** A JSON file with the seed that has last found each bug, by its name. `LICTOR_REWRITE=1` writes it. */
  readonly knownSeedsFile: string;
  /** If the script runs longer than this, the bug counts as not found. No limit by default. */
  readonly timeoutMs?: number;
}

/** The number of scripts that run at once. */
const CONCURRENCY = 2;
const FAILED_SEED = /^seed (\d+): /m;

/**
 * Looks for a seed with which a simulator finds a planted bug. A seed always leads to the same events, so the known seed proves as much as
 * a search that arrives at it. When the code has changed and that seed finds nothing, all seeds are tried.
 */
export class SeedSearch {
  readonly #options: SeedSearchOptions;
  readonly #waiting: (() => void)[] = [];
  #running = 0;

  constructor(options: SeedSearchOptions) {
    this.#options = options;
  }

  /**
   * @param command A script that takes `--from`, `--seeds` and `--until-failure`, with the arguments that plant the bug
   * @returns the output of the script
   */
  async find(name: string, command: readonly string[]): Promise<string> {
    if (this.#running < CONCURRENCY) this.#running++;
    else await new Promise<void>((resolve) => void this.#waiting.push(resolve));
    try {
      return (await this.#tryKnownSeed(name, command)) ?? (await this.#tryAllSeeds(name, command));
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#running--;
      else next();
    }
  }

  async #tryKnownSeed(name: string, command: readonly string[]): Promise<string | undefined> {
    const seed = this.#readKnownSeeds()[name];
    if (seed === undefined || seed > this.#options.seeds) return undefined;
    const output = await this.#run(command, seed, 1);
    return FAILED_SEED.test(output) ? output : undefined;
  }

  async #tryAllSeeds(name: string, command: readonly string[]): Promise<string> {
    const output = await this.#run(command, 1, this.#options.seeds);
    const seed = FAILED_SEED.exec(output)?.[1];
    if (seed !== undefined && process.env['LICTOR_REWRITE'] === '1') {
      const known = { ...this.#readKnownSeeds(), [name]: Number(seed) };
      writeFileSync(this.#options.knownSeedsFile, `${JSON.stringify(known, Object.keys(known).toSorted(), 2)}\n`);
    }
    return output;
  }

  #readKnownSeeds(): Readonly<Record<string, number>> {
    const file = this.#options.knownSeedsFile;
    return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Record<string, number>) : {};
  }

  #run(command: readonly string[], from: number, seeds: number): Promise<string> {
    const args = ['--conditions=lictor-source', ...command, '--from', String(from), '--seeds', String(seeds), '--until-failure'];
    const limits = { timeout: this.#options.timeoutMs ?? 0, maxBuffer: 64 * 1024 * 1024 };
    return new Promise(
      (resolve) => void execFile(process.execPath, args, limits, (error, stdout) => resolve(stdout || (error?.message ?? ''))),
    );
  }
}
