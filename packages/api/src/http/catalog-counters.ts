import type { MetricLabels, Metrics } from '@lictor/base';
import { LictorError } from '@lictor/protocol/internal';
import type { Route } from './routing/route.ts';

/** Consul's names of the routes that it counts. It counts the outcomes of `connect/` with those of `service/`. */
const NAMES: Readonly<Record<string, readonly [request: string, outcome?: string]>> = {
  'PUT /v1/catalog/register': ['catalog_register'],
  'PUT /v1/catalog/deregister': ['catalog_deregister'],
  'GET /v1/catalog/datacenters': ['catalog_datacenters'],
  'GET /v1/catalog/nodes': ['catalog_nodes'],
  'GET /v1/catalog/services': ['catalog_services'],
  'GET /v1/catalog/service/': ['catalog_service_nodes'],
  'GET /v1/catalog/connect/': ['catalog_connect_service_nodes', 'catalog_service_nodes'],
  'GET /v1/catalog/node/': ['catalog_node_services'],
  'GET /v1/catalog/node-services/': ['catalog_node_service_list'],
  'GET /v1/catalog/gateway-services/': ['catalog_gateway_services'],
};

/** The counters `client.api.*` and `client.rpc.error.*` of one route. */
export class RouteCounters {
  readonly #begun: (count: number) => void;
  readonly #succeeded: (count: number) => void;
  readonly #failed: (count: number) => void;

  constructor([request, outcome = request]: readonly [string, string?], nodeName: () => string, metrics: Metrics) {
    const counter = (name: string): ((count: number) => void) => {
      let labels: MetricLabels | undefined;
      return (count) => metrics.incrCounter(name, count, (labels ??= { node: nodeName() }));
    };
    this.#begun = counter(`client.api.${request}`);
    this.#succeeded = counter(`client.api.success.${outcome}`);
    this.#failed = counter(`client.rpc.error.${outcome}`);
  }

  /** Counts a request when it arrives, and its outcome when `reply` has settled. */
  async count<Reply>(reply: Promise<Reply>): Promise<Reply> {
    this.#begun(1);
    try {
      const value = await reply;
      this.#succeeded(1);
      return value;
    } catch (thrown) {
      // A malformed request causes no call, and a client that has left is no error of the servers.
      const { code } = LictorError.from(thrown);
      if (code !== 'invalid-argument' && code !== 'cancelled') this.#failed(1);
      throw thrown;
    }
  }

  /** Counts requests that got a cached answer. */
  countCacheHit(): void {
    this.#begun(1);
    this.#succeeded(1);
  }
}

/** Returns the counters of the routes that have some. */
export function createRouteCounters(
  routes: readonly Route[],
  nodeName: () => string,
  metrics: Metrics,
): ReadonlyMap<Route | undefined, RouteCounters> {
  return new Map(
    routes.flatMap((route) => {
      const names = NAMES[`${route.method} ${route.path}`];
      return names === undefined ? [] : [[route, new RouteCounters(names, nodeName, metrics)] as const];
    }),
  );
}
