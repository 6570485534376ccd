import { isObject } from '@lictor/base';
import { LictorError, schema, type Session, session, sessionCreateRequest } from '@lictor/protocol/internal';
import type { ApiDeps } from '../deps.ts';
import { badRequest } from '../errors.ts';
import { jsonReply, metaHeaders, type Reply, TRUE_REPLY, valueReply } from '../reply/reply.ts';
import { sharedListSerializer, type SlicedSerializer } from '../reply/serializer.ts';
import { type ApiRequest, requireSuffix } from '../request/api-request.ts';
import { readBody } from '../request/body.ts';
import { refuseNamespace } from '../request/enterprise.ts';
import { decodeFailed, decodeJson, JSON_BODY_MAX_BYTES, parseJson } from '../request/json-body.ts';
import { readOptions } from '../request/read-options.ts';
import { write } from '../request/write.ts';
import { acl, type Route } from '../routing/route.ts';
import { withFailedMeta } from './read.ts';

/** /v1/session. */
export const sessionRoutes = [
  { method: 'PUT', path: '/v1/session/create', acl: acl.server('session', 'write'), handle: create },
  { method: 'PUT', path: '/v1/session/destroy/', acl: acl.server('session', 'write'), handle: destroy },
  { method: 'PUT', path: '/v1/session/renew/', acl: acl.server('session', 'write'), handle: renew },
  { method: 'GET', path: '/v1/session/info/', acl: acl.server('session', 'read'), handle: info },
  { method: 'GET', path: '/v1/session/node/', acl: acl.server('session', 'read'), handle: nodeSessions },
  { method: 'GET', path: '/v1/session/list', acl: acl.server('session', 'read'), handle: list },
] as const satisfies readonly Route[];

const SERF_HEALTH = ['serfHealth'];
const DEFAULT_LOCK_DELAY_MS = 15_000;
/** Lock delays below this are seconds, not nanoseconds (Consul's documentation of /v1/session/create). */
const SECONDS_BELOW_NS = 1_000;

export const sessionJson = schema.encoder(session);

const serializeSessions: SlicedSerializer<readonly Session[]> = sharedListSerializer(sessionJson);

async function create(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refuseNamespace(request);
  const body = await readBody(request.message, JSON_BODY_MAX_BYTES, () => 'Request body too large');
  const raw = body.length === 0 ? {} : parseJson(body, decodeFailed);
  const sent = decodeJson(secondsToDuration(raw), sessionCreateRequest, { goStruct: 'Alias' }, decodeFailed);
  const wanted = {
    ...sent,
    Node: sent.Node || request.config.nodeName,
    Behavior: sent.Behavior || 'release',
    LockDelay: sent.LockDelay ?? DEFAULT_LOCK_DELAY_MS,
    ...sessionChecks(sent.Checks ?? SERF_HEALTH, sent.NodeChecks ?? SERF_HEALTH),
  };
  return valueReply(request, { ID: await write('Session.Create', wanted, request, deps) });
}

/**
 * Both lists (`Checks` is the deprecated one) contain the node's own health unless the request sets them. An empty list empties the other
 * one too, as in Consul.
 */
function sessionChecks(checks: readonly string[], nodeChecks: readonly string[]): { Checks: string[]; NodeChecks: string[] } {
  if (checks.length === 0) return { Checks: [], NodeChecks: [] };
  const isDefault = checks.length === 1 && checks[0] === SERF_HEALTH[0];
  return { Checks: isDefault || nodeChecks.length === 0 ? [] : [...checks], NodeChecks: [...nodeChecks] };
}

function secondsToDuration(raw: unknown): unknown {
  if (!isObject(raw)) return raw;
  const entries = Object.entries(raw).map(([key, value]): [string, unknown] => {
    const isDelay = key.toLowerCase() === 'lockdelay' && typeof value === 'number' && value > 0 && value < SECONDS_BELOW_NS;
    return [key, isDelay ? `${value}s` : value];
  });
  return Object.fromEntries(entries);
}

async function destroy(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refuseNamespace(request);
  await write('Session.Destroy', { id: requireSuffix(request, 'session') }, request, deps);
  return TRUE_REPLY;
}

async function renew(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refuseNamespace(request);
  const id = requireSuffix(request, 'session');
  const value = await write('Session.Renew', { id }, request, deps);
  if (value === null) throw new LictorError('not-found', `Session id '${id}' not found`);
  return valueReply(request, [sessionJson(value)]);
}

async function info(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const options = readOptions(request);
  refuseNamespace(request);
  const { value, meta } = await deps.server.call('Session.Get', { id: requireSuffix(request, 'session') }, options);
  const found: readonly Session[] = value === null ? [] : [value];
  return valueReply(request, found.map(sessionJson), metaHeaders(meta));
}

async function nodeSessions(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const options = readOptions(request);
  refuseNamespace(request);
  if (request.pathSuffix === '') throw badRequest('Missing node name');
  const { value, meta } = await deps.server.call('Session.NodeSessions', { node: request.pathSuffix }, options);
  return jsonReply(await serializeSessions(value, request.indent), metaHeaders(meta));
}

async function list(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const options = readOptions(request);
  refuseNamespace(request);
  const { value, meta } = await withFailedMeta(deps.server.call('Session.List', {}, options));
  return jsonReply(await serializeSessions(value, request.indent), metaHeaders(meta));
}
