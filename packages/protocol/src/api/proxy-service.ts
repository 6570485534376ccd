import { type Immutable, type Infer, integer, object, record, string } from '../schema/index.ts';
import type { CheckServiceNode } from './catalog.ts';
import type { NodeService } from './service.ts';
import type { ProxySnapshotChange } from './proxy-snapshot.ts';
import type { StrictService } from './sidecar-snapshot.ts';
import { trafficReport } from './traffic-report.ts';

/** Lictor's own service on the servers' gRPC port, for proxies without a client agent. Each of its messages is a JSON text. */
export const PROXY_SERVICE = 'lictor.proxy.v1.ProxyService';

/** The request of each method. `Node` is the name or the ID of the catalog's node on which the caller is registered. */
export const proxyServiceRequests = {
  /** Selects the node's proxies and gateways that have all pairs of `Meta`, and the ID unless that is empty. */
  WatchProxies: object({ Node: string(), ProxyID: string(), Meta: record(string()) }),
  WatchSnapshots: object({ Node: string(), ProxyID: string() }),
  ExecuteQuery: object({ Node: string(), NameOrID: string(), Datacenter: string() }),
  /** Finds the services that have an instance which is dialled directly at this address, and accept only mutual TLS. */
  LookUpInstance: object({ Address: string(), Port: integer() }),
  ReportTraffic: trafficReport,
};

export type ProxyServiceMethod = keyof typeof proxyServiceRequests;
export type ProxyServiceRequest<M extends ProxyServiceMethod> = Immutable<Infer<(typeof proxyServiceRequests)[M]>>;

/** The response of each method. The two watches send one at the start and one after each change. */
export interface ProxyServiceResponses {
  readonly WatchProxies: { readonly Proxies: readonly SelectedProxy[] };
  readonly WatchSnapshots: ProxySnapshotChange;
  readonly ExecuteQuery: { readonly Nodes: readonly CheckServiceNode[] };
  readonly LookUpInstance: { readonly Services: readonly StrictService[] };
  readonly ReportTraffic: object;
}

export interface SelectedProxy extends Pick<NodeService, 'ID' | 'Kind' | 'Service' | 'Port' | 'Meta' | 'Proxy'> {
  /** Whether the caller's token has `service:write` for the service that the proxy represents. */
  readonly IsPermitted: boolean;
}
