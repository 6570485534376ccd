import { parseHostPort } from '@lictor/base';
import type { ApiDeps } from '../../deps.ts';
import { badRequest } from '../../errors.ts';
import { encodeJson } from '../../reply/encode-json.ts';
import { jsonReply, metaHeaders, type Reply } from '../../reply/reply.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { readOptions } from '../../request/read-options.ts';
import { acl, type Route } from '../../routing/route.ts';

/** GET /v1/connect/instance, Lictor's own endpoint: the services that accept only mutual TLS at an address which callers dial directly. */
export const instanceRoutes = [
  { method: 'GET', path: '/v1/connect/instance', acl: acl.items('service', 'read'), handle: lookUp },
] as const satisfies readonly Route[];

async function lookUp(request: ApiRequest, { server }: ApiDeps): Promise<Reply> {
  const options = readOptions(request);
  const place = parseHostPort(request.query.get('address'));
  if (place === undefined) throw badRequest('address must be IP:PORT');
  const { value, meta } = await server.call('Catalog.StrictServices', { at: { address: place.host, port: place.port } }, options);
  return jsonReply(encodeJson(value, request.indent), metaHeaders(meta));
}
