import { execFile } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { callersLoad, type CallersOptions } from './callers.ts';
import { type Load, type Metered, p99, type Sample, startMeter } from './sample.ts';

/** One question, and one additional record (RFC 1035, 4.1.1). */
const SRV_HEADER = Buffer.from('000100000001000000000001', 'hex');
/** The end of the name, type SRV and class IN, then an OPT record that allows answers of 16 KiB (RFC 6891). */
const SRV_TAIL = Buffer.from('00002100010000294000000000000000', 'hex');
const ANSWER_COUNT_AT = 6;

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

/**
 * A load of SRV queries for the services in turn, from one socket for each caller. Each answer must have `records` records.
 */
export function srvLoad(port: number, services: readonly string[], options: CallersOptions & { readonly records: number }): Load {
  const labelOf = (label: string): Buffer => Buffer.from([label.length, ...Buffer.from(label)]);
  const queries = services.map((service) => Buffer.concat([SRV_HEADER, ...[service, 'service', 'consul'].map(labelOf), SRV_TAIL]));
  let next = 0;
  return callersLoad(options, (events) => {
    const socket = createSocket('udp4').on('error', events.onError);
    socket.on('message', (answer) => {
      const records = answer.readUInt16BE(ANSWER_COUNT_AT);
      if (records === options.records) events.onAnswer();
      else events.onError(new Error(`wrong answer: ${records} records`));
    });
    let isConnected = false;
    const send = (): void => {
      isConnected = true;
      socket.send(queries[next++ % queries.length] as Buffer);
    };
    return { call: () => (isConnected ? send() : socket.connect(port, '127.0.0.1', send)), close: () => void socket.close() };
  });
}
