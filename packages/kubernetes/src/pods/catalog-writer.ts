import { messageOf } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import type { Node } from '@lictor/protocol/internal';
import { PODS } from '../api/resources.ts';
import { WorkQueue } from '../api/work-queue.ts';
import { Refusal, transact } from '../common/catalog-txn.ts';
import type { ControllerContext } from '../common/context.ts';
import { repeatRounds, spreadOverRound } from '../common/rounds.ts';
import { isMarked, marksOf } from './instances.ts';
import { type Change, changesOf, nodeEntriesOf, type NodeEntry, type MeshPod } from './node-changes.ts';

/** The transactions of one node that are under way together, so that the servers can sync them in one write. */
const PARALLEL_CHANGES = 8;

/** The pods that belong into the catalog, by the names of its nodes. */
export interface MeshPods {
  nodes(): Iterable<string>;
  podsOn(node: string): MeshPod[];
  /** Is called when a pod has got a new instance. */
  onRegistered(pod: MeshPod['pod']): void;
}

/** What the catalog has of one node, as read from the servers and changed since. */
interface NodeState {
  node: Pick<Node, 'Address' | 'Meta'> | null;
  readonly entries: Map<string, NodeEntry>;
}

/** Makes the catalog's nodes have exactly the instances of their pods, besides those that others have registered. */
export class CatalogWriter {
  readonly #meshPods: MeshPods;
  readonly #clusterId: string;
  readonly #context: ControllerContext;
  readonly #queue: WorkQueue;
  readonly #slices: SliceQueue;
  readonly #states = new Map<string, NodeState>();
  #isStarted = false;

  constructor(meshPods: MeshPods, clusterId: string, context: ControllerContext) {
    this.#meshPods = meshPods;
    this.#clusterId = clusterId;
    this.#context = context;
    this.#queue = new WorkQueue((node) => this.#reconcile(node), context);
    this.#slices = new SliceQueue(context.clock);
  }

  /** Begins to write. From now on the instances of a pod that is not listed are removed, so all pods must be known. */
  start(): void {
    this.#isStarted = true;
    for (const node of this.#meshPods.nodes()) this.touch(node);
    void repeatRounds((isFirst) => this.#compareAll(isFirst), 'cannot read the nodes of the catalog', this.#context);
  }

  /** Notes that the pods of a node may have changed. */
  touch(node: string): void {
    if (this.#isStarted) this.#queue.add(node);
  }

  async #compareAll(isFirst: boolean): Promise<void> {
    const { servers, signal } = this.#context;
    const { value: nodes } = await servers.catalog.nodes({ nodeMeta: { 'synthetic-node': 'true' }, signal });
    // An earlier leader may also have left instances on a node that consul-k8s or another cluster has created.
    if (isFirst) return nodes.forEach(({ Node: node }) => this.touch(node));
    const marked = nodes.filter(({ Meta }) => isMarked(Meta, this.#clusterId)).map(({ Node: node }) => node);
    const reread = (node: string): void => {
      this.#states.delete(node);
      this.touch(node);
    };
    await spreadOverRound(new Set([...marked, ...this.#meshPods.nodes()]), reread, this.#context);
  }

  async #reconcile(node: string): Promise<void> {
    const isFresh = !this.#states.has(node);
    const state = this.#states.get(node) ?? (await this.#read(node));
    this.#states.set(node, state);
    await this.#slices.turn();
    const meshPods = this.#meshPods.podsOn(node);
    try {
      const changes = changesOf(node, meshPods, state.entries);
      const address = meshPods.findLast(({ wanted }) => wanted !== undefined)?.pod.status?.hostIP;
      if (meshPods.some(({ wanted }) => wanted !== undefined)) await this.#writeNode(node, address ?? '', state);
      await this.#applyAll(changes, state, isFresh);
      if (meshPods.length === 0) await this.#leave(node, state);
    } catch (error) {
      // A failed write may have taken effect, and a refused one shows that the catalog is not as it is remembered.
      this.#states.delete(node);
      throw error;
    }
  }

  async #read(node: string): Promise<NodeState> {
    const { servers, signal } = this.#context;
    const [{ value }, { value: checks }] = await Promise.all([
      servers.catalog.nodeServices(node, { signal }),
      servers.health.node(node, { signal }),
    ]);
    await this.#slices.turn();
    return { node: value?.Node ?? null, entries: nodeEntriesOf(value?.Services ?? [], checks, this.#clusterId) };
  }

  /** A node that someone else has created is used as it is. */
  async #writeNode(name: string, address: string, state: NodeState): Promise<void> {
    if (state.node !== null && (state.node.Address === address || !isMarked(state.node.Meta, this.#clusterId))) return;
    const node = { Address: address, Meta: marksOf(this.#clusterId) };
    await transact([{ Node: { Verb: 'set', Node: { Node: name, ...node } } }], this.#context);
    state.node = node;
  }

  /** One pod that the servers refuse does not keep the others of its node out. */
  async #applyAll(changes: readonly Change[], state: NodeState, isFresh: boolean): Promise<void> {
    const refusals: Refusal[] = [];
    for (let at = 0; at < changes.length; at += PARALLEL_CHANGES) {
      const some = changes.slice(at, at + PARALLEL_CHANGES);
      for (const outcome of await Promise.allSettled(some.map((change) => this.#apply(change, state, isFresh)))) {
        if (outcome.status === 'fulfilled') continue;
        if (!(outcome.reason instanceof Refusal)) throw outcome.reason;
        refusals.push(outcome.reason);
      }
    }
    if (refusals[0] !== undefined) throw refusals[0];
  }

  async #apply({ pod, operations, written, removed }: Change, { entries }: NodeState, isFresh: boolean): Promise<void> {
    try {
      await transact(operations, this.#context);
    } catch (error) {
      // Only a refusal that follows a fresh reading is certainly the pod's fault.
      const isPodsFault = error instanceof Refusal && isFresh && pod !== undefined;
      if (isPodsFault) this.#context.events.warn(PODS, pod, 'NotRegistered', `The catalog refuses the pod: ${messageOf(error)}`);
      throw error;
    }
    const isNew = written.some(({ id }) => !entries.has(id.toLowerCase()));
    for (const { id } of removed) entries.delete(id.toLowerCase());
    for (const entry of written) entries.set(entry.id.toLowerCase(), entry);
    if (isNew && pod !== undefined) this.#meshPods.onRegistered(pod);
  }

  /** Deleting a node deletes all its instances, so the servers are asked once more whether anyone else has registered one. */
  async #leave(name: string, { node }: NodeState): Promise<void> {
    this.#states.delete(name);
    if (!isMarked(node?.Meta, this.#clusterId) || (await this.#read(name)).entries.size > 0) return;
    await transact([{ Node: { Verb: 'delete', Node: { Node: name } } }], this.#context);
  }
}
