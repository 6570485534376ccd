import { quantile } from '@lictor/test-kit';

/** What one measurement has found. */
export interface Sample {
  /** The figure in the unit of its row, such as a rate. */
  readonly value: number;
  readonly p99Ms?: number | undefined;
  /** The processor time of one request, summed over all processes of the measured program and including kernel time. */
  readonly processorUs?: number | undefined;
  /** The processor time of one request in the bench's own process, which is the client and any application behind sidecars. */
  readonly clientUs?: number | undefined;
}

/** Loads a running program for about this long. @throws Error when an answer is wrong or missing */
export type Load = (durationMs: number) => Promise<Sample>;

/** Something whose processes are measured. */
export interface Metered {
  /** Returns the processor time that has been used so far. */
  processorMs(): number;
}

/** Starts to count time and processor time. The returned function gives the rate and the costs of the requests since then. */
export function startMeter(program: Metered): (requests: number) => Sample {
  const programMs = program.processorMs();
  const client = process.cpuUsage();
  const startedMs = performance.now();
  return (requests) => {
    const value = (requests / (performance.now() - startedMs)) * 1000;
    const { user, system } = process.cpuUsage(client);
    return { value, clientUs: (user + system) / requests, processorUs: ((program.processorMs() - programMs) / requests) * 1000 };
  };
}

export function p99(values: readonly number[]): number {
  return quantile(values, 0.99);
}
