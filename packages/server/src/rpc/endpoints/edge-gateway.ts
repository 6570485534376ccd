import { apiGatewayConfig, ingressGatewayConfig, type IngressPlace, READABLE_BY_GATEWAY, requireAccess } from '@lictor/mesh/internal';
import { readConfigEntry } from '../../fsm/config-entries/write.ts';
import { visible } from '../../queries/acl.ts';
import { edgeEntriesOf } from '../../queries/edge-gateways.ts';
import { findGatewayServices } from '../../queries/gateway-links.ts';
import type { ReadEndpoints } from '../types.ts';

export function createEdgeGatewayReads(place: IngressPlace) {
  return {
    'ConfigEntry.ResolveEdgeGateway': (reader, { kind, name }, context) => {
      const { authorizer } = context;
      requireAccess(authorizer, 'service', name, 'write');
      const entry = readConfigEntry(reader, kind, name);
      if (entry === undefined)
        return { Listeners: [], Upstreams: [], DnsNames: [], Problems: [`there is no config entry ${kind}/${name}`] };
      if (kind === 'api-gateway') {
        // The answer contains routes and private keys, whose own config entries need this permission.
        if (entry.Meta?.[READABLE_BY_GATEWAY] !== 'true') requireAccess(authorizer, 'mesh', '', 'read');
        return apiGatewayConfig(entry, edgeEntriesOf(reader));
      }
      const links = visible(context, findGatewayServices(reader, name), ({ Service }) =>
        authorizer.allows('service', Service.Name, 'read'),
      );
      return ingressGatewayConfig(entry, links, place);
    },
  } satisfies ReadEndpoints;
}
