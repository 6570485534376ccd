import { caConfigurationRequest } from '@lictor/protocol/internal';
import type { ApiDeps } from '../../deps.ts';
import { badRequest } from '../../errors.ts';
import { EMPTY_REPLY, jsonReply, metaHeaders, type Reply } from '../../reply/reply.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { readJsonBody } from '../../request/json-body.ts';
import { readOptions } from '../../request/read-options.ts';
import { parseGoBoolean } from '../../request/strconv.ts';
import { write } from '../../request/write.ts';
import { acl, type Route } from '../../routing/route.ts';
import { caConfigurationJson, serializeCaRoots } from '../../serializers/connect.ts';
import { plainRead } from '../read.ts';

const configuration = plainRead('ConnectCA.ConfigurationGet', {}, caConfigurationJson);

/** /v1/connect/ca. */
export const connectCaRoutes = [
  { method: 'GET', path: '/v1/connect/ca/roots', acl: acl.none, handle: roots },
  { method: 'GET', path: '/v1/connect/ca/configuration', acl: acl.server('operator', 'write'), handle: configuration },
  { method: 'PUT', path: '/v1/connect/ca/configuration', acl: acl.server('operator', 'write'), handle: configure },
] as const satisfies readonly Route[];

async function roots(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const options = readOptions(request);
  const pem = parsePem(request);
  const { value, meta } = await deps.server.call('ConnectCA.Roots', {}, options);
  if (!pem) return jsonReply(serializeCaRoots(value, request.indent), metaHeaders(meta));
  const body = value.Roots.flatMap((root) => [root.RootCert, ...(root.IntermediateCerts ?? [])]).join('');
  // RFC 8555 section 9.1 defines this content type.
  return { status: 200, contentType: 'application/pem-certificate-chain', headers: [], body };
}

function parsePem(request: ApiRequest): boolean {
  const text = request.query.get('pem');
  const pem = text === '' ? false : parseGoBoolean(text);
  if (pem === undefined) throw badRequest("The 'pem' query parameter must be a boolean value");
  return pem;
}

const IGNORED_KEYS = ['CreateIndex', 'ModifyIndex', 'ClusterID'];

async function configure(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const body = await readJsonBody(request, caConfigurationRequest, { goStruct: 'Alias', ignoredKeys: IGNORED_KEYS });
  await write('ConnectCA.ConfigurationSet', body, request, deps);
  return EMPTY_REPLY;
}
