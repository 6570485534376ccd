import { isTokenNotFound } from '@lictor/mesh/internal';
import {
  type AclToken,
  type AclTokenRequest,
  aclTokenRequest,
  type LictorError,
  schema,
  TokenMissingError,
} from '@lictor/protocol/internal';
import type { ApiDeps } from '../../deps.ts';
import { badRequest } from '../../errors.ts';
import { jsonReply, metaHeaders, type Reply, TRUE_REPLY, valueReply } from '../../reply/reply.ts';
import { type ApiRequest, requireSuffix } from '../../request/api-request.ts';
import { decodeJson, parseJson, readJsonBytes } from '../../request/json-body.ts';
import { readOptions } from '../../request/read-options.ts';
import { write } from '../../request/write.ts';
import { acl, type Route } from '../../routing/route.ts';
import { expandedTokenJson, serializeTokens, tokenJson } from '../../serializers/acl.ts';
import { withFailedMeta } from '../read.ts';
import { matchingSuffix, readAcl, readAclBody } from './common.ts';

/** /v1/acl/token, and the creation of the first token. */
export const aclTokenRoutes = [
  { method: 'PUT', path: '/v1/acl/bootstrap', acl: acl.none, handle: bootstrap },
  { method: 'PUT', path: '/v1/acl/token', acl: acl.server('acl', 'write'), handle: create },
  { method: 'GET', path: '/v1/acl/token/self', acl: acl.none, handle: readSelf },
  { method: 'GET', path: '/v1/acl/token/', acl: acl.server('acl', 'read'), handle: read },
  { method: 'PUT', path: '/v1/acl/token/', acl: acl.server('acl', 'write'), handle: updateOrClone },
  { method: 'DELETE', path: '/v1/acl/token/', acl: acl.server('acl', 'write'), handle: remove },
  { method: 'GET', path: '/v1/acl/tokens', acl: acl.server('acl', 'read'), handle: list },
] as const satisfies readonly Route[];

const CLONE = '/clone';
const bootstrapRequest = schema.object({ BootstrapSecret: schema.string() });

async function bootstrap(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const fail = (reason: string): LictorError => badRequest(`Request decoding failed: ${reason}`);
  const body = await readJsonBytes(request);
  const secret = body.length === 0 ? '' : decodeJson(parseJson(body, fail), bootstrapRequest, {}, fail).BootstrapSecret;
  const token = await write('ACL.Bootstrap', { secret }, request, deps);
  // Clients from before Consul 1.4 read the secret from `ID`.
  return valueReply(request, { ID: token.SecretID, ...tokenJson(token) });
}

async function create(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const token = await write('ACL.TokenSet', { token: await readToken(request), isCreate: true }, request, deps);
  return valueReply(request, tokenJson(token));
}

async function updateOrClone(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const token = await (request.pathSuffix.endsWith(CLONE) ? clone : update)(await readToken(request), request, deps);
  return valueReply(request, tokenJson(token));
}

function update(sent: AclTokenRequest, request: ApiRequest, deps: ApiDeps): Promise<AclToken> {
  const AccessorID = matchingSuffix(request, sent.AccessorID, 'Token Accessor ID');
  return write('ACL.TokenSet', { token: { ...sent, AccessorID }, isCreate: false }, request, deps);
}

function clone(sent: AclTokenRequest, request: ApiRequest, deps: ApiDeps): Promise<AclToken> {
  return write('ACL.TokenClone', { id: request.pathSuffix.slice(0, -CLONE.length), description: sent.Description }, request, deps);
}

async function readSelf(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const options = readOptions(request);
  // Clients call this endpoint to learn whether they have a token, so it must not answer with the anonymous token.
  if (request.token.isEmpty) return withFailedMeta(Promise.reject(noSuchToken()));
  const answer = deps.server.call('ACL.TokenSelf', {}, options).catch((error: unknown) => {
    throw isTokenNotFound(error) ? noSuchToken() : error;
  });
  const { value, meta } = await withFailedMeta(answer);
  return valueReply(request, tokenJson(value), metaHeaders(meta));
}

async function read(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const id = requireSuffix(request, 'token AccessorID');
  const { value, meta } = await readAcl('ACL.TokenRead', { id, isExpanded: request.query.has('expanded') }, request, deps);
  if (value === null) return withFailedMeta(Promise.reject(noSuchToken()));
  const json = value.expansion === undefined ? tokenJson(value.token) : expandedTokenJson(value.token, value.expansion);
  return valueReply(request, json, metaHeaders(meta));
}

async function remove(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  await write('ACL.TokenDelete', { id: requireSuffix(request, 'token AccessorID') }, request, deps);
  return TRUE_REPLY;
}

async function list(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { query } = request;
  const filter = {
    policy: query.get('policy'),
    role: query.get('role'),
    authMethod: query.get('authmethod'),
    serviceName: query.get('servicename'),
  };
  const { value, meta } = await readAcl('ACL.TokenList', filter, request, deps);
  return jsonReply(await serializeTokens(value, request.indent), metaHeaders(meta));
}

function readToken(request: ApiRequest): Promise<AclTokenRequest> {
  return readAclBody(request, aclTokenRequest, 'Token decoding failed');
}

/** Consul answers 403 for a missing token, and 404 for all other missing objects. */
function noSuchToken(): LictorError {
  return new TokenMissingError();
}
