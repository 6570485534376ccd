import { authorizeReport, validateTrafficReport } from '@lictor/mesh/internal';
import type { ObservedTraffic, TrafficQuery, TrafficReport } from '@lictor/protocol/internal';
import type { AsyncReadEndpoint, AsyncReadEndpoints, ReadContext } from '../types.ts';
import type { TapOperations } from './tap.ts';

/** The observed traffic, which servers keep outside of the replicated state. */
export interface TrafficOperations {
  report(report: TrafficReport): void;
  /** @throws LictorError `invalid-argument`, `rate-limited` */
  list(query: TrafficQuery, context: ReadContext, signal?: AbortSignal): Promise<ObservedTraffic>;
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
