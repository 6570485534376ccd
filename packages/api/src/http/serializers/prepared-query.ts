import {
  type CheckServiceNode,
  type PreparedQuery,
  preparedQueryDefinition,
  type PreparedQueryResult,
  type QueryMeta,
  schema,
} from '@lictor/protocol/internal';
import { encodeJson, toBody } from '../reply/encode-json.ts';
import { sharedListSerializer, type SlicedSerializer } from '../reply/serializer.ts';
import { type Body, encodeList, wholeBody } from '../reply/sliced-json.ts';
import { txnServiceJson } from './catalog.ts';
import { checkJson } from './check.ts';
import { queryMetaJson } from './query-meta.ts';
import { nodeJson } from './rows.ts';

export const preparedQueryJson = schema.encoder(preparedQueryDefinition);

export const serializePreparedQueries: SlicedSerializer<readonly PreparedQuery[]> = sharedListSerializer(preparedQueryJson);

export function explanationJson(query: PreparedQuery, meta: QueryMeta): object {
  return { Query: preparedQueryJson(query), ...metaJson(meta) };
}

/** Encodes the result of an execution: many instances in slices, and the single fields around them. */
export async function encodeExecution(result: PreparedQueryResult, meta: QueryMeta, indent: boolean): Promise<Body> {
  const { DNS, Datacenter, PeerName, Failovers } = result;
  const nodes = await wholeBody(encodeList(result.Nodes, instanceJson, indent));
  const before = encodeJson({ Service: result.Service }, indent);
  const after = encodeJson({ DNS: { TTL: DNS.TTL }, Datacenter, PeerName, Failovers, ...metaJson(meta) }, indent);
  // The instances go between the two objects, so the first loses its closing brace and the second its opening one.
  const [end, name, separator] = indent ? (['\n}', ',\n    "Nodes": ', ','] as const) : (['}', ',"Nodes":', ','] as const);
  const head = before.slice(0, -end.length) + name;
  const tail = separator + after.slice(1);
  if (indent) return toBody(head + String(nodes).replaceAll('\n', '\n    ') + tail);
  return typeof nodes === 'string' ? toBody(head + nodes + tail) : Buffer.concat([Buffer.from(head), nodes, Buffer.from(tail)]);
}

/** The metadata of the read, which Consul repeats in the body of these answers. */
function metaJson(meta: QueryMeta): object {
  return { ...queryMetaJson(meta), LastContact: Math.round(meta.lastContactMs * 1e6) };
}

/** Consul's answer has null for empty lists here. */
function instanceJson({ Node: node, Service: service, Checks: checks }: CheckServiceNode): object {
  return { Node: nodeJson(node), Service: txnServiceJson(service), Checks: checks.length === 0 ? null : checks.map(checkJson) };
}
