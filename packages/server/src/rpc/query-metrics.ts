import type { Clock, MetricLabels, Metrics } from '@lictor/base';
import type { RpcMethod, ServerRpc, ServiceQuery } from '@lictor/protocol/internal';
import { withCacheHitHooks } from './cache-hit-hooks.ts';

export interface QueryMetricsDeps {
  readonly clock: Clock;
  readonly metrics: Metrics;
}

interface Series {
  readonly name: string;
  readonly labels: MetricLabels;
}

/** Callers choose which tags of an instance they combine, so those series have a limit of their own, and cannot crowd out the services. */
const MAX_SERVICE_SERIES = 4096;
const MAX_TAG_SERIES = 1024;
const MAX_KEY_LENGTH = 512;
/** The value of a label that may not be shown, or for which there is no room. */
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
    return withCacheHitHooks(reply, { onSent });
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

/**
 * The series that a query counts in. They are kept, because the registry is quickest with labels that it has seen. A name or a tag becomes
 * a label only when an answer has shown that the catalog has it, so that no caller can write a text of its own into the metrics.
 */
class ServiceSeries {
  readonly #ofServices = new Map<string, Series>();
  readonly #ofTags = new Map<string, Series>();
  /** The names in lower case for which instances have been found, so that a service that has lost all of them is still named. */
  readonly #knownNames = new Set<string>();

  of(endpoint: 'catalog' | 'health', { service, tags = [], connect, ingress }: ServiceQuery, isFound: boolean): Series[] {
    const stem = `${endpoint}.${ingress === true && endpoint === 'health' ? 'ingress' : connect === true ? 'connect' : 'service'}`;
    const name = this.#isKnown(service, isFound) ? service : OTHER;
    const series = [this.#find(`${stem}.query`, name)];
    if (tags.length > 0) series.push(this.#find(`${stem}.query-tags`, name, isFound ? tags.toSorted().join(',') : OTHER));
    if (!isFound) series.push(this.#find(`${stem}.not-found`, name));
    return series;
  }

  #isKnown(service: string, isFound: boolean): boolean {
    const key = service.toLowerCase();
    if (isFound && this.#knownNames.size < MAX_SERVICE_SERIES && key.length <= MAX_KEY_LENGTH) this.#knownNames.add(key);
    return this.#knownNames.has(key);
  }

  #find(name: string, service: string, tag?: string): Series {
    // The catalog ignores the case of names and tags, which resolvers of DNS choose at random.
    const key = `${name}\n${service}\n${tag ?? ''}`.toLowerCase();
    const [table, maxSize] = tag === undefined ? [this.#ofServices, MAX_SERVICE_SERIES] : [this.#ofTags, MAX_TAG_SERIES];
    const known = table.get(key);
    if (known !== undefined) return known;
    if (table.size >= maxSize || key.length > MAX_KEY_LENGTH)
      return { name, labels: { service: OTHER, ...(tag !== undefined && { tag: OTHER }) } };
    const series = { name, labels: { service, ...(tag !== undefined && { tag }) } };
    table.set(key, series);
    return series;
  }
}
