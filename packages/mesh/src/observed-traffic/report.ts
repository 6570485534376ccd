import { LictorError } from '@lictor/protocol';
import type { EdgeReport, ProxySnapshot, TrafficReport } from '@lictor/protocol/internal';
import { LATENCY_BINS } from './latency.ts';

export const MAX_REPORT_EDGES = 128;
export const MAX_DENIAL_LENGTH = 1024;
const MAX_REPORTED_COUNT = 2 ** 32 - 1;
/** A valid service name. It excludes wildcards, because an intention that is suggested for one would allow every service. */
const NAME = /^[^*/\p{Cc}]{1,256}$/u;
const INSTANCE_NAME = /^\P{Cc}{0,256}$/u;

export type EdgeEnds = Pick<EdgeReport, 'Source' | 'SourcePeer' | 'Destination' | 'Instance'>;
export type ReportedInstance = NonNullable<EdgeReport['Instance']>;

/** Keys sort by destination, then by source. */
export function edgeKey({ Source, SourcePeer, Destination }: EdgeEnds): string {
  return `${Destination}\0${Source}\0${SourcePeer}`;
}

export function connectsServices({ Source, SourcePeer, Destination }: EdgeEnds): boolean {
  return NAME.test(Source) && NAME.test(Destination) && (SourcePeer === '' || NAME.test(SourcePeer));
}

export function isValidInstance({ Node, ID }: ReportedInstance): boolean {
  return ID !== '' && INSTANCE_NAME.test(ID) && INSTANCE_NAME.test(Node);
}

/**
 * Adds what is known of the receiving instance to each edge: the reporter knows the ID, and its agent the node. An instance that a report may not
 * name is left out, so that its calls still count.
 */
export function withInstance(report: TrafficReport, known: Partial<ReportedInstance>): TrafficReport {
  const Edges = report.Edges.map(({ Instance: given, ...edge }) => {
    const Instance = { Node: known.Node ?? given?.Node ?? '', ID: known.ID ?? given?.ID ?? '' };
    return isValidInstance(Instance) ? { ...edge, Instance } : edge;
  });
  return { ...report, Edges };
}

/** The ID under which a proxy reports. A gateway has none, because it is not an instance of the services that it stands for. */
export function instanceIdOf(snapshot: Pick<ProxySnapshot, 'Registration'> | undefined): string {
  return snapshot?.Registration?.Kind === 'connect-proxy' ? snapshot.Registration.ID : '';
}

/** @throws LictorError `invalid-argument` */
export function validateTrafficReport({ Edges }: TrafficReport): void {
  const hasValidSize = Edges.length > 0 && Edges.length <= MAX_REPORT_EDGES;
  const problem = hasValidSize ? Edges.map(problemOf).find(Boolean) : `it must have 1 to ${MAX_REPORT_EDGES} edges`;
  if (problem !== undefined) throw new LictorError('invalid-argument', `Invalid traffic report: ${problem}`);
}

function problemOf(edge: EdgeReport): string | undefined {
  const { Allowed, Denied, Audited, Errors, Latency, LastDenial, Instance } = edge;
  if (!connectsServices(edge)) return 'a name must have 1 to 256 characters, without "*", "/" and control characters';
  if (Instance !== undefined && !isValidInstance(Instance))
    return 'Instance needs an ID, and its ID and Node may have 256 characters, without control characters';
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
