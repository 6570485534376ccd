import { TOPOLOGY_KINDS } from '../api/index.ts';
import { boolean, guard, object, oneOf, optional, string } from '../schema/index.ts';
import { accessTo, checked, filtered, required } from './acl-rule.ts';
import type { InternalContract } from './internal-contract.ts';
import { type MethodTable, nothing, READ } from './method-rules.ts';

const listing = { filter: string(), peer: string() };
const instances = filtered('node:read', 'service:read');
const byGateway = guard(object({ gateway: string() }));

/**
 * The rules of the methods behind /v1/internal/ui. Those that require a permission for one service also filter the other services in their
 * answer.
 */
export const INTERNAL_METHODS: Pick<MethodTable, keyof InternalContract> = {
  'Internal.NodeDump': { ...READ, isRequest: guard(object(listing)), acl: instances },
  'Internal.NodeInfo': { ...READ, isRequest: guard(object({ node: string(), peer: string() })), acl: instances },
  'Internal.ServiceSummaries': { ...READ, isRequest: guard(object({ ...listing, instanceHealth: optional(boolean()) })), acl: instances },
  'Internal.ExportedServices': { ...READ, isRequest: guard(object({ peer: string() })), acl: filtered('service:read') },
  'Internal.CatalogOverview': { ...READ, isRequest: nothing, acl: required(() => accessTo('operator', 'read')) },
  'Internal.GatewayServices': {
    ...READ,
    isRequest: byGateway,
    acl: checked('service:read for the gateway; its services are filtered by service:read, and their instances by node:read'),
  },
  'Internal.GatewayIntentions': { ...READ, isRequest: byGateway, acl: required(({ gateway }) => accessTo('service', 'read', gateway)) },
  'Internal.ServiceGraph': { ...READ, isRequest: nothing, acl: filtered('node:read', 'service:read') },
  'Internal.ServiceTopology': {
    ...READ,
    isRequest: guard(object({ service: string(), kind: oneOf(...TOPOLOGY_KINDS) })),
    acl: required(({ service }) => accessTo('service', 'read', service)),
  },
};
