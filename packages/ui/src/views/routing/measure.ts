import { latencyQuantileMs } from '@lictor/mesh/browser/internal';
import { type CheckServiceNode, foldName, type InstanceTraffic, isSameName, type ObservedTraffic } from '@lictor/protocol/internal';
import { formatShare } from '../../text/format.ts';
import { type Trouble, troubleOf } from '../traffic/figures.ts';

/** The shares of subsets are given only while the calls to instances without a name are at most this share of a service's calls. */
const MAX_UNNAMED_SHARE = 0.05;

/** A set of instances that calls are sent to: a service, or one of its subsets. */
export interface Target {
  readonly service: string;
  /** The name of the subset, or empty for the whole service. */
  readonly subset: string;
  readonly filter: string;
  readonly onlyPassing: boolean;
  /** The other datacenter or the peer that has the instances. Its calls are counted there. */
  readonly place?: string | undefined;
}

/** What is known of a target. `members` and `traffic` are undefined when they are hidden, or have not arrived. */
export interface Observation<T extends Target = Target> {
  readonly target: T;
  readonly members: readonly CheckServiceNode[] | undefined;
  /** The calls to the target's whole service. */
  readonly traffic: ObservedTraffic | undefined;
}

/** The calls that a target or an instance has received. Shares are from 0 to 1. */
export interface Received {
  readonly calls: number;
  /** Its share of the calls to all services among the targets. It is undefined while they have none. */
  readonly share: number | undefined;
  readonly success: number | undefined;
  readonly latencyMs: InstanceTraffic['LatencyMs'];
}

export interface Measure<T extends Target = Target> extends Observation<T> {
  readonly healthy: number | undefined;
  /** Undefined when it cannot be known. The notes then say why. */
  readonly received: Received | undefined;
}

export interface Measures<T extends Target = Target> {
  readonly measures: readonly Measure<T>[];
  readonly calls: number;
  /** The start of the period, in RFC 3339. */
  readonly since: string | undefined;
  /** Why shares are missing, or do not add up. */
  readonly notes: readonly string[];
}

export function targetName({ service, subset }: Pick<Target, 'service' | 'subset'>): string {
  return subset === '' ? service : `${service} (${subset})`;
}

export function measure<T extends Target>(observations: readonly Observation<T>[]): Measures<T> {
  const local = observations.filter(({ target }) => target.place === undefined);
  const services = [...Map.groupBy(local, ({ target }) => foldName(target.service)).values()];
  const calls = services.reduce((sum, [first]) => sum + callsOf(first?.traffic?.Instances ?? []), 0);
  const measures = observations.map((observation): Measure<T> => {
    const { target, members } = observation;
    const items = itemsOf(observation);
    return {
      ...observation,
      healthy: members?.filter((member) => isHealthy(member, target)).length,
      received: items && sumUp(items, calls),
    };
  });
  const places = new Set(observations.flatMap(({ target }) => target.place ?? []));
  const notes = [
    ...services.flatMap((targets) => notesOn(targets, calls)),
    ...Array.from(places, (place) => `Calls to ${place} are counted there, and are not part of these shares.`),
  ];
  return { measures, calls, since: local[0]?.traffic?.InstancesPeriod?.Since, notes: [...new Set(notes)] };
}

/** The calls of one instance. Undefined when too many calls to its service have no instance. */
export function receivedBy(member: CheckServiceNode, traffic: ObservedTraffic | undefined, total: number): Received | undefined {
  const items = namedItems(traffic)?.filter((item) => isOf(item, member));
  return items && sumUp(items, total);
}

export function troubleIn(received: Received | undefined): Trouble {
  return troubleOf({ success: received?.success, denied: 0, audited: 0 });
}

/** Callers use an instance with a warning, unless the subset says otherwise. */
export function isHealthy({ Checks }: CheckServiceNode, { onlyPassing }: Pick<Target, 'onlyPassing'>): boolean {
  return Checks.every(({ Status }) => Status === 'passing' || (Status === 'warning' && !onlyPassing));
}

function itemsOf({ target, members, traffic }: Observation): readonly InstanceTraffic[] | undefined {
  if (target.filter === '') return traffic?.Instances;
  return members && namedItems(traffic)?.filter((item) => members.some((member) => isOf(item, member)));
}

function namedItems(traffic: ObservedTraffic | undefined): readonly InstanceTraffic[] | undefined {
  const all = traffic?.Instances;
  const named = all?.filter(({ ID }) => ID !== undefined);
  return all && named && callsOf(named) >= (1 - MAX_UNNAMED_SHARE) * callsOf(all) ? named : undefined;
}

function isOf({ Node = '', ID }: InstanceTraffic, member: CheckServiceNode): boolean {
  return ID === member.Service.ID && (isSameName(Node, member.Node.Node) || Node === member.Node.ID);
}

function callsOf(items: readonly InstanceTraffic[]): number {
  return items.reduce((sum, { Calls }) => sum + Calls, 0);
}

function sumUp(items: readonly InstanceTraffic[], total: number): Received {
  const calls = callsOf(items);
  const errors = items.reduce((sum, { Errors }) => sum + Errors, 0);
  const histogram: number[] = [];
  for (const { Latency } of items) for (const [bin, count] of Latency.entries()) histogram[bin] = (histogram[bin] ?? 0) + count;
  const [P50, P99] = [latencyQuantileMs(histogram, 0.5), latencyQuantileMs(histogram, 0.99)];
  return {
    calls,
    share: total === 0 ? undefined : calls / total,
    // A call is counted when it begins and its error when it ends, so a period can have more errors than calls.
    success: calls + errors === 0 ? undefined : 1 - errors / Math.max(calls, errors),
    latencyMs: P50 === undefined || P99 === undefined ? undefined : { P50, P99 },
  };
}

/** @param targets the targets of one service */
function notesOn(targets: readonly Observation[], total: number): string[] {
  const { target, traffic } = targets[0]!;
  const { service } = target;
  if (traffic === undefined) return [];
  if (traffic.Hidden === 'all') return [`The calls to ${service} are hidden from your token.`];
  if (traffic.Instances === undefined) return ['The server that answers is of an earlier release, which does not count calls by instance.'];
  const notes = [
    ...(traffic.Hidden ? ['Calls from services that your token may not read are left out.'] : []),
    ...(traffic.InstancesPeriod?.Truncated ? ['Some counts of this period are lost, so the shares may be off.'] : []),
  ];
  const covered = targets.map(itemsOf);
  if (namedItems(traffic) === undefined) {
    const unnamed = formatShare(callsOf(traffic.Instances.filter(({ ID }) => ID === undefined)) / callsOf(traffic.Instances));
    const causes =
      'Their node is hidden from your token, or a gateway, a proxy of an earlier release or a program with several servers has counted them.';
    return [...notes, `For ${unnamed} of the calls to ${service}, the instance is not known. ${causes}`];
  }
  if (covered.includes(undefined)) return notes;
  const items = covered.flatMap((each) => each ?? []);
  const distinct = new Set(items);
  const outside = callsOf(traffic.Instances.filter((item) => !distinct.has(item)));
  if (outside > 0)
    notes.push(`${formatShare(outside / total)} of the calls went to instances of ${service} that are in none of these targets now.`);
  if (items.length > distinct.size) notes.push('Some instances belong to several targets, and their calls count for each of them.');
  return notes;
}
