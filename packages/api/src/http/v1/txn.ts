import {
  type CheckDefinition,
  connectProxyConfig,
  type HealthCheck,
  type HealthCheckDefinition,
  type KvEntry,
  LictorError,
  node,
  type NodeService,
  nodeService,
  optionalFields,
  type QueryMeta,
  registerCheck,
  registerService,
  schema,
  type TxnOperation,
  type TxnReply,
  type TxnResult,
} from '@lictor/protocol/internal';
import type { ApiDeps } from '../deps.ts';
import { type Reply, valueReply } from '../reply/reply.ts';
import type { ApiRequest } from '../request/api-request.ts';
import { readBody } from '../request/body.ts';
import { decodeJson, jsonTextOf, parseJson } from '../request/json-body.ts';
import { parseReadParameters, toCallOptions } from '../request/read-options.ts';
import { write } from '../request/write.ts';
import { acl, type Route } from '../routing/route.ts';
import { txnServiceJson } from '../serializers/catalog.ts';
import { checkJson } from '../serializers/check.ts';
import { kvEntryJson } from '../serializers/kv.ts';
import { queryMetaJson } from '../serializers/query-meta.ts';
import { nodeJson } from '../serializers/rows.ts';

const { bytes, object, string, integer, list, optional, uint64, unknown } = schema;

const kvOperation = object({
  Verb: string(),
  Key: string(),
  Value: bytes(),
  /** JSON digits beyond 2^53 arrive as bigints (`parseTxnJson`). */
  Flags: uint64(),
  Index: integer(0),
  Session: string(),
  Namespace: string(),
  Partition: string(),
});

const sentNode = object({ ...node.fields, PeerName: string(), Partition: string() });
const sentService = object({ ...registerService.fields, ContentHash: string(), Datacenter: string() });

/** The body of PUT /v1/txn. Each operation has exactly one member. */
const txnBody = list(
  object({
    KV: optional(kvOperation),
    Node: optional(object({ Verb: string(), Node: sentNode })),
    Service: optional(object({ Verb: string(), Node: string(), Service: sentService })),
    Check: optional(object({ Verb: string(), Check: registerCheck })),
    Session: optional(unknown()),
  }),
);
type TxnBodyOperation = schema.Infer<typeof txnBody>[number];

/** PUT /v1/txn. The servers authorise each operation as its own endpoint would (CVE-2021-38698). */
export const txnRoutes = [
  { method: 'PUT', path: '/v1/txn', acl: acl.server('key', 'write'), handle: txn },
] as const satisfies readonly Route[];

const MAX_OPERATIONS = 128;
const LIMIT_URL = 'https://www.consul.io/docs/agent/config/config-files#txn_max_req_len';
const KV_WRITES: readonly string[] = ['set', 'cas', 'lock', 'unlock', 'delete', 'delete-tree', 'delete-cas'];

async function txn(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const sent = await readOperations(request);
  const operations = sent.flatMap((operation) => toOperation(operation, request));
  const writes = sent.some(isWrite);
  if (writes) {
    const value = await write('Txn.Apply', { operations }, request, deps);
    return valueReply(request, replyJson(value), [], statusOf(value));
  }
  const parameters = parseReadParameters(request);
  const { value, meta } = await deps.server.call('Txn.Read', { operations }, toCallOptions(request, { ...parameters, minIndex: 0 }));
  return readReply(request, value, meta);
}

async function readOperations(request: ApiRequest): Promise<readonly TxnBodyOperation[]> {
  const { limits } = request.config;
  const limit = Math.max(limits.txnMaxRequestBytes, limits.kvMaxValueBytes);
  const body = await readBody(request.message, limit, (size) => {
    const subject = size === undefined ? 'Request body' : `Request body(${size} bytes)`;
    return `${subject} too large, max size: ${limit} bytes. See ${LIMIT_URL}.`;
  });
  parseJson(body, txnFailed);
  const operations = decodeJson(parseTxnJson(jsonTextOf(body)), txnBody, { goStruct: '' }, txnFailed);
  if (operations.length > MAX_OPERATIONS) {
    throw new LictorError('too-large', `Transaction contains too many operations (${operations.length} > ${MAX_OPERATIONS})`);
  }
  for (const { KV } of operations) {
    if (KV === undefined || KV.Value.length <= limits.kvMaxValueBytes) continue;
    const sizes = `(${KV.Value.length} > ${limits.kvMaxValueBytes} bytes)`;
    throw new LictorError('too-large', `Value for key ${JSON.stringify(KV.Key)} is too large ${sizes}`);
  }
  return operations;
}

function isWrite(operation: TxnBodyOperation): boolean {
  if (operation.KV !== undefined) return KV_WRITES.includes(operation.KV.Verb);
  const other = operation.Node ?? operation.Service ?? operation.Check;
  return other !== undefined && other.Verb !== 'get';
}

type KvVerb = Extract<TxnOperation, { readonly KV: unknown }>['KV']['Verb'];
type CatalogVerb = Extract<TxnOperation, { readonly Node: { readonly Node: object } }>['Node']['Verb'];

