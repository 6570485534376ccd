import { allowAll, authorizeReport, requireAccess, tappedInstanceOf, validateTapQuery, validateTrafficReport } from '@lictor/mesh/internal';
import type {
  CallOptions,
  ObservedTraffic,
  TapInstance,
  TapOrder,
  TapPage,
  TapQuery,
  TapReport,
  TrafficQuery,
  TrafficReport,
} from '@lictor/protocol/internal';
import { findInstances } from '../../queries/instances.ts';
import type { AsyncReadEndpoint, AsyncReadEndpoints, ReadContext } from '../types.ts';

/** The observed traffic, which servers keep outside of the replicated state. */
export interface TrafficOperations {
  report(report: TrafficReport): void;
  /** @throws LictorError `invalid-argument`, `rate-limited` */
  list(query: TrafficQuery, context: ReadContext, signal?: AbortSignal): Promise<ObservedTraffic>;
}

export interface Indexed<T> {
  readonly index: number;
  readonly value: T;
}

/** The taps, which the leader keeps outside of the replicated state. */
export interface TapOperations {
  /** @throws LictorError `rate-limited` when there is no room for another tap */
  read(query: TapQuery, instances: readonly TapInstance[]): Indexed<TapPage>;
  report(reports: readonly TapReport[]): void;
  marks(options: CallOptions): Promise<Indexed<readonly number[]>>;
  orders(destination: string, options: CallOptions): Promise<Indexed<readonly TapOrder[]>>;
}

export function createTrafficAsyncReads(traffic: TrafficOperations, taps: TapOperations) {
  const report: AsyncReadEndpoint<'Traffic.Report'> = async (request, { authorizer }) => {
    validateTrafficReport(request);
    authorizeReport(authorizer, request);
    if (request.Taps === undefined) traffic.report(request);
    else taps.report(request.Taps);
    return { index: 1, value: null };
  };
  const list: AsyncReadEndpoint<'Traffic.List'> = async (query, context) => ({
    index: 1,
    value: await traffic.list(query, context, context.options.signal),
  });
  return { 'Traffic.Report': report, 'Traffic.List': list } satisfies AsyncReadEndpoints;
}

export function createTapAsyncReads(taps: TapOperations) {
  const read: AsyncReadEndpoint<'Tap.Read'> = async (query, context) => {
    validateTapQuery(query);
    const { authorizer, datacenter } = context;
    // The instances are counted whatever nodes the caller may read, because other readers share the tap and its rate.
    const unfiltered = { authorizer: allowAll, datacenter, noteFiltered: () => undefined };
    const found = findInstances(context.reader(), { service: query.destination, connect: true }, unfiltered);
    const instances = found.map(({ node, service }) => ({ Node: node.Node, Instance: tappedInstanceOf(service) }));
    const { index, value } = taps.read(query, instances);
    const hideNode = <T extends TapInstance>(each: T): T => (authorizer.allows('node', each.Node, 'read') ? each : { ...each, Node: '' });
    return { index, value: { ...value, Records: value.Records.map(hideNode), Silent: value.Silent.map(hideNode) } };
  };
  const marks: AsyncReadEndpoint<'Tap.Marks'> = (_request, { options }) => taps.marks(options);
  const orders: AsyncReadEndpoint<'Tap.Orders'> = async ({ destination }, context) => {
    const answer = await taps.orders(destination, context.options);
    // The token may have lost its permission while the call waited.
    requireAccess(context.authorizer, 'service', destination, 'write');
    return answer;
  };
  return { 'Tap.Read': read, 'Tap.Marks': marks, 'Tap.Orders': orders } satisfies AsyncReadEndpoints;
}
