import type { AgentService, ApiHealthCheck, TxnOperationRequest } from '@lictor/sdk';
import { keyOf, type Pod } from '../api/resources.ts';
import { type Readiness, READINESS_TYPE, readinessOf, readinessOperations } from '../common/catalog-txn.ts';
import { CALLER_ONLY_META, fingerprintOf, type Instance, isMarked } from './instances.ts';
import { isPodReady } from './objects.ts';

/** An instance with its `fingerprintOf`, which is computed once for each change of its pod. */
export interface DesiredInstance {
  readonly instance: Instance;
  readonly fingerprint: string;
}

/** A pod that belongs into the catalog. */
export interface MeshPod {
  readonly pod: Pod;
  /** Undefined while a name of the pod is not granted. The instances that it has then stay, and only their health follows the pod. */
  readonly wanted: readonly DesiredInstance[] | undefined;
}

/** What the catalog has of one instance. */
export interface NodeEntry {
  readonly id: string;
  readonly name: string;
  /** Undefined for an instance that another cluster, consul-k8s or a person has registered. */
  readonly podUid: string | undefined;
  readonly fingerprint: string;
  readonly isCallerOnly: boolean;
  readonly check: { readonly id: string; readonly status: string } | undefined;
}

/** The entries of a node by their IDs in small letters, because the catalog ignores case. */
export type NodeEntries = ReadonlyMap<string, NodeEntry>;

/** One transaction, and what the catalog has after it. */
export interface Change {
  /** Undefined for a transaction that only removes instances. */
  readonly pod: Pod | undefined;
  readonly operations: readonly TxnOperationRequest[];
  readonly written: readonly NodeEntry[];
  readonly removed: readonly NodeEntry[];
}

export function nodeEntriesOf(
  services: readonly AgentService[],
  checks: readonly ApiHealthCheck[],
  clusterId: string,
): Map<string, NodeEntry> {
  const readiness = new Map(checks.filter(({ Type }) => Type === READINESS_TYPE).map((check) => [check.ServiceID, check]));
  return new Map(
    services.map((service) => {
      const check = readiness.get(service.ID);
      const entry = {
        id: service.ID,
        name: service.Service,
        podUid: isMarked(service.Meta, clusterId) ? (service.Meta?.['pod-uid'] ?? '') : undefined,
        fingerprint: fingerprintOf(service),
        isCallerOnly: service.Meta?.[CALLER_ONLY_META] === 'true',
        check: check && { id: check.CheckID, status: check.Status },
      };
      return [service.ID.toLowerCase(), entry];
    }),
  );
}

/** Returns the transactions that give a node exactly the instances of its pods: one for each pod. They may run in any order. */
export function changesOf(node: string, meshPods: readonly MeshPod[], entries: NodeEntries): Change[] {
  const entriesByPod = Map.groupBy(entries.values(), ({ podUid }) => podUid);
  const present = new Set(meshPods.map(({ pod }) => pod.metadata.uid));
  /** The pod that has each ID. A new pod may take an ID only from one that is gone, as that of a StatefulSet does. */
  const owners = new Map<string, string | undefined>();
  for (const [id, { podUid }] of entries) if (podUid === undefined || present.has(podUid)) owners.set(id, podUid);

  const changes = meshPods.map(({ pod, wanted }) => {
    const own = entriesByPod.get(pod.metadata.uid ?? '') ?? [];
    if (wanted === undefined) return updateHealth(node, pod, own);
    const placed = withFreeIds(pod, wanted, owners);
    for (const { instance } of placed) owners.set(instance.ID.toLowerCase(), pod.metadata.uid);
    return register(node, pod, placed, own, entries);
  });
  for (const [uid, left] of entriesByPod) {
    const removed = uid === undefined || present.has(uid) ? [] : left.filter(({ id }) => !owners.has(id.toLowerCase()));
    changes.push({ pod: undefined, operations: removed.map((entry) => removal(node, entry)), written: [], removed });
  }
  return changes.filter(({ operations }) => operations.length > 0);
}

/** IDs lack the namespace, so two pods of a node can want the same. The later one then adds a part of its UID, and keeps that. */
function withFreeIds(
  pod: Pod,
  wanted: readonly DesiredInstance[],
  owners: ReadonlyMap<string, string | undefined>,
): readonly DesiredInstance[] {
  const { uid = '' } = pod.metadata;
  const qualify = (id: string): string => `${id}-${uid.slice(0, 8)}`;
  const isTaken = (id: string): boolean => (owners.has(id) && owners.get(id) !== uid) || owners.get(qualify(id)) === uid;
  if (!wanted.some(({ instance }) => isTaken(instance.ID.toLowerCase()))) return wanted;
  return wanted.map(({ instance: { ID, Proxy, ...fields } }) => {
    const destination = Proxy?.DestinationServiceID ? { DestinationServiceID: qualify(Proxy.DestinationServiceID) } : {};
    const instance = { ...fields, ID: qualify(ID), ...(Proxy && { Proxy: { ...Proxy, ...destination } }) } as Instance;
    return { instance, fingerprint: fingerprintOf(instance) };
  });
}

function register(node: string, pod: Pod, wanted: readonly DesiredInstance[], own: readonly NodeEntry[], entries: NodeEntries): Change {
  const operations: TxnOperationRequest[] = [];
  const written = wanted.map(({ instance, fingerprint }): NodeEntry => {
    const before = entries.get(instance.ID.toLowerCase());
    if (before?.fingerprint !== fingerprint) operations.push({ Service: { Verb: 'set', Node: node, Service: instance as AgentInstance } });
    const isCallerOnly = instance.Meta?.[CALLER_ONLY_META] === 'true';
    const entry = { id: instance.ID, name: instance.Service, podUid: pod.metadata.uid, fingerprint, isCallerOnly, check: before?.check };
    operations.push(...checkOperations(node, pod, entry));
    return { ...entry, check: checkOf(pod, entry) };
  });
  const removed = own.filter(({ id }) => !written.some((each) => each.id.toLowerCase() === id.toLowerCase()));
  return { pod, operations: [...operations, ...removed.map((entry) => removal(node, entry))], written, removed };
}

/** The servers complete the fields of `Proxy` that a transaction leaves out. */
type AgentInstance = Extract<TxnOperationRequest, { readonly Service: unknown }>['Service']['Service'];

function updateHealth(node: string, pod: Pod, own: readonly NodeEntry[]): Change {
  const operations = own.flatMap((entry) => checkOperations(node, pod, entry));
  return { pod, operations, written: own.map((entry) => ({ ...entry, check: checkOf(pod, entry) })), removed: [] };
}

function checkOf(pod: Pod, { id, isCallerOnly }: NodeEntry): Readiness {
  return readinessOf(pod.metadata.namespace, id, isPodReady(pod) && !isCallerOnly);
}

function checkOperations(node: string, pod: Pod, entry: NodeEntry): TxnOperationRequest[] {
  const failure = entry.isCallerOnly ? "only makes calls, because the Service of its account's name does not select it" : 'is not ready';
  return readinessOperations({ node, serviceId: entry.id }, entry.check, checkOf(pod, entry), `Pod "${keyOf(pod.metadata)}" ${failure}`);
}

function removal(node: string, { id, name }: NodeEntry): TxnOperationRequest {
  return { Service: { Verb: 'delete', Node: node, Service: { ID: id, Service: name } } };
}
