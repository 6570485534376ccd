import { sameValue, sleep } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import { compileChain, isHttpLike } from '@lictor/mesh/internal';
import { type CheckServiceNode, foldName, LictorError } from '@lictor/protocol/internal';
import type { ExportedInstance } from '../fsm/catalog/imported.ts';
import { readConfigEntry } from '../fsm/config-entries/write.ts';
import { exportedTo, findExports, isMeshName } from '../queries/exports.ts';
import { findGatewaysOf } from '../queries/gateway-links.ts';
import { findAnnouncedAddresses, findMeshGateways, wanAddressOf, withHealth } from '../queries/peering-addresses.ts';
import { serviceKey, servicesTable } from '../state/tables/catalog.ts';
import type { PeeringRow, ServiceOffer } from '../state/tables/peerings.ts';
import type { StateReader } from '../state/types.ts';
import { type PeeringContext, readOwnIdentity } from './context.ts';
import { BATCH_SIZE, MAX_ADDRESSES, MAX_IDENTITIES, MAX_INSTANCES_PER_SERVICE, MAX_KEYS_BYTES, MAX_SERVICES } from './limits.ts';
import type { PeeringMessage } from './messages.ts';
import type { PeeringStream } from './stream.ts';
import { isCatalogName, isDialable, isValidInstance } from './validate.ts';
import { StateWatches } from './watches.ts';

/** The pause after each round of exports, so that a burst of changes is sent together. */
const ROUND_PAUSE_MS = 50;
const INSTANCES_PER_TURN = 256;
const CLUSTER = Symbol('cluster');
const EXPORTS = Symbol('exports');
type Subject = string | typeof CLUSTER | typeof EXPORTS;

/**
 * The instances of a service as they were last sent, by their catalog row. Rows are immutable, so an instance that is registered again has
 * a new key and is sent again.
 */
type SentInstances = ReadonlyMap<CheckServiceNode['Service'], ExportedInstance>;

const OUTSIDE_THE_MESH = { Protocol: 'tcp', Identities: [] };

/**
 * Sends this cluster's exports to one peer, and afterwards their changes. The state is read only when the peer has taken the previous
 * message, so nothing queues up for a slow peer. Services and instances that the peer would refuse are left out, so that one invalid
 * registration does not end the stream.
 */
export class Exporter {
  readonly #peering: PeeringRow;
  readonly #stream: PeeringStream;
  readonly #context: PeeringContext;
  readonly #watches: StateWatches<Subject>;
  readonly #slices: SliceQueue;
  readonly #lastMessages = new Map<Subject, PeeringMessage>();
  readonly #instances = new Map<string, SentInstances>();
  #services: ReadonlySet<string> = new Set();

  constructor(peering: PeeringRow, stream: PeeringStream, context: PeeringContext) {
    this.#peering = peering;
    this.#stream = stream;
    this.#context = context;
    this.#slices = new SliceQueue(context.clock);
    this.#watches = new StateWatches(context.store, stream.closed);
  }

  /** @throws when the stream closes */
  async run(): Promise<never> {
    for (;;) {
      await this.#sendUrgent();
      for (const service of this.#services) {
        if (!this.#services.has(service) || !this.#watches.isStale(service)) continue;
        await this.#sendService(service);
        await this.#slices.turn();
        await this.#sendUrgent();
      }
      await sleep(this.#context.clock, ROUND_PAUSE_MS, this.#stream.closed);
      if (!this.#services.values().some((service) => this.#watches.isStale(service))) await this.#watches.changed();
    }
  }

  /**
   * Sends changed roots and the changed list of exports. It runs between two services, so that these changes do not wait for the end of a
   * long round.
   */
  async #sendUrgent(): Promise<void> {
    if (this.#watches.isStale(CLUSTER)) await this.#sendCluster();
    if (this.#watches.isStale(EXPORTS)) await this.#sendExports();
  }

  async #sendCluster(): Promise<void> {
    const cluster = this.#watches.read(CLUSTER, (reader) => ({
      roots: readOwnIdentity(reader, this.#context.datacenter).RootPEMs,
      addresses: this.#peering.Acceptor === null ? findAnnouncedAddresses(reader).filter(isDialable).slice(0, MAX_ADDRESSES) : [],
    }));
    await this.#sendChanged(CLUSTER, { type: 'cluster', ...cluster });
  }

  async #sendExports(): Promise<void> {
    const all = this.#watches.read(EXPORTS, (reader) => exportedTo(findExports(reader), this.#peering.Name));
    const services = new Set(all.filter(isCatalogName).slice(0, MAX_SERVICES));
    for (const withdrawn of this.#services.difference(services)) {
      this.#watches.forget(withdrawn);
      this.#lastMessages.delete(withdrawn);
      this.#instances.delete(withdrawn);
    }
    this.#services = services;
    await this.#sendChanged(EXPORTS, { type: 'exports', services: [...services] });
    this.#reportOmitted('services', all.length - services.size);
  }

