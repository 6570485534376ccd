import type { Steps } from '@lictor/base';
import type { Metric, Sample } from '@lictor/base/telemetry';
import type { ObservedService, ProxyState } from './status.ts';

/** One proxy of a node proxy in the admin endpoint's `GET /status`. */
export interface ProxySummary {
  readonly ID: string;
  readonly Service: string;
  /** `failed` lasts from an unexpected error until the proxy is started again. */
  readonly State: ProxyState | 'failed';
  /** Why the proxy does not work fully, or empty. */
  readonly Error: string;
  /** How often an unexpected error has ended the proxy. */
  readonly Failures: number;
}

export interface MeasuredProxy {
  readonly observed: ObservedService | undefined;
  summary(): ProxySummary;
}

/** Joins the metrics of many proxies. Prometheus allows each name only once, so the label `proxy_id` tells their series apart. */
export function* nodeMetrics(proxies: readonly MeasuredProxy[]): Steps<Metric[]> {
  const families = new Map<string, { readonly first: Metric; readonly parts: Iterable<Sample>[] }>();
  for (const proxy of proxies) {
    const summary = proxy.summary();
    for (const metric of [...summaryMetrics(summary), ...(proxy.observed?.telemetry.metrics() ?? [])]) {
      const family = families.get(metric.name) ?? { first: metric, parts: [] };
      families.set(metric.name, family);
      family.parts.push(labelled(metric.samples, summary.ID));
    }
    yield;
  }
  return [...families.values()].map(({ first, parts }) => ({ ...first, samples: parts.values().flatMap((samples) => samples) }));
}

function summaryMetrics({ Service, State, Failures }: ProxySummary): Metric[] {
  const samples = (value: number): Sample[] => [{ labels: { service: Service }, value }];
  return [
    { name: 'lictor_proxy_ready', type: 'gauge', help: 'Whether the proxy serves.', samples: samples(State === 'ready' ? 1 : 0) },
    { name: 'lictor_proxy_failures_total', type: 'counter', help: 'Unexpected errors that ended the proxy.', samples: samples(Failures) },
  ];
}

function* labelled(samples: Iterable<Sample>, proxy_id: string): Generator<Sample> {
  for (const { labels, value } of samples) yield { labels: { proxy_id, ...labels }, value };
}
