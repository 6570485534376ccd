import { pprofRoutes } from './debug/pprof.ts';
import type { Route } from './routing/route.ts';
import { aclRoutes } from './v1/acl/index.ts';
import { createAgentRoutes } from './v1/agent/index.ts';
import { catalogRoutes } from './v1/catalog.ts';
import { configRoutes } from './v1/config.ts';
import { connectCaRoutes } from './v1/connect/ca.ts';
import { intentionRoutes } from './v1/connect/intentions.ts';
import { suggestRoutes } from './v1/connect/suggest.ts';
import { trafficRoutes } from './v1/connect/traffic.ts';
import { coordinateRoutes } from './v1/coordinate.ts';
import { discoveryChainRoutes } from './v1/discovery-chain.ts';
import { eventRoutes } from './v1/event.ts';
import { healthRoutes } from './v1/health.ts';
import { federationStateRoutes } from './v1/internal/federation-state.ts';
import { metricsProxyRoutes } from './v1/internal/metrics-proxy.ts';
import { internalUiRoutes } from './v1/internal/ui.ts';
import { kvRoutes } from './v1/kv.ts';
import { operatorRoutes } from './v1/operator.ts';
import { operatorKeyringRoutes } from './v1/operator-keyring.ts';
import { peeringRoutes } from './v1/peering.ts';
import { preparedQueryRoutes } from './v1/prepared-query.ts';
import { serviceVirtualIpRoutes } from './v1/service-virtual-ip.ts';
import { sessionRoutes } from './v1/session.ts';
import { snapshotRoutes } from './v1/snapshot.ts';
import { statusRoutes } from './v1/status.ts';
import { txnRoutes } from './v1/txn.ts';

const listApiRoutes = () => [
  ...aclRoutes,
  ...createAgentRoutes(),
  ...catalogRoutes,
  ...configRoutes,
  ...connectCaRoutes,
  ...intentionRoutes,
  ...suggestRoutes,
  ...coordinateRoutes,
  ...discoveryChainRoutes,
  ...eventRoutes,
  ...federationStateRoutes,
  ...healthRoutes,
  ...internalUiRoutes,
  ...metricsProxyRoutes,
  ...kvRoutes,
  ...operatorRoutes,
  ...operatorKeyringRoutes,
  ...peeringRoutes,
  ...preparedQueryRoutes,
  ...serviceVirtualIpRoutes,
  ...sessionRoutes,
  ...snapshotRoutes,
  ...statusRoutes,
  ...trafficRoutes,
  ...txnRoutes,
];

type NameOf<Each> = Each extends Route ? `${Each['method']} ${Each['path']}` : never;

/** The method and path of each route, such as `GET /v1/kv/`. A table with these keys does not compile while it lacks a route. */
export type RouteName = NameOf<ReturnType<typeof listApiRoutes>[number] | (typeof pprofRoutes)[number]>;

/** The routes of /v1. Each HTTP API creates its own, because some of them keep a cache. */
export const createApiRoutes: () => readonly Route[] = listApiRoutes;

/** Every route of the HTTP server. docs/reference/http.md lists the same ones, and a test compares the two. */
export const createRoutes = (): readonly Route[] => [...createApiRoutes(), ...pprofRoutes];
