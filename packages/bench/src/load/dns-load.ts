import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { type Load, type Metered, p99, type Sample, startMeter } from './sample.ts';

const OUTSTANDING = 32;
const SOCKETS = 4;
/** The smallest record is an address with a compressed name (RFC 1035, 4.1.3). */
const RECORD_BYTES = 16;
/** The share of queries that may stay unanswered, because UDP may drop them. */
const LOST_SHARE = 0.001;

export interface DnsLoadOptions {
  readonly program: Metered;
  /** A file with a name and a type on each line. */
  readonly queryFile: string;
  /** How many records each answer has. */
  readonly records: number;
}

/** A load of queries over UDP, which `dnsperf` sends. */
export function dnsLoad(port: number, { program, queryFile, records }: DnsLoadOptions): Load {
  return async (durationMs) => {
    const reportFile = `${queryFile}.report`;
    const flags = { s: '127.0.0.1', p: port, d: queryFile, l: (durationMs / 1000).toFixed(3), q: OUTSTANDING, c: SOCKETS, t: 1 };
    const args = Object.entries(flags).flatMap(([name, value]) => [`-${name}`, String(value)]);
    const stop = startMeter(program);
    // Only the line that -v prints for each query has its latency. The lines go to a file, because a pipe would wake this process for each.
    await promisify(execFile)('sh', ['-c', 'exec dnsperf -v "$@" >"$0"', reportFile, ...args]);
    const { processorUs = Number.NaN } = stop(1);
    const { answers, ...sample } = parseDnsReport(readFileSync(reportFile, 'latin1'), records);
    return { ...sample, processorUs: processorUs / answers };
  };
}

/** @throws Error when an answer has another code than NOERROR, when answers are too short for their records, or when queries were lost */
export function parseDnsReport(report: string, records: number): Sample & { readonly answers: number } {
  const statistics = report.slice(report.lastIndexOf('Statistics:'));
  const figureOf = (pattern: RegExp): number => Number(pattern.exec(statistics)?.[1]);
  const answers = figureOf(/Queries completed: +(\d+)/);
  const addedBytes = figureOf(/Average packet size: .*response (\d+)/) - figureOf(/Average packet size: +request (\d+)/);
  const isRight =
    figureOf(/Response codes: +NOERROR (\d+)/) === answers &&
    figureOf(/Queries lost: +(\d+)/) <= answers * LOST_SHARE &&
    addedBytes >= records * RECORD_BYTES;
  if (!isRight) throw new Error(`wrong answers: ${statistics.replace(/\s+/g, ' ')}`);
  const latenciesMs = Array.from(report.matchAll(/^> NOERROR .* ([\d.]+)$/gm), ([, seconds]) => Number(seconds) * 1000);
  return { answers, value: figureOf(/Queries per second: +([\d.]+)/), p99Ms: p99(latenciesMs) };
}
