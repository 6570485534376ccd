import type { CallOptions, KvEntry, KvOperation } from '@lictor/protocol/internal';
import type { ReadSources } from '../../cache/recorded-reads.ts';
import type { ApiDeps } from '../deps.ts';
import { badRequest } from '../errors.ts';
import { absentReply, booleanReply, jsonReply, metaHeaders, type Reply, TRUE_REPLY } from '../reply/reply.ts';
import { encodeList } from '../reply/sliced-json.ts';
import type { ApiRequest } from '../request/api-request.ts';
import { readBody } from '../request/body.ts';
import { refuseNamespace } from '../request/enterprise.ts';
import { readOptions } from '../request/read-options.ts';
import { parseCasIndex, parseUint } from '../request/strconv.ts';
import { write } from '../request/write.ts';
import { acl, pureRead, type Route } from '../routing/route.ts';
import { serializeKvEntries, serializeKvEntry } from '../serializers/kv.ts';

/** /v1/kv/:key. */
export const kvRoutes = [
  { method: 'GET', path: '/v1/kv/', acl: acl.server('key', 'read'), ...pureRead(get) },
  { method: 'PUT', path: '/v1/kv/', acl: acl.server('key', 'write'), handle: put },
  { method: 'DELETE', path: '/v1/kv/', acl: acl.server('key', 'write'), handle: remove },
] as const satisfies readonly Route[];

async function get(request: ApiRequest, deps: ReadSources): Promise<Reply> {
  const { query, pathSuffix: key } = request;
  const options = readOptions(request);
  if (query.has('keys')) return listKeys(request, deps, options);
  if (query.has('recurse')) return list(request, deps, options);
  if (key === '') throw badRequest('Missing key name');
  refuseNamespace(request);
  const { meta, value } = await deps.server.call('KVS.Get', { key }, options);
  const headers = metaHeaders(meta);
  if (value === null) return absentReply(headers);
  if (query.has('raw')) return rawReply(value, headers);
  return jsonReply(serializeKvEntry(value, request.indent), headers);
}

/** Answers a raw value. Values can contain markup, which a browser must never render (CVE-2020-25864). */
function rawReply(entry: KvEntry, headers: string[]): Reply {
  headers.push('Content-Security-Policy', 'sandbox');
  const body = Buffer.from(entry.Value.buffer, entry.Value.byteOffset, entry.Value.byteLength);
  return { status: 200, contentType: 'text/plain', headers, body };
}

async function list(request: ApiRequest, deps: ReadSources, options: CallOptions): Promise<Reply> {
  refuseNamespace(request);
  const { meta, value } = await deps.server.call('KVS.List', { prefix: request.pathSuffix }, options);
  if (value.length === 0) return absentReply(metaHeaders(meta));
  return jsonReply(await serializeKvEntries(value, request.indent), metaHeaders(meta));
}

async function listKeys(request: ApiRequest, deps: ReadSources, options: CallOptions): Promise<Reply> {
  refuseNamespace(request);
  const { query, pathSuffix: prefix } = request;
  // The misspelt parameter is the older one, and clients still send it.
  const separator = query.has('separator') ? query.get('separator') : query.get('seperator');
  const { meta, value } = await deps.server.call('KVS.ListKeys', { prefix, separator }, options);
  if (value.length === 0 && prefix !== '') return absentReply(metaHeaders(meta));
  return jsonReply(await encodeList(value, (key) => key, request.indent), metaHeaders(meta));
}

async function put(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { query, pathSuffix: key } = request;
  refuseNamespace(request);
  if (key === '') throw badRequest('Missing key name');
  refuseConflicts(request, ['cas', 'acquire', 'release']);
  const flags = query.has('flags') ? parseUint(query.get('flags')) : 0n;
  const index = query.has('cas') ? parseCasIndex(query.get('cas')) : 0;
  const limit = request.config.limits.kvMaxValueBytes;
  const value = await readBody(request.message, limit, (size) => tooLargeText(size, limit));
  const operation = putOperation(request);
  const session = operation === 'lock' ? query.get('acquire') : operation === 'unlock' ? query.get('release') : '';
  const entry = { Key: key, Value: value, Flags: toFlags(flags), Session: session, ModifyIndex: index };
  const applied = await write('KVS.Apply', { operation, entry }, request, deps);
  return operation === 'set' ? TRUE_REPLY : booleanReply(applied);
}

function putOperation(request: ApiRequest): KvOperation {
  if (request.query.has('release')) return 'unlock';
  if (request.query.has('acquire')) return 'lock';
  return request.query.has('cas') ? 'cas' : 'set';
}

async function remove(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { query, pathSuffix: key } = request;
  refuseNamespace(request);
  refuseConflicts(request, ['recurse', 'cas']);
  if (!query.has('recurse') && key === '') throw badRequest('Missing key name');
  const operation: KvOperation = query.has('cas') ? 'delete-cas' : query.has('recurse') ? 'delete-tree' : 'delete';
  const index = query.has('cas') ? parseCasIndex(query.get('cas')) : 0;
  const entry = { Key: key, Value: NO_VALUE, Flags: 0, Session: '', ModifyIndex: index };
  const applied = await write('KVS.Apply', { operation, entry }, request, deps);
  return operation === 'delete-cas' ? booleanReply(applied) : TRUE_REPLY;
}

const NO_VALUE = new Uint8Array(0);

/** Flags as a number when it is exact, or else as a bigint with all 64 bits. */
function toFlags(flags: bigint): number | bigint {
  return flags <= BigInt(Number.MAX_SAFE_INTEGER) ? Number(flags) : flags;
}

function refuseConflicts(request: ApiRequest, names: readonly string[]): void {
  const given = names.filter((name) => request.query.has(name));
  if (given.length > 1) throw badRequest(`Conflicting flags: ${request.query.encode()}\n`);
}

function tooLargeText(sizeBytes: number | undefined, limitBytes: number): string {
  const body = sizeBytes === undefined ? 'Request body' : `Request body(${sizeBytes} bytes)`;
  const see = 'https://www.consul.io/docs/agent/config/config-files#kv_max_value_size';
  return `${body} too large, max size: ${limitBytes} bytes. See ${see}.`;
}
