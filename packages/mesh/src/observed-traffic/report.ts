import { LictorError } from '@lictor/protocol';
import type { EdgeReport, TrafficReport } from '@lictor/protocol/internal';
import { LATENCY_BINS } from './latency.ts';

export const MAX_REPORT_EDGES = 128;
export const MAX_DENIAL_LENGTH = 1024;
const MAX_REPORTED_COUNT = 2 ** 32 - 1;
/** A valid service name. It excludes wildcards, because an intention that is suggested for one would allow every service. */
const NAME = /^[^*/\p{Cc}]{1,256}$/u;

export type EdgeEnds = Pick<EdgeReport, 'Source' | 'SourcePeer' | 'Destination'>;

/** Keys sort by destination, then by source. */
export function edgeKey({ Source, SourcePeer, Destination }: EdgeEnds): string {
  return `${Destination}\0${Source}\0${SourcePeer}`;
}

export function connectsServices({ Source, SourcePeer, Destination }: EdgeEnds): boolean {
  return NAME.test(Source) && NAME.test(Destination) && (SourcePeer === '' || NAME.test(SourcePeer));
}

/** @throws LictorError `invalid-argument` */
export function validateTrafficReport({ Edges }: TrafficReport): void {
  const hasValidSize = Edges.length > 0 && Edges.length <= MAX_REPORT_EDGES;
  const problem = hasValidSize ? Edges.map(problemOf).find(Boolean) : `it must have 1 to ${MAX_REPORT_EDGES} edges`;
  if (problem !== undefined) throw new LictorError('invalid-argument', `Invalid traffic report: ${problem}`);
}

function problemOf(edge: EdgeReport): string | undefined {
  const { Allowed, Denied, Audited, Errors, Latency, LastDenial } = edge;
  if (!connectsServices(edge)) return 'a name must have 1 to 256 characters, without "*", "/" and control characters';
  if (Latency.length > LATENCY_BINS) return `Latency may have ${LATENCY_BINS} items`;
  if (![Allowed, Denied, Audited, Errors, ...Latency].every(isCount))
    return `a count must be a whole number from 0 to ${MAX_REPORTED_COUNT}`;
  if (LastDenial !== undefined && Math.max(LastDenial.Rule.length, LastDenial.Reason.length) > MAX_DENIAL_LENGTH)
    return `Rule and Reason may have ${MAX_DENIAL_LENGTH} characters`;
  return undefined;
}

function isCount(value: number): boolean {
  return Number.isInteger(value) && value >= 0 && value <= MAX_REPORTED_COUNT;
}
