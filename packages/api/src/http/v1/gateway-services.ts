import type { ApiDeps } from '../deps.ts';
import { encodeJson } from '../reply/encode-json.ts';
import { catalogMetaHeaders, jsonReply, type Reply } from '../reply/reply.ts';
import type { ApiRequest } from '../request/api-request.ts';
import { refuseNamespace } from '../request/enterprise.ts';
import { badRequest } from '../errors.ts';
import { readOptions } from '../request/read-options.ts';
import { acl, type Route } from '../routing/route.ts';

/** GET /v1/catalog/gateway-services/:gateway: the services that config entries link to the gateway. */
export const gatewayServicesRoutes = [
  { method: 'GET', path: '/v1/catalog/gateway-services/', acl: acl.server('service', 'read'), handle: gatewayServices },
] as const satisfies readonly Route[];

async function gatewayServices(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refuseNamespace(request);
  const options = readOptions(request);
  if (request.pathSuffix === '') throw badRequest('Missing gateway name');
  const { value, meta } = await deps.server.call('Catalog.GatewayServices', { gateway: request.pathSuffix }, options);
  return jsonReply(encodeJson(value, request.indent), catalogMetaHeaders(meta));
}
