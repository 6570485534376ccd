import type { LimitRange, ResourceQuota } from '../api/resources.ts';
import type { Container, PodDraft } from '../common/annotation-reader.ts';
import { isInjected } from './containers.ts';

/** What a namespace demands of the requests and limits of its containers. */
export interface NamespaceLimits {
  readonly ranges: readonly LimitRange[];
  readonly quotas: readonly ResourceQuota[];
}

/** The limits of an injected container that has none in a namespace that demands them. */
const DEMANDED_LIMITS = { cpu: '500m', memory: '256Mi' } as const;
type Resource = keyof typeof DEMANDED_LIMITS;

const DECIMAL_SUFFIXES: Readonly<Record<string, number>> = { n: -9, u: -6, m: -3, k: 3, M: 6, G: 9, T: 12, P: 15, E: 18 };

/** Gives the injected containers requests and limits that the namespace admits, so that a pod which starts without them starts with them. */
export function fitToNamespace(pod: PodDraft, limits: NamespaceLimits): PodDraft {
  if (pod.spec === undefined) return pod;
  const fit = (container: Container): Container =>
    isInjected(container) ? fitResource(fitResource(container, 'cpu', limits), 'memory', limits) : container;
  return { ...pod, spec: { ...pod.spec, initContainers: pod.spec.initContainers?.map(fit) ?? [] } };
}

function fitResource(container: Container, name: Resource, { ranges, quotas }: NamespaceLimits): Container {
  const items = ranges.flatMap(({ spec }) => spec?.limits ?? []);
  const [mins = [], maxes = [], defaults = [], ratios = []] = (['min', 'max', 'default', 'maxLimitRequestRatio'] as const).map((field) =>
    items.filter(({ type }) => type === 'Container').flatMap((item) => (item as Bounds)[field]?.[name] ?? []),
  );
  const { requests = {}, limits = {} } = container.resources ?? {};
  const isDemanded =
    maxes.length + defaults.length + ratios.length > 0 ||
    items.some(({ type, max }) => type === 'Pod' && max?.[name] !== undefined) ||
    quotas.some(({ spec }) => spec?.hard?.[`limits.${name}`] !== undefined);
  if (!isDemanded && mins.length === 0) return container;
  let request = largest(requests[name] ?? limits[name] ?? '0', ...mins);
  // The default of a LimitRange is meant for applications, and one below the request would make the pod invalid.
  const asked =
    limits[name] ?? defaults.find((each) => amountOf(each) >= amountOf(request)) ?? (isDemanded ? DEMANDED_LIMITS[name] : undefined);
  const limit = asked === undefined ? undefined : smallest(largest(asked, request), ...maxes);
  if (limit !== undefined) {
    const byRatio = ratios.map((ratio) => quantityOf(amountOf(limit) / amountOf(ratio), name));
    request = smallest(largest(request, ...byRatio), limit);
  }
  const resources = {
    ...container.resources,
    requests: { ...requests, ...(amountOf(request) > 0 && { [name]: request }) },
    limits: { ...limits, ...(limit !== undefined && { [name]: limit }) },
  };
  return { ...container, resources };
}

/** The client's model calls the field `default` of a LimitRange `_default`, unlike the JSON. */
type Bounds = Partial<Record<'min' | 'max' | 'default' | 'maxLimitRequestRatio', Readonly<Record<string, string>>>>;

function largest(first: string, ...others: readonly string[]): string {
  return others.reduce((best, each) => (amountOf(each) > amountOf(best) ? each : best), first);
}

function smallest(first: string, ...others: readonly string[]): string {
  return others.reduce((best, each) => (amountOf(each) < amountOf(best) ? each : best), first);
}

/** Returns a quantity in cores or bytes. */
function amountOf(quantity: string): number {
  const [, number = '', prefix = '', binary] = /^(.*?)(?:([numkKMGTPE])(i)?)?$/.exec(quantity) ?? [];
  return Number(number) * (binary === undefined ? 10 ** (DECIMAL_SUFFIXES[prefix] ?? 0) : 1024 ** ('KMGTPE'.indexOf(prefix) + 1));
}

function quantityOf(amount: number, name: Resource): string {
  return name === 'cpu' ? `${Math.ceil(amount * 1000)}m` : `${Math.ceil(amount / 1024 ** 2)}Mi`;
}
