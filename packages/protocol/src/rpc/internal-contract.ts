import type {
  CatalogOverview,
  Intention,
  ListedService,
  NodeInfo,
  GraphedService,
  ServiceSummary,
  ServiceTopology,
  TopologyKind,
} from '../api/index.ts';
import type { Read } from './reply.ts';

/**
 * A value that is already serialised as the HTTP API returns it. Agents only forward such values, and long lists of strings cross an RPC
 * several times faster than objects.
 */
export type JsonText<Value> = string & { readonly jsonOf?: Value };

/** Without a peer, the local rows and those of all peers are listed. */
interface Listing {
  readonly filter: string;
  readonly peer: string;
}

/** The methods behind /v1/internal/ui. */
export interface InternalContract {
  'Internal.NodeDump': Read<Listing, readonly JsonText<NodeInfo>[]>;
  'Internal.NodeInfo': Read<{ readonly node: string; readonly peer: string }, JsonText<NodeInfo> | null>;
  /** The filter selects instances before they are summarised. `instanceHealth` adds counts that Consul's answer lacks. */
  'Internal.ServiceSummaries': Read<Listing & { readonly instanceHealth?: boolean }, readonly JsonText<ListedService>[]>;
  /** Lists the services that are exported to a peer. Only their names are filled in. */
  'Internal.ExportedServices': Read<{ readonly peer: string }, readonly ListedService[]>;
  'Internal.CatalogOverview': Read<object, CatalogOverview>;
  'Internal.GatewayServices': Read<{ readonly gateway: string }, readonly ServiceSummary[]>;
  'Internal.GatewayIntentions': Read<{ readonly gateway: string }, readonly Intention[]>;
  'Internal.ServiceGraph': Read<object, readonly GraphedService[]>;
  'Internal.ServiceTopology': Read<{ readonly service: string; readonly kind: TopologyKind }, ServiceTopology>;
}
