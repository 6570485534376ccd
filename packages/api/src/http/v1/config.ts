import { parseConfigEntry, validateExtensions } from '@lictor/mesh/internal';
import { type ConfigEntry, jsonInteger, LictorError, schema } from '@lictor/protocol/internal';
import type { ApiDeps } from '../deps.ts';
import * as openApi from '../openapi/operation.ts';
import { booleanReply, jsonReply, metaHeaders, type Reply, valueReply } from '../reply/reply.ts';
import { type Serializer, sharedListSerializer, sharedSerializer, type SlicedSerializer } from '../reply/serializer.ts';
import type { ApiRequest } from '../request/api-request.ts';
import { refuseNamespace } from '../request/enterprise.ts';
import { decodeJson, readJson, readJsonBody } from '../request/json-body.ts';
import { readOptions } from '../request/read-options.ts';
import { parseCasIndex } from '../request/strconv.ts';
import { write } from '../request/write.ts';
import { acl, type Route } from '../routing/route.ts';
import { plainRead } from './read.ts';

/** GET /v1/config-replication, Lictor's own endpoint. */
const replicationStatus = plainRead('ConfigEntry.ReplicationStatus', {});

const APPLY_CONFIG_ENTRIES: openApi.Operation = {
  id: 'applyConfigEntries',
  summary: 'Write all of the config entries, or none',
  parameters: [openApi.query('plan', 'Only show the changes.', openApi.TRUE), openApi.dc],
  body: openApi.listOf(openApi.named('ConfigEntry')),
  answer: openApi.listOf(openApi.named('ConfigEntryChange')),
};
const GET_CONFIG_REPLICATION: openApi.Operation = {
  id: 'getConfigReplication',
  summary: 'Show how far the config entries of the primary datacenter have been copied',
  parameters: [openApi.dc],
  answer: openApi.named('ConfigReplicationStatus'),
};

/** /v1/config. The ACL rule depends on the entry's kind, so the servers decide. */
export const configRoutes = [
  { method: 'PUT', path: '/v1/config', acl: acl.server('service', 'write'), handle: apply },
  { method: 'PUT', path: '/v1/config-batch', acl: acl.server('service', 'write'), handle: applyBatch, openApi: APPLY_CONFIG_ENTRIES },
  {
    method: 'GET',
    path: '/v1/config-replication',
    acl: acl.server('operator', 'read'),
    handle: replicationStatus,
    openApi: GET_CONFIG_REPLICATION,
  },
  { method: 'GET', path: '/v1/config/', acl: acl.server('service', 'read'), handle: get },
  { method: 'DELETE', path: '/v1/config/', acl: acl.server('service', 'write'), handle: remove },
] as const satisfies readonly Route[];

const serializeEntry: Serializer<ConfigEntry> = sharedSerializer(entryJson);
const serializeEntries: SlicedSerializer<readonly ConfigEntry[]> = sharedListSerializer(entryJson);

/** Shows the normalised entry, then its hash and indexes, in Consul's order. */
function entryJson(entry: ConfigEntry): object {
  const { Hash, CreateIndex, ModifyIndex, ...shown } = entry;
  const { Name: _name, ...nameless } = shown;
  // There is one mesh entry only, so Consul's type has no field for a name.
  const fields = entry.Kind === 'mesh' ? nameless : shown;
  return { ...fields, ...(Hash === undefined ? {} : { Hash: jsonInteger(Hash) }), CreateIndex, ModifyIndex };
}

async function apply(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const fail = (reason: string): LictorError => new LictorError('invalid-argument', `Request decoding failed: ${reason}`);
  const raw = await readJson(request, { fail });
  const entry = decodeJson(raw, schema.record(schema.unknown()), { goType: 'map[string]interface {}' }, fail);
  refuseNamespace(request);
  const cas = parseCas(request);
  await refuseUnknownEnvoyFields(entry);
  const value = await write('ConfigEntry.Apply', { entry, ...cas }, request, deps).catch((thrown: unknown) => {
    // The server decodes entries by their kind. Its decoding errors are reported as errors of this endpoint's decoder.
    throw thrown instanceof LictorError && thrown.code === 'invalid-argument' ? fail(thrown.message) : thrown;
  });
  return booleanReply(value);
}

/** PUT /v1/config-batch, Lictor's own endpoint: writes several entries at once, or with `?plan` only reports the changes. */
async function applyBatch(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refuseNamespace(request);
  const entries = await readJsonBody(request, schema.list(schema.record(schema.unknown())));
  for (const entry of entries) await refuseUnknownEnvoyFields(entry);
  const changes = await write('ConfigEntry.ApplyBatch', { entries, isPlan: request.query.has('plan') }, request, deps);
  return valueReply(request, changes);
}

async function get(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const options = readOptions(request);
  refuseNamespace(request);
  const { kind, name } = splitPath(request.pathSuffix);
  if (name === undefined) {
    const filter = request.query.get('filter');
    const { value, meta } = await deps.server.call('ConfigEntry.List', { kind, ...(filter === '' ? {} : { filter }) }, options);
    return jsonReply(await serializeEntries(value, request.indent), metaHeaders(meta));
  }
  const { value, meta } = await deps.server.call('ConfigEntry.Get', { kind, name }, options);
  if (value !== null) return jsonReply(serializeEntry(value, request.indent), metaHeaders(meta));
  const text = `Config entry not found for ${JSON.stringify(kind)} / ${JSON.stringify(name)}`;
  return { status: 404, contentType: 'text/plain; charset=utf-8', headers: metaHeaders(meta), body: text };
}

async function remove(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { kind, name } = splitPath(request.pathSuffix);
  if (name === undefined) throw new LictorError('not-found', 'Must provide both a kind and name to delete');
  refuseNamespace(request);
  const cas = parseCas(request);
  const value = await write('ConfigEntry.Delete', { kind, name, ...cas }, request, deps);
  return cas.cas === undefined ? jsonReply('{}') : booleanReply(value);
}

function splitPath(pathSuffix: string): { readonly kind: string; readonly name: string | undefined } {
  const slash = pathSuffix.indexOf('/');
  return slash < 0 ? { kind: pathSuffix, name: undefined } : { kind: pathSuffix.slice(0, slash), name: pathSuffix.slice(slash + 1) };
}

function parseCas(request: ApiRequest): { readonly cas?: number } {
  const text = request.query.get('cas');
  return text === '' ? {} : { cas: parseCasIndex(text) };
}

/**
 * Checks the arguments of Envoy extensions against Envoy's types, which servers do not know. The types are loaded only for an entry that
 * has extensions.
 * @throws LictorError `rejected`
 */
async function refuseUnknownEnvoyFields(input: Readonly<Record<string, unknown>>): Promise<void> {
  if (!Object.keys(input).some((key) => /^envoy_?extensions$/i.test(key))) return;
  let entry: ConfigEntry;
  try {
    entry = parseConfigEntry(input);
  } catch {
    // The server reports an entry that is malformed.
    return;
  }
  const { checkExtensionFields } = await import('@lictor/xds/internal');
  validateExtensions(entry, checkExtensionFields);
}