  async #sendService(service: string): Promise<void> {
    const { offer, sources } = this.#watches.read(service, (reader) =>
      readExportedService(reader, service, this.#peering.Name, this.#context.datacenter),
    );
    const before = this.#instances.get(service);
    const now = new Map<CheckServiceNode['Service'], ExportedInstance>();
    const changed: ExportedInstance[] = [];
    const keys: string[] = [];
    let keysBytes = 0;
    for (const [position, source] of sources.slice(0, MAX_INSTANCES_PER_SERVICE).entries()) {
      if ((position + 1) % INSTANCES_PER_TURN === 0) await this.#slices.turn();
      const instance = toExportedInstance(service, source);
      const isKnown = sameValue(before?.get(source.Service), instance);
      if (!isKnown && !isValidInstance(instance)) continue;
      const key = serviceKey(instance.Node.Node, instance.ID);
      keysBytes += Buffer.byteLength(key);
      if (keysBytes > MAX_KEYS_BYTES) break;
      keys.push(key);
      now.set(source.Service, instance);
      if (!isKnown) changed.push(instance);
    }
    this.#instances.set(service, now);
    await this.#sendChanged(service, { type: 'service', offer, keys });
    while (changed.length > 0) await this.#stream.send({ type: 'instances', service, instances: changed.splice(0, BATCH_SIZE) });
    this.#reportOmitted(`instances of ${service}`, sources.length - now.size);
  }

  async #sendChanged(subject: Subject, message: PeeringMessage): Promise<void> {
    if (sameValue(this.#lastMessages.get(subject), message)) return;
    this.#lastMessages.set(subject, message);
    await this.#stream.send(message);
  }

  #reportOmitted(what: string, count: number): void {
    if (count > 0)
      this.#context.logger.warn('not exporting what is beyond the limits of peering', { peer: this.#peering.Name, what, count });
  }
}

/** Reads an exported service with its instances. For a service in the mesh it adds the mesh gateways through which peers call it. */
function readExportedService(
  reader: StateReader,
  Service: string,
  Consumer: string,
  datacenter: string,
): { readonly offer: ServiceOffer; readonly sources: readonly CheckServiceNode[] } {
  const offer = { Service, Consumer, ...readMeshOffer(reader, Service, datacenter) };
  const rows = [...reader.find(servicesTable, 'service', foldName(Service))].filter(({ Kind }) => Kind === '');
  return { offer, sources: [...(offer.Identities.length === 0 ? [] : findMeshGateways(reader)), ...withHealth(reader, rows)] };
}

function readMeshOffer(reader: StateReader, service: string, datacenter: string): Pick<ServiceOffer, 'Protocol' | 'Identities'> {
  if (!isMeshName(service)) return OUTSIDE_THE_MESH;
  try {
    const chain = compileChain({ service, datacenter, trustDomain: 'consul', lookUp: (kind, name) => readConfigEntry(reader, kind, name) });
    const [proxy] = reader.find(servicesTable, 'connect', foldName(service));
    const [gateway] = findGatewaysOf(reader, 'terminating-gateway', service);
    if (chain.Default === true && proxy === undefined && gateway === undefined) return OUTSIDE_THE_MESH;
    // The mesh gateway terminates HTTP and routes the request itself, so the peer needs no identities of the chain's targets.
    if (isHttpLike(chain.Protocol)) return { Protocol: chain.Protocol, Identities: [service] };
    const targets = Object.values(chain.Targets).flatMap((target) => (target.Peer === undefined ? target.Service : []));
    return { Protocol: 'tcp', Identities: [...new Set([service, ...targets])].filter(isMeshName).slice(0, MAX_IDENTITIES) };
  } catch (error) {
    // A discovery chain that does not compile has no targets, so the service is exported as one outside the mesh.
    if (error instanceof LictorError) return OUTSIDE_THE_MESH;
    throw error;
  }
}

function toExportedInstance(service: string, source: CheckServiceNode): ExportedInstance {
  const { CreateIndex: _created, ModifyIndex: _modified, ...Node } = source.Node;
  const { Kind, ID, Address, Port, TaggedAddresses, Tags, Meta, Weights } = source.Service;
  const Status = (['critical', 'warning'] as const).find((status) => source.Checks.some((check) => check.Status === status)) ?? 'passing';
  const shared = { Node, Weights, Status } as const;
  if (Kind === 'mesh-gateway') {
    const { host, port } = wanAddressOf(source);
    return {
      ...shared,
      ID: `${service}-sidecar-proxy-${ID}`,
      IsGateway: true,
      Address: host,
      Port: port,
      TaggedAddresses: null,
      Tags: [],
      Meta: null,
    };
  }
  // The virtual IP is not exported, because the peer assigns the same address to another service.
  const tagged = TaggedAddresses && Object.fromEntries(Object.entries(TaggedAddresses).filter(([tag]) => tag !== 'consul-virtual'));
  return { ...shared, ID, IsGateway: false, Address, Port, TaggedAddresses: tagged, Tags, Meta };
}
