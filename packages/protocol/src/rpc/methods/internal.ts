import {
  type CatalogOverview,
  type GraphedService,
  type Intention,
  type ListedService,
  type NodeInfo,
  type ServiceSummary,
  type ServiceTopology,
  TOPOLOGY_KINDS,
  type TopologyKind,
} from '../../api/index.ts';
import { boolean, guard, object, oneOf, optional, string } from '../../schema/index.ts';
import { accessTo, checked, filtered, operatorRead, readableInstances, required } from '../acl-rule.ts';
import { type MethodTable, nothing, READ } from '../method-rules.ts';
import type { Read } from '../reply.ts';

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

const listing = { filter: string(), peer: string() };
const byGateway = guard(object({ gateway: string() }));

/**
 * The rules of the methods behind /v1/internal/ui. Those that require a permission for one service also filter the other services in their
 * answer.
 */
export const INTERNAL_METHODS: MethodTable<InternalContract> = {
  'Internal.NodeDump': { ...READ, isRequest: guard(object(listing)), acl: readableInstances },
  'Internal.NodeInfo': { ...READ, isRequest: guard(object({ node: string(), peer: string() })), acl: readableInstances },
  'Internal.ServiceSummaries': {
    ...READ,
    isRequest: guard(object({ ...listing, instanceHealth: optional(boolean()) })),
    acl: readableInstances,
  },
  'Internal.ExportedServices': { ...READ, isRequest: guard(object({ peer: string() })), acl: filtered('service:read') },
  'Internal.CatalogOverview': { ...READ, isRequest: nothing, acl: operatorRead },
  'Internal.GatewayServices': {
    ...READ,
    isRequest: byGateway,
    acl: checked('service:read for the gateway; its services are filtered by service:read, and their instances by node:read'),
  },
  'Internal.GatewayIntentions': { ...READ, isRequest: byGateway, acl: required(({ gateway }) => accessTo('service', 'read', gateway)) },
  'Internal.ServiceGraph': { ...READ, isRequest: nothing, acl: readableInstances },
  'Internal.ServiceTopology': {
    ...READ,
    isRequest: guard(object({ service: string(), kind: oneOf(...TOPOLOGY_KINDS) })),
    acl: required(({ service }) => accessTo('service', 'read', service)),
  },
};