/** Converts an operation. An empty one is skipped, as in Consul. Unknown verbs are passed on, and the servers report them by operation. */
function toOperation(operation: TxnBodyOperation, request: ApiRequest): TxnOperation[] {
  const { KV, Node, Service, Check, Session: session } = operation;
  if (session) throw new LictorError('invalid-argument', 'Transactions have no session operations: use PUT /v1/session/destroy');
  if (KV !== undefined) {
    const { Key, Value, Flags, Session, Index } = KV;
    return [{ KV: { Verb: KV.Verb as KvVerb, Key, Value, Flags, Session, ModifyIndex: Index } }];
  }
  if (Node !== undefined) {
    // Nodes are stored without this field, so the operation would change the local node of the same name.
    if (Node.Node.PeerName !== '') throw new LictorError('invalid-argument', 'Transactions cannot use the nodes of a peer');
    const node = { ...Node.Node, Datacenter: Node.Node.Datacenter || request.config.datacenter };
    return [{ Node: { Verb: Node.Verb as CatalogVerb, Node: node } }];
  }
  if (Service !== undefined) {
    return [{ Service: { Verb: Service.Verb as CatalogVerb, Node: Service.Node, Service: toService(Service.Service) } }];
  }
  if (Check !== undefined) return [{ Check: { Verb: Check.Verb as CatalogVerb, Check: toCheck(Check.Check) } }];
  return [];
}

type SentService = NonNullable<TxnBodyOperation['Service']>['Service'];
type SentCheck = NonNullable<TxnBodyOperation['Check']>['Check'];

const optionalServiceFields = optionalFields(nodeService);

function toService(sent: SentService): NodeService {
  return {
    Kind: sent.Kind as NodeService['Kind'],
    ID: sent.ID,
    Service: sent.Service,
    Tags: sent.Tags,
    Address: sent.Address,
    TaggedAddresses: sent.TaggedAddresses,
    Meta: sent.Meta,
    Port: sent.Port,
    SocketPath: sent.SocketPath,
    Weights: sent.Weights ?? { Passing: 1, Warning: 1 },
    EnableTagOverride: sent.EnableTagOverride,
    Proxy: sent.Proxy ?? connectProxyConfig.zero(),
    Connect: { Native: sent.Connect?.Native ?? false },
    ...optionalServiceFields(sent),
    PeerName: sent.PeerName,
    CreateIndex: sent.CreateIndex,
    ModifyIndex: sent.ModifyIndex,
  };
}

function toCheck({ Namespace: _namespace, Partition: _partition, Definition, Status, ...check }: SentCheck): HealthCheck {
  return { ...check, Status: Status as HealthCheck['Status'], Definition: setFields(Definition) };
}

/** The fields that the catalog keeps: those that define the check, when they are set. */
function setFields(sent: CheckDefinition | undefined): HealthCheckDefinition {
  if (sent === undefined) return {};
  const {
    ID: _id,
    CheckID: _checkId,
    Name: _name,
    Notes: _notes,
    ServiceID: _serviceId,
    Status: _status,
    Token: _token,
    ...definition
  } = sent;
  return Object.fromEntries(Object.entries(definition).filter(([, value]) => isSet(value)));
}

function isSet(value: unknown): boolean {
  if (typeof value === 'object' && value !== null) return Object.keys(value).length > 0;
  return value !== '' && value !== 0 && value !== false && value !== undefined;
}

function statusOf(reply: TxnReply): number {
  return reply.Errors.length > 0 ? 409 : 200;
}

function readReply(request: ApiRequest, value: TxnReply, meta: QueryMeta): Reply {
  const body = { ...replyJson(value), ...queryMetaJson(meta), ConsistencyLevel: '' };
  const headers = ['X-Consul-Lastcontact', String(Math.trunc(meta.lastContactMs)), 'X-Consul-Knownleader', String(meta.knownLeader)];
  return valueReply(request, body, headers, statusOf(value));
}

function replyJson(reply: TxnReply): { readonly Results: object[] | null; readonly Errors: object[] | null } {
  if (reply.Errors.length > 0) return { Results: null, Errors: reply.Errors.map(({ OpIndex, What }) => ({ OpIndex, What })) };
  return { Results: reply.Results.map(resultJson), Errors: null };
}

function resultJson(result: TxnResult): object {
  if ('KV' in result) return { KV: kvResultJson(result.KV) };
  if ('Node' in result) return { Node: nodeJson(result.Node) };
  if ('Service' in result) return { Service: txnServiceJson(result.Service) };
  return { Check: { ...checkJson(result.Check), ServiceTags: result.Check.ServiceTags.length === 0 ? null : result.Check.ServiceTags } };
}

const NO_BYTES = new Uint8Array(0);

function kvResultJson(entry: Omit<KvEntry, 'Value'> & { readonly Value: Uint8Array | null }): unknown {
  return kvEntryJson({ ...entry, Value: entry.Value ?? NO_BYTES });
}

/** Parses JSON and keeps integers beyond 2^53 as bigints. Only texts with such digits take the slower path. */
function parseTxnJson(text: string): unknown {
  if (!/\d{16}/.test(text)) return JSON.parse(text) as unknown;
  const revive = (_key: string, value: unknown, context?: { readonly source?: string }): unknown => {
    if (typeof value !== 'number' || Number.isSafeInteger(value)) return value;
    return context?.source !== undefined && /^\d{1,20}$/.test(context.source) ? BigInt(context.source) : value;
  };
  return JSON.parse(text, revive) as unknown;
}

function txnFailed(reason: string): LictorError {
  return new LictorError('invalid-argument', `Failed to parse body: ${reason}`);
}
