import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Program } from '@lictor/test-kit';
import { judge, type Sample, type Verdict } from './verdict.ts';

export const PROBE = pathToFileURL(join(import.meta.dirname, `probe${import.meta.filename.endsWith('.ts') ? '.ts' : '.js'}`)).href;

/** The environment that loads the probe into a program. Flags of this process, such as `--heapsnapshot-signal`, are passed on. */
export function probeEnvironment(folder: string): Readonly<Record<string, string>> {
  return { LICTOR_PROBE_FOLDER: folder, NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} --expose-gc --import=${PROBE}` };
}

interface ProbeReport {
  readonly heapBytes: number;
  readonly timers: number;
  readonly loopP99Ms: number;
}

/** Samples programs periodically. Each run of a program is a series of its own. */
export class Recorder {
  readonly #folder: string;
  readonly #startedMs = performance.now();
  readonly #lives = new Map<string, Sample[]>();

  constructor(folder: string) {
    this.#folder = folder;
  }

  look(programs: readonly Program[]): void {
    for (const program of programs) {
      if (!program.isRunning) continue;
      const life = `${program.name} (${program.pid})`;
      const samples = this.#lives.get(life) ?? [];
      this.#lives.set(life, samples);
      const sample = this.#sample(program);
      if (sample !== undefined) samples.push(sample);
    }
  }

  judge(warmUpMs: number): readonly Verdict[] {
    return [...this.#lives].map(([life, samples]) => judge(life, samples, warmUpMs));
  }

  /** Returns undefined when the program has ended meanwhile. */
  #sample(program: Program): Sample | undefined {
    try {
      const { rssBytes, handles } = program.stats();
      const report = this.#readReport(program.pid);
      const inside =
        report === undefined ? {} : { heapMib: report.heapBytes / 2 ** 20, timers: report.timers, loopP99Ms: report.loopP99Ms };
      return { atMs: performance.now() - this.#startedMs, rssMib: rssBytes / 2 ** 20, handles, ...inside };
    } catch {
      return undefined;
    }
  }

  /** Returns the probe's last report; undefined when there is none yet. */
  #readReport(pid: number): ProbeReport | undefined {
    try {
      return JSON.parse(readFileSync(join(this.#folder, `${pid}.json`), 'utf8')) as ProbeReport;
    } catch {
      return undefined;
    }
  }
}
