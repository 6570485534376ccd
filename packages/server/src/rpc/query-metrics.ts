import type { Clock, MetricLabels, Metrics, RpcMethod, ServerRpc } from '@lictor/protocol';
import type { ServiceQuery } from '@lictor/protocol/internal';
import { chargeKeptAnswers } from './kept-answer-charge.ts';

export interface QueryMetricsDeps {
  readonly clock: Clock;
  readonly metrics: Metrics;
}

interface Series {
  readonly name: string;
  readonly labels: MetricLabels;
}

/**
 * Callers choose the names and tags that they ask for, so the series are limited. Those of services with instances have room of their own,
 * which questions for made-up names cannot fill.
 */
const MAX_SERIES_OF_FOUND = 4096;
const MAX_SERIES_OF_OTHERS = 1024;
const MAX_KEY_LENGTH = 512;
/** The value of the labels of all queries for which there is no room. */
const OTHER = '(other)';

/** Counts the queries for services that `server` answers (`catalog.service.query` and its kin), and measures read transactions. */
export function withQueryMetrics(server: ServerRpc, { clock, metrics }: QueryMetricsDeps): ServerRpc {
  const table = new ServiceSeries();
  const countQuery = <Reply extends { readonly value: unknown }>(method: RpcMethod, query: ServiceQuery, reply: Reply): Reply => {
    const series = table.of(method === 'Catalog.ServiceNodes' ? 'catalog' : 'health', query, (reply.value as unknown[]).length > 0);
    const onSent = (answers: number): void => {
      for (const { name, labels } of series) metrics.incrCounter(name, answers, labels);
    };
    onSent(1);
    return chargeKeptAnswers(reply, { onSent });
  };
  return {
    call: (method, request, options) => {
      if (method === 'Catalog.ServiceNodes' || method === 'Health.ServiceNodes') {
        // The server has checked the form of a request that it has answered.
        return server.call(method, request, options).then((reply) => countQuery(method, request as ServiceQuery, reply));
      }
      if (method !== 'Txn.Read') return server.call(method, request, options);
      const startMs = clock.monotonic();
      return server.call(method, request, options).finally(() => metrics.addSample('txn.read', clock.monotonic() - startMs));
    },
  };
}

/** The series that a query counts in. They are kept, because the registry is quickest with labels that it has seen. */
class ServiceSeries {
  readonly #found = new Map<string, Series>();
  readonly #others = new Map<string, Series>();

  of(endpoint: 'catalog' | 'health', { service, tags = [], connect, ingress }: ServiceQuery, isFound: boolean): Series[] {
    const stem = `${endpoint}.${ingress === true && endpoint === 'health' ? 'ingress' : connect === true ? 'connect' : 'service'}`;
    const series = [this.#find(`${stem}.query`, isFound, service)];
    if (tags.length > 0) series.push(this.#find(`${stem}.query-tags`, isFound, service, tags.toSorted().join(',')));
    if (!isFound) series.push(this.#find(`${stem}.not-found`, false, service));
    return series;
  }

  #find(name: string, isFound: boolean, service: string, tag?: string): Series {
    // The catalog ignores the case of names and tags, which resolvers of DNS choose at random.
    const key = `${name}\n${service}\n${tag ?? ''}`.toLowerCase();
    const known = this.#found.get(key) ?? this.#others.get(key);
    if (known !== undefined) return known;
    const [table, maxSize] = isFound && tag === undefined ? [this.#found, MAX_SERIES_OF_FOUND] : [this.#others, MAX_SERIES_OF_OTHERS];
    if (table.size >= maxSize || key.length > MAX_KEY_LENGTH)
      return { name, labels: { service: OTHER, ...(tag !== undefined && { tag: OTHER }) } };
    const series = { name, labels: { service, ...(tag !== undefined && { tag }) } };
    table.set(key, series);
    return series;
  }
}
