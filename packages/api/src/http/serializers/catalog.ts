import type { CheckServiceNode, Node, NodeService, NodeServices, ServiceInstance } from '@lictor/protocol/internal';
import {
  type Serializer,
  sharedListSerializer,
  sharedRecordSerializer,
  sharedSerializer,
  type SlicedSerializer,
} from '../reply/serializer.ts';
import { checkJson } from './check.ts';
import { instanceJson, nodeJson, serviceJson, storedCheckJson } from './rows.ts';

export const serializeNodes: SlicedSerializer<readonly Node[]> = sharedListSerializer(nodeJson);
export const serializeServices: SlicedSerializer<Readonly<Record<string, readonly string[]>>> = sharedRecordSerializer(sortedRecord);
export const serializeServiceInstances: SlicedSerializer<readonly ServiceInstance[]> = sharedListSerializer(instanceJson);
export const serializeHealthService: SlicedSerializer<readonly CheckServiceNode[]> = sharedListSerializer(checkServiceNodeJson);
export const serializeNodeServices: Serializer<NodeServices> = sharedSerializer((found) => ({
  Node: nodeJson(found.Node),
  Services: Object.fromEntries(Object.entries(sortedRecord(found.Services)).map(([id, service]) => [id, serviceJson(service)])),
}));
/** GET /v1/catalog/node-services/:node: the services as a list. */
export const serializeNodeServiceList: Serializer<NodeServices> = sharedSerializer((found) => ({
  Node: nodeJson(found.Node),
  Services: Object.values(sortedRecord(found.Services)).map(serviceJson),
}));

/** In the results of a transaction, missing tags are `null` instead of an empty list. */
export function txnServiceJson(service: NodeService): object {
  return { ...serviceJson(service), Tags: service.Tags.length === 0 ? null : service.Tags };
}

/** An instance as Consul stores it, without the empty lists that /v1/health puts in place of `null`. */
export function storedInstanceJson({ Node, Service, Checks }: CheckServiceNode): object {
  const checks = Checks.map((check) => ({ ...storedCheckJson(check), ...(check.ServiceTags.length === 0 && { ServiceTags: null }) }));
  return { Node: nodeJson(Node), Service: txnServiceJson(Service), Checks: checks.length === 0 ? null : checks };
}

function checkServiceNodeJson(entry: CheckServiceNode): object {
  return { Node: nodeJson(entry.Node), Service: serviceJson(entry.Service), Checks: entry.Checks.map(checkJson) };
}

/** Sorts the keys, as Go does when it encodes a map. */
function sortedRecord<T>(record: Readonly<Record<string, T>>): Record<string, T> {
  const out = Object.create(null) as Record<string, T>;
  for (const key of Object.keys(record).sort()) {
    const value = record[key];
    if (value !== undefined) out[key] = value;
  }
  return out;
}
