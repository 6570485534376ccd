import { SliceQueue } from '@lictor/base/system';
import { foldName } from '@lictor/protocol/internal';
import type { Answer, QueryOptions } from '@lictor/sdk';
import { SERVICES } from '../api/resources.ts';
import { WorkQueue } from '../api/work-queue.ts';
import { transact } from '../common/catalog-txn.ts';
import type { ControllerContext } from '../common/context.ts';
import { followServers } from '../common/follow-servers.ts';
import { batchesOf, copyChangesOf, type CopyOwner, type SourceService, SOURCE_META, type StoredCopy } from './copies.ts';
import { SourceServices } from './source-services.ts';

/** A row of the catalog, with the name of its service. */
type Row = readonly [name: string, modifyIndex: number];

/** No list has this version, so the next one reports the name. */
const UNSETTLED = '';

const IN_MESH = 'ServiceKind != "" or ServiceConnect.Native == true';

/** The lists of the node have all copies, and only serve to repair what others have changed, so they are read at most this often. */
const DRIFT_INTERVAL_MS = 1000;
/** The node stands for no machine, and every instance has its own address. */
const NODE_ADDRESS = '127.0.0.1';

/** Keeps the copies of this cluster's Services in the catalog. The keys of its queue are the catalog's names in small letters. */
export class CatalogCopier {
  readonly #context: ControllerContext;
  readonly #owner: CopyOwner;
  readonly #queue: WorkQueue;
  readonly #slices: SliceQueue;
  readonly #sources: SourceServices;
  readonly #instanceVersions = new Versions();
  readonly #checkVersions = new Versions();
  /** It is undefined until both sides have answered, and so long nothing is written. */
  #meshNames: ReadonlySet<string> | undefined;

  constructor(context: ControllerContext, clusterId: string) {
    this.#context = context;
    this.#owner = { node: context.settings.syncCatalog.consulNodeName, clusterId };
    this.#queue = new WorkQueue((name) => this.#reconcile(name), context);
    this.#slices = new SliceQueue(context.clock);
    this.#sources = new SourceServices(context, (name) => this.#meshNames && this.#queue.add(name));
  }

  /** Runs until the signal aborts. */
  async run(): Promise<void> {
    await this.#sources.synced;
    const meshNames = followMeshNames(this.#context);
    const first = await meshNames.next();
    if (first.done === true) return;
    this.#meshNames = first.value;
    this.#addAll(this.#sources.names());
    await Promise.all([this.#followMesh(meshNames), this.#followInstances(), this.#followChecks()]);
  }

  async #followMesh(meshNames: AsyncIterable<ReadonlySet<string>>): Promise<void> {
    for await (const names of meshNames) {
      const changed = names.symmetricDifference(this.#meshNames ?? new Set<string>());
      this.#meshNames = names;
      this.#addAll([...changed].filter((name) => this.#sources.has(name)));
    }
  }

  async #followInstances(): Promise<void> {
    const { catalog } = this.#context.servers;
    const lists = this.#follow('the copies in the catalog', (query) => catalog.nodeServices(this.#owner.node, query));
    for await (const list of lists)
      this.#addAll(this.#instanceVersions.changedIn((list?.Services ?? []).map((row) => [row.Service, row.ModifyIndex ?? 0])));
  }

  async #followChecks(): Promise<void> {
    const { health } = this.#context.servers;
    const lists = this.#follow('the checks of the copies', (query) => health.node(this.#owner.node, query));
    for await (const list of lists)
      this.#addAll(this.#checkVersions.changedIn(list.filter(isOfService).map((row) => [row.ServiceName, row.ModifyIndex])));
  }

  #follow<T>(subject: string, ask: Parameters<typeof followServers<T>>[1]): AsyncIterable<T> {
    return followServers(subject, ask, this.#context, DRIFT_INTERVAL_MS);
  }

  #addAll(names: Iterable<string>): void {
    for (const name of names) this.#queue.add(name);
  }

