import { foldName } from '@lictor/protocol/internal';
import { importedServicesTable, ofPeer } from '../state/tables/imported.ts';
import { keyPrefix, rowKey } from '../state/tables/keys.ts';
import { importedOffersTable, offerKey, type PeeringRow, trustBundlesTable } from '../state/tables/peerings.ts';
import { serviceKey } from '../state/tables/catalog.ts';
import type { StateReader } from '../state/types.ts';
import { commit, type PeeringContext } from './context.ts';
import { BATCH_SIZE, MAX_IMPORTED_SIZE, MAX_INSTANCES_PER_SERVICE } from './limits.ts';
import type { PeeringMessage } from './messages.ts';
import { areValidAddresses, isCatalogName, isValidInstance, isValidOffer, parseRoots, requireValid } from './validate.ts';

/**
 * Validates the messages of one peer, and stores their content in small Raft log entries. Every method throws a LictorError for an invalid
 * message.
 */
export class Importer {
  readonly #peering: PeeringRow;
  readonly #context: PeeringContext;
  readonly #signal: AbortSignal;
  /** The case-folded service names of the peer's latest list of exports. */
  #services: ReadonlySet<string> = new Set();
  /** The number of stored instances by folded name, for the services that were offered on this stream. */
  readonly #counts = new Map<string, number>();

  constructor(peering: PeeringRow, context: PeeringContext, signal: AbortSignal) {
    this.#peering = peering;
    this.#context = context;
    this.#signal = signal;
  }

  async applyCluster({ roots, addresses }: PeeringMessage<'cluster'>): Promise<void> {
    requireValid(areValidAddresses(addresses), 'list of server addresses');
    await commit(this.#context, 'peering.update', { id: this.#peering.ID, roots: parseRoots(roots), addresses });
  }

  /** Takes the peer's list of exports, and removes every imported service that is not in it. */
  async applyExports(services: readonly string[]): Promise<void> {
    requireValid(services.every(isCatalogName), 'service name');
    const { ID: id, Name } = this.#peering;
    this.#services = new Set(services.map(foldName));
    const stored = Array.from(this.#reader().scan(importedOffersTable, keyPrefix(Name)), ({ Service }) => foldName(Service));
    for (const service of stored.filter((name) => !this.#services.has(name))) {
      await this.#retain(service, new Set());
      await commit(this.#context, 'peering.withdraw', { id, instances: [], services: [service] });
      this.#counts.delete(service);
      this.#signal.throwIfAborted();
    }
  }

  async applyService({ offer, keys }: PeeringMessage<'service'>): Promise<void> {
    const service = offer.Service;
    requireValid(isValidOffer(offer) && this.#services.has(foldName(service)), 'service');
    this.#counts.set(foldName(service), await this.#retain(service, new Set(keys)));
    await commit(this.#context, 'peering.import', { id: this.#peering.ID, service, offer, instances: [], maxSize: MAX_IMPORTED_SIZE });
  }

  async applyInstances({ service, instances: sent }: PeeringMessage<'instances'>): Promise<void> {
    const { ID: id, Name } = this.#peering;
    const before = this.#counts.get(foldName(service));
    requireValid(before !== undefined && sent.every(isValidInstance), 'instance');
    const reader = this.#reader();
    const added = sent.filter(({ Node, ID }) => {
      const row = reader.peek(importedServicesTable, ofPeer(Name, serviceKey(Node.Node, ID)));
      return row === undefined || foldName(row.Proxy.DestinationServiceName || row.Service) !== foldName(service);
    });
    requireValid(before + added.length <= MAX_INSTANCES_PER_SERVICE, 'number of instances');
    this.#counts.set(foldName(service), before + added.length);
    const Datacenter = reader.peek(trustBundlesTable, rowKey(Name))?.Datacenter ?? '';
    const instances = sent.map((instance) => ({ ...instance, Node: { ...instance.Node, Datacenter } }));
    await commit(this.#context, 'peering.import', { id, service, instances, maxSize: MAX_IMPORTED_SIZE });
  }

  /** Removes the imported instances of the service whose keys are not in `keys`. @returns the number of remaining instances */
  async #retain(service: string, keys: ReadonlySet<string>): Promise<number> {
    const { ID: id, Name } = this.#peering;
    const find = (index: string) => [...this.#reader().find(importedServicesTable, index, offerKey(Name, service))];
    const stored = [...find('service').filter(({ Kind }) => Kind === ''), ...find('connect')];
    const gone = stored.map(({ Node, ID }) => serviceKey(Node, ID)).filter((key) => !keys.has(key));
    for (let start = 0; start < gone.length; start += BATCH_SIZE) {
      this.#signal.throwIfAborted();
      await commit(this.#context, 'peering.withdraw', { id, instances: gone.slice(start, start + BATCH_SIZE), services: [] });
    }
    return stored.length - gone.length;
  }

  #reader(): StateReader {
    return this.#context.store.reader();
  }
}
