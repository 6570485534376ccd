import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Program } from '@lictor/test-kit';
import { findLeaks, type Sample, type LeakReport } from './leaks.ts';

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
  readonly #runs = new Map<string, Sample[]>();

  constructor(folder: string) {
    this.#folder = folder;
  }

  record(programs: readonly Program[]): void {
    for (const program of programs) {
      if (!program.isRunning) continue;
      const run = `${program.name} (${program.pid})`;
      const samples = this.#runs.get(run) ?? [];
      this.#runs.set(run, samples);
      const sample = this.#sample(program);
      if (sample !== undefined) samples.push(sample);
    }
  }

  findLeaks(warmUpMs: number): readonly LeakReport[] {
    return [...this.#runs].map(([run, samples]) => findLeaks(run, samples, warmUpMs));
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
