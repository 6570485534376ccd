import type { TextInput } from '../host.ts';
import { MESH_FOLDER } from '../project.ts';

/** A call that a service makes: `GET /path`, or a line for a service that speaks TCP. */
export interface ShopCall {
  readonly to: string;
  readonly request: string;
  /** The share of the occasions on which the call is made. Default: all. */
  readonly share?: number;
  /** Whether the caller succeeds although the call fails. Default: it fails too. */
  readonly isOptional?: boolean;
}

/** How one program of the shop behaves. */
export interface ShopProgram {
  /** Default: the program's name. */
  readonly service?: string;
  readonly version?: string;
  readonly instances?: number;
  /** Absent for a program that only calls. */
  readonly protocol?: 'http' | 'tcp';
  /** The usual time for its own part of an answer. */
  readonly latencyMs?: number;
  /** The share of the requests that it fails, and what it logs then. */
  readonly failure?: { readonly share: number; readonly text: string };
  /** The calls that it makes for a request. The key is the start of the request's path. */
  readonly routes?: Readonly<Record<string, readonly ShopCall[]>>;
  /** The calls that it makes by itself, and the average pause between two rounds. */
  readonly rounds?: { readonly pauseMs: number; readonly calls: readonly ShopCall[] };
  /** What it logs after its first answer and then after every `every` answers. `#` stands for their number. */
  readonly report?: { readonly every: number; readonly text: string };
}

export const SHOP_SUMMARY = `In this shop, a tenth of the calls to recommendations go to a canary, payments fails now and then,
and analytics is denied when it calls payments, because no intention allows that.`;

export const SHOP: Readonly<Record<string, ShopProgram>> = {
  shoppers: {
    rounds: {
      pauseMs: 200,
      calls: [
        { to: 'storefront', request: 'GET /products' },
        { to: 'storefront', request: 'POST /cart', share: 0.5 },
        { to: 'storefront', request: 'POST /checkout', share: 0.4 },
      ],
    },
  },
  storefront: {
    protocol: 'http',
    latencyMs: 4,
    routes: {
      '/cart': [{ to: 'cart', request: 'POST /items' }],
      '/checkout': [{ to: 'checkout', request: 'POST /orders' }],
      '/': [
        { to: 'catalog', request: 'GET /products' },
        { to: 'recommendations', request: 'GET /picks', isOptional: true },
      ],
    },
  },
  catalog: { protocol: 'http', instances: 2, latencyMs: 8, routes: { '/': [{ to: 'postgres', request: 'SELECT products', share: 0.5 }] } },
  recommendations: {
    version: 'v1',
    protocol: 'http',
    latencyMs: 45,
    routes: { '/': [{ to: 'catalog', request: 'GET /products/popular', share: 0.3 }] },
  },
  canary: {
    service: 'recommendations',
    version: 'v2',
    protocol: 'http',
    latencyMs: 15,
    routes: { '/': [{ to: 'redis', request: 'GET picks' }] },
    report: { every: 20, text: 'recommendations v2 has answered call #' },
  },
  cart: { protocol: 'http', latencyMs: 3, routes: { '/': [{ to: 'redis', request: 'HSET cart' }] } },
  checkout: {
    protocol: 'http',
    latencyMs: 12,
    routes: {
      '/': [
        { to: 'cart', request: 'GET /items' },
        { to: 'inventory', request: 'POST /reservations' },
        { to: 'payments', request: 'POST /charges' },
        { to: 'shipping', request: 'POST /labels' },
      ],
    },
    report: { every: 10, text: 'order # is placed' },
  },
  inventory: { protocol: 'http', latencyMs: 10, routes: { '/': [{ to: 'postgres', request: 'UPDATE stock' }] } },
  payments: { protocol: 'http', latencyMs: 120, failure: { share: 0.15, text: 'the bank did not answer' } },
  shipping: { protocol: 'http', latencyMs: 60 },
  postgres: { protocol: 'tcp', latencyMs: 5 },
  redis: { protocol: 'tcp', latencyMs: 1 },
  analytics: {
    rounds: {
      pauseMs: 1000,
      calls: [
        { to: 'postgres', request: 'SELECT orders' },
        { to: 'payments', request: 'GET /charges' },
      ],
    },
  },
};

const DENIED = { source: 'analytics', destination: 'payments' };

/** Returns the files that a developer would write for the shop. The command of a program is its key in `SHOP`. */
export function shopFiles(): readonly TextInput[] {
  const programs = Object.entries(SHOP).map(([name, { service = name, version, protocol, instances, routes = {}, rounds }]) => {
    const calls = [...Object.values(routes).flat(), ...(rounds?.calls ?? [])];
    const upstreams = [...new Set(calls.map(({ to }) => to))];
    return [name, { command: name, service, protocol, instances, upstreams, meta: { version } }] as const;
  });
  const pairs = programs.flatMap(([, { service, upstreams }]) => upstreams.map((destination) => ({ source: service, destination })));
  const allowed = pairs.filter(({ source, destination }) => source !== DENIED.source || destination !== DENIED.destination);
  const intentions = [...Map.groupBy(allowed, ({ destination }) => destination)].map(([Name, callers]) => ({
    Kind: 'service-intentions',
    Name,
    Sources: callers.map(({ source }) => ({ Name: source, Action: 'allow' })),
  }));
  const subsets = { v1: { Filter: 'Service.Meta.version == v1' }, v2: { Filter: 'Service.Meta.version == v2' } };
  const splits = [
    { Weight: 90, ServiceSubset: 'v1' },
    { Weight: 10, ServiceSubset: 'v2' },
  ];
  const entries = [
    { Kind: 'service-resolver', Name: 'recommendations', DefaultSubset: 'v1', Subsets: subsets },
    { Kind: 'service-splitter', Name: 'recommendations', Splits: splits },
    ...intentions,
  ];
  return [
    { name: 'lictor-dev.json', text: JSON.stringify({ program: Object.fromEntries(programs) }) },
    ...entries.map((entry) => ({ name: `${MESH_FOLDER}/${entry.Kind}-${entry.Name}.json`, text: JSON.stringify(entry) })),
  ];
}
