import { Buffer } from 'node:buffer';
import { hash } from 'node:crypto';
import type { Steps } from '@lictor/base';
import { foldName, type NodeService } from '@lictor/protocol/internal';
import type { ApiCheckServiceNode, TxnOperationRequest } from '@lictor/sdk';
import { READINESS_TYPE, readinessOf, readinessOperations } from '../common/catalog-txn.ts';
import { CLUSTER_META } from '../common/cluster-id.ts';
import { fingerprintOf } from '../pods/instances.ts';
import type { CopyOptions } from './annotations.ts';
import type { Endpoint, ServiceTarget } from './targets.ts';

/** These are the servers' limit of operations in a transaction, and half of their default for its size. */
const MAX_OPERATIONS = 128;
const MAX_BYTES = 256 * 1024;

export const SOURCE_META = { 'external-source': 'kubernetes' } as const;
const NAMESPACE_META = 'external-k8s-ns';
const FAILURE = 'Kubernetes health checks failing';

/** A Service that is copied into the catalog. */
export interface SourceService {
  readonly namespace: string;
  readonly options: CopyOptions;
  readonly targets: readonly ServiceTarget[];
}

/** Where a cluster keeps its copies. */
export interface CopyOwner {
  readonly node: string;
  readonly clusterId: string;
}

export type StoredCopy = Pick<ApiCheckServiceNode, 'Service' | 'Checks'>;

/** The operations on one instance, which must be applied together. */
export type CopyChange = readonly TxnOperationRequest[];

/**
 * Returns the changes that give one name of the catalog exactly the instances of its originals, besides those of other clusters and of
 * people. Removals come last, so that a service is never empty in between. Each write of an instance fails when another has come first.
 */
export function* copyChangesOf(sources: readonly SourceService[], stored: readonly StoredCopy[], owner: CopyOwner): Steps<CopyChange[]> {
  const byId = new Map(stored.map((entry) => [foldName(entry.Service.ID), entry]));
  const kept = new Set<string>();
  const changes: CopyChange[] = [];
  for (const original of sources) {
    for (const target of original.targets) {
      yield;
      const id = chooseId(original, target, (candidate) => byId.get(foldName(candidate))?.Service, owner);
      if (id === undefined || kept.has(foldName(id))) continue;
      kept.add(foldName(id));
      changes.push(write(id, original, target, byId.get(foldName(id)), owner));
    }
  }
  for (const [key, { Service: found }] of byId) {
    if (kept.has(key) || !isOwn(found, owner)) continue;
    const Service = { ID: found.ID, Service: found.Service, ModifyIndex: found.ModifyIndex };
    changes.push([{ Service: { Verb: 'delete-cas', Node: owner.node, Service } }]);
  }
  return changes.filter((change) => change.length > 0);
}

/** Joins changes, in their order, into few transactions that the servers accept. */
export function* batchesOf(changes: readonly CopyChange[]): Generator<TxnOperationRequest[], void, void> {
  let batch: TxnOperationRequest[] = [];
  let batchBytes = 0;
  for (const change of changes) {
    const bytes = Buffer.byteLength(JSON.stringify(change));
    if (batch.length > 0 && (batch.length + change.length > MAX_OPERATIONS || batchBytes + bytes > MAX_BYTES)) {
      yield batch;
      [batch, batchBytes] = [[], 0];
    }
    batch.push(...change);
    batchBytes += bytes;
  }
  if (batch.length > 0) yield batch;
}

/**
 * The usual ID is that of consul-k8s. Two clusters may give their pods the same addresses, and then the later one uses an ID of its own, and
 * keeps it.
 */
function chooseId(
  original: SourceService,
  target: ServiceTarget,
  find: (id: string) => NodeService | undefined,
  owner: CopyOwner,
): string | undefined {
  const { name } = original.options;
  const idOf = (key: string): string => `${name}-${hash('sha1', `${name}-${key}`).slice(0, 12)}`;
  const [usual, special] = [idOf(target.key), idOf(`${target.key}-${owner.clusterId}`)];
  const [atUsual, atSpecial] = [find(usual), find(special)];
  if (atSpecial !== undefined && isOwn(atSpecial, owner)) return special;
  if (atUsual === undefined || isOwn(atUsual, owner) || isInherited(atUsual, original, target)) return usual;
  return atSpecial === undefined ? special : undefined;
}

function isOwn({ Meta }: NodeService, { clusterId }: CopyOwner): boolean {
  return Meta?.[CLUSTER_META] === clusterId && Meta[NAMESPACE_META] !== undefined;
}

/** Whether consul-k8s, which records no cluster, has written this very instance. */
function isInherited({ Meta, Address }: NodeService, { namespace }: SourceService, { address }: ServiceTarget): boolean {
  return Meta?.[NAMESPACE_META] === namespace && Meta[CLUSTER_META] === undefined && Address === address;
}

function write(
  id: string,
  { namespace, options }: SourceService,
  target: ServiceTarget,
  before: StoredCopy | undefined,
  owner: CopyOwner,
): CopyChange {
  const { node, clusterId } = owner;
  const Service = {
    ID: id,
    Service: options.name,
    Tags: options.tags,
    Address: target.address,
    Port: target.port,
    // The annotated meta comes first, so that no Service can pass as that of another cluster.
    Meta: { ...options.meta, ...metaOf(target.endpoint), ...SOURCE_META, [NAMESPACE_META]: namespace, [CLUSTER_META]: clusterId },
    // As in consul-k8s, the weight shares traffic between the entrances of clusters, and not between pods.
    Weights: { Passing: (target.endpoint === undefined ? options.weight : undefined) ?? 1, Warning: 1 },
    ModifyIndex: before?.Service.ModifyIndex ?? 0,
  };
  const isCurrent = before !== undefined && fingerprintOf(before.Service) === fingerprintOf(Service);
  const check = before?.Checks.find(({ Type }) => Type === READINESS_TYPE);
  const readiness = target.isReady === undefined ? undefined : readinessOf(namespace, id, target.isReady);
  return [
    ...(isCurrent ? [] : [{ Service: { Verb: 'cas', Node: node, Service } } as const]),
    ...readinessOperations({ node, serviceId: id }, check && { id: check.CheckID, status: check.Status }, readiness, FAILURE),
  ];
}

function metaOf(endpoint: Endpoint | undefined): Record<string, string> {
  const { targetRef, nodeName, zone } = endpoint ?? {};
  return {
    ...(targetRef && { 'external-k8s-ref-kind': targetRef.kind ?? '', 'external-k8s-ref-name': targetRef.name ?? '' }),
    ...(nodeName && { 'external-k8s-node-name': nodeName }),
    ...(zone && { 'external-k8s-topology-zone': zone }),
  };
}