  async #reconcile(name: string): Promise<void> {
    const { servers, signal } = this.#context;
    const stored = await this.#read(name);
    const changes = await this.#slices.run(copyChangesOf(this.#sourcesOutsideOfMesh(name), stored, this.#owner), signal);
    if (changes.length === 0) return;
    if (stored.length === 0) {
      const node = { Node: this.#owner.node, Address: NODE_ADDRESS, NodeMeta: SOURCE_META, SkipNodeUpdate: true };
      await servers.catalog.register(node, { signal });
    }
    this.#unsettle(name);
    for (const batch of batchesOf(changes)) await transact(batch, this.#context);
  }

  async #read(name: string): Promise<readonly StoredCopy[]> {
    const { servers, signal } = this.#context;
    this.#unsettle(name);
    const { value: instances } = await servers.health.service(name, { signal });
    const stored = instances.filter(({ Node: node }) => foldName(node.Node) === foldName(this.#owner.node));
    const checks = stored.flatMap(({ Checks }) => Checks.filter(isOfService));
    const services = stored.map(({ Service }) => Service);
    this.#instanceVersions.settle(name, services);
    this.#checkVersions.settle(name, checks);
    return stored;
  }

  #unsettle(name: string): void {
    this.#instanceVersions.unsettle(name);
    this.#checkVersions.unsettle(name);
  }

  /** Callers that find a service by DNS would otherwise get addresses that bypass its sidecars, or get each pod twice. */
  #sourcesOutsideOfMesh(name: string): readonly SourceService[] {
    const sources = this.#sources.named(name);
    if (this.#meshNames?.has(name) !== true) return sources;
    const message = `${name} is a service of the mesh, so this Service is not copied: set another service-name, or service-sync to false`;
    for (const { service } of sources) this.#context.events.warn(SERVICES, service, 'NameInMesh', message);
    return [];
  }
}

/** Remembers which rows each name had when it was last read, so that a list of all rows shows which names to read again. */
class Versions {
  readonly #seen = new Map<string, string>();

  /** Call this before a name is read or written, because a list that arrives meanwhile may already show a later change. */
  unsettle(name: string): void {
    this.#seen.set(name, UNSETTLED);
  }

  settle(name: string, rows: readonly { readonly ModifyIndex: number }[]): void {
    if (rows.length === 0) this.#seen.delete(name);
    else this.#seen.set(name, versionOf(rows.map(({ ModifyIndex }) => ModifyIndex)));
  }

  /** Returns the names, in small letters, whose rows in a list of all are not those that were read. */
  changedIn(rows: readonly Row[]): string[] {
    const listed = Map.groupBy(rows, ([name]) => foldName(name));
    const isChanged = (name: string): boolean => this.#seen.get(name) !== versionOf(listed.get(name)?.map(([, index]) => index) ?? []);
    return [...new Set([...listed.keys(), ...this.#seen.keys()])].filter(isChanged);
  }
}

function isOfService({ ServiceID }: { readonly ServiceID: string }): boolean {
  return ServiceID !== '';
}

/** Yields the folded names that belong to the mesh: those of sidecars, gateways and native services, and those that sidecars stand for. */
function followMeshNames(context: ControllerContext): AsyncGenerator<ReadonlySet<string>, void, void> {
  const { servers, signal } = context;
  const coveredBy = async (name: string): Promise<ReadonlySet<string>> => {
    const { value: instances } = await servers.catalog.service(name, { signal });
    return new Set(instances.flatMap(({ ServiceProxy }) => [name, ServiceProxy.DestinationServiceName || name]).map(foldName));
  };
  // The list of names does not say what a sidecar stands for, so the instances of each name are read until they have been found once.
  let covered = new Map<string, ReadonlySet<string>>();
  const ask = async (query: QueryOptions): Promise<Answer<ReadonlySet<string>>> => {
    const { value, meta } = await servers.catalog.services({ ...query, filter: IN_MESH });
    const current = new Map<string, ReadonlySet<string>>();
    for (const name of Object.keys(value)) {
      const known = covered.get(name);
      current.set(name, known?.size ? known : await coveredBy(name));
    }
    covered = current;
    return { value: new Set(current.values().flatMap((names) => names)), meta };
  };
  return followServers('the services of the mesh', ask, context);
}

/** A write raises the highest index, and a removal lowers the count. */
function versionOf(modifyIndexes: readonly number[]): string {
  return `${modifyIndexes.length} ${modifyIndexes.reduce((a, b) => Math.max(a, b), 0)}`;
}
