import {
  type EdgeReport,
  LictorError,
  type NodeService,
  type ProxySnapshot,
  type TappedCall,
  type TapReport,
  type TrafficReport,
} from '@lictor/protocol/internal';
import type { Authorizer } from '../acl/authorizer.ts';
import { requireAccess } from '../acl/denial.ts';
import { LATENCY_BINS } from './latency.ts';

export const MAX_REPORT_EDGES = 128;
export const MAX_DENIAL_LENGTH = 1024;
export const MAX_REPORT_TAPS = 16;
export const MAX_TAP_CALLS = 16;
export const MAX_TAP_PATH_LENGTH = 256;
export const MAX_TAP_METHOD_LENGTH = 32;
/** The longest name of a node, an instance or a rule in a tap. */
export const MAX_TAP_NAME_LENGTH = 256;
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

export function isServiceName(name: string): boolean {
  return NAME.test(name);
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
  // The order of a tap names the instance, except that of a program, which its agent does not know.
  const Taps = report.Taps?.map((tap) => ({ ...tap, Instance: tap.Instance || (known.ID ?? '').slice(0, MAX_TAP_NAME_LENGTH) }));
  return { ...report, Edges, ...(Taps && { Taps }) };
}

/** The ID under which a proxy reports. A gateway has none, because it is not an instance of the services that it stands for. */
export function instanceIdOf(snapshot: Pick<ProxySnapshot, 'Registration'> | undefined): string {
  return snapshot?.Registration?.Kind === 'connect-proxy' ? snapshot.Registration.ID : '';
}

/** The ID by which a tap names the instance behind a proxy. A gateway and a native instance stand for themselves. */
export function tappedInstanceOf({ ID, Proxy }: Pick<NodeService, 'ID' | 'Proxy'>): string {
  return (Proxy.DestinationServiceID || ID).slice(0, MAX_TAP_NAME_LENGTH);
}

/**
 * Checks that the sender of a report stands for each destination. A transparent proxy refuses denied calls itself, so the source of an edge may
 * report denials, which it could also cause at the destination.
 * @throws LictorError `permission-denied`
 */
export function authorizeReport(authorizer: Authorizer, { Edges, Taps = [] }: TrafficReport): void {
  const ofDestination = Edges.filter((edge) => !hasOnlyDenials(edge) || !authorizer.allows('service', edge.Source, 'write'));
  for (const { Destination } of [...ofDestination, ...Taps]) requireAccess(authorizer, 'service', Destination, 'write');
}

function hasOnlyDenials({ SourcePeer, Denied, Allowed, Audited, Errors, Latency, LastOutcome }: EdgeReport): boolean {
  return SourcePeer === '' && LastOutcome === 'denied' && Denied > 0 && Allowed + Audited + Errors + Latency.length === 0;
}

/** @throws LictorError `invalid-argument` */
export function validateTrafficReport({ Edges, Taps }: TrafficReport): void {
  const problem = Taps === undefined ? problemOfEdges(Edges) : Edges.length > 0 ? 'it must have either edges or taps' : problemOfTaps(Taps);
  if (problem !== undefined) throw new LictorError('invalid-argument', `Invalid traffic report: ${problem}`);
}

function problemOfEdges(edges: readonly EdgeReport[]): string | undefined {
  if (edges.length === 0 || edges.length > MAX_REPORT_EDGES) return `it must have 1 to ${MAX_REPORT_EDGES} edges`;
  return edges.map(problemOf).find(Boolean);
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

function problemOfTaps(taps: readonly TapReport[]): string | undefined {
  if (taps.length === 0 || taps.length > MAX_REPORT_TAPS) return `it must have 1 to ${MAX_REPORT_TAPS} taps`;
  for (const { ID, Destination, Node, Instance, Calls } of taps) {
    if ([ID, Destination, Node, Instance].some((name) => name.length > MAX_TAP_NAME_LENGTH))
      return `a name may have ${MAX_TAP_NAME_LENGTH} characters`;
    if (Calls.length > MAX_TAP_CALLS) return `a tap may have ${MAX_TAP_CALLS} calls`;
    if (!Calls.every((call) => isWithinLimits(call, Destination))) return 'a call has an invalid name, a query, or a text that is too long';
  }
  return undefined;
}

function isWithinLimits({ Source, SourcePeer, Method, Path, GrpcStatus, Rule }: TappedCall, Destination: string): boolean {
  return (
    connectsServices({ Source, SourcePeer, Destination }) &&
    Method.length <= MAX_TAP_METHOD_LENGTH &&
    Path.length <= MAX_TAP_PATH_LENGTH &&
    !Path.includes('?') &&
    GrpcStatus.length <= 2 &&
    Rule.length <= MAX_TAP_NAME_LENGTH
  );
}
