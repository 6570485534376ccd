import { decode, healthCheck, node, type RaftIndex, schema, serviceAddress, weights } from '@lictor/protocol/internal';
import { checkGroupKey, checkKey, nodeKey } from '../../state/tables/catalog.ts';
import {
  type Imported,
  importedCheckGroupsTable,
  importedChecksTable,
  importedNodesTable,
  importedServicesTable,
  ofPeer,
} from '../../state/tables/imported.ts';
import { keyPrefix, rowKey } from '../../state/tables/keys.ts';
import { importedOffersTable, importedUsageTable, offerKey, type ServiceOffer } from '../../state/tables/peerings.ts';
import type { StateReader, StateTxn, Table } from '../../state/types.ts';
import { withoutIndexes } from '../command.ts';
import { makeCheckGroup, makeCheckRow, makeNodeRow, makeServiceRow, NO_PROXY, sameContent } from './rows.ts';
import { assignVirtualIp, releaseVirtualIp } from './virtual-ips.ts';

const { boolean, integer, list, nullable, object, oneOf, record, string } = schema;

/** The fields of an instance that a peer receives. Proxy settings are left out, and the checks are reduced to their worst status. */
export const exportedInstance = object({
  Node: object(withoutIndexes(node)),
  ID: string(),
  /** Whether the instance is a mesh gateway, which stands in for the sidecars of the service. */
  IsGateway: boolean(),
  Address: string(),
  Port: integer(0, 65_535),
  TaggedAddresses: nullable(record(serviceAddress)),
  Tags: list(string()),
  Meta: nullable(record(string())),
  Weights: weights,
  Status: oneOf('critical', 'warning', 'passing'),
});
export type ExportedInstance = schema.Immutable<schema.Infer<typeof exportedInstance>>;

const OVERALL_CHECK = decode(healthCheck, { Name: 'overall-check' });
const checkIdOf = (instanceId: string): string => `${instanceId}:${OVERALL_CHECK.Name}`;

export function importedSize(reader: StateReader, peer: string): number {
  return reader.peek(importedUsageTable, rowKey(peer))?.Size ?? 0;
}

/** Writes the rows that were imported from one peer, and counts their size. Rows that do not change keep their index. */
export class ImportedCatalog {
  readonly #txn: StateTxn;
  readonly #peer: string;

  constructor(txn: StateTxn, peer: string) {
    this.#txn = txn;
    this.#peer = peer;
  }

  putOffer(offer: ServiceOffer): void {
    this.#put(importedOffersTable, { ...offer, CreateIndex: 0, ModifyIndex: 0 });
    assignVirtualIp(this.#txn, offerKey(this.#peer, offer.Service));
  }

  /** Removes an imported service and releases its virtual IP. Its instances have to be removed first. */
  removeOffer(service: string): void {
    const key = offerKey(this.#peer, service);
    this.#remove(importedOffersTable, key);
    releaseVirtualIp(this.#txn, key);
  }

  putInstance(service: string, { Node: host, IsGateway, Status, ...fields }: ExportedInstance): void {
    const role = IsGateway
      ? ({ Kind: 'connect-proxy', Service: `${service}-sidecar-proxy`, Proxy: { ...NO_PROXY, DestinationServiceName: service } } as const)
      : ({ Kind: '', Service: service } as const);
    const unshared = { SocketPath: '', EnableTagOverride: false, Connect: { Native: false }, PeerName: this.#peer };
    const row = makeServiceRow(host.Node, { ...fields, ...role, ...unshared });
    const CheckID = checkIdOf(row.ID);
    this.#put(importedNodesTable, makeNodeRow(host));
    this.#put(importedServicesTable, row);
    this.#put(importedChecksTable, makeCheckRow(host.Node, { ...OVERALL_CHECK, CheckID, Status }, row));
    // Without an empty group for the node, queries would have the index of the whole table.
    this.#put(importedCheckGroupsTable, makeCheckGroup(host.Node, '', []));
    this.#put(importedCheckGroupsTable, makeCheckGroup(host.Node, row.ID, [CheckID]));
  }

  /** Removes an imported instance, and its node if no other instance is left on it. @param key the instance's `serviceKey` */
  removeInstance(key: string): void {
    const peer = this.#peer;
    const row = this.#remove(importedServicesTable, ofPeer(peer, key));
    if (row === undefined) return;
    this.#remove(importedChecksTable, ofPeer(peer, checkKey(row.Node, checkIdOf(row.ID))));
    this.#remove(importedCheckGroupsTable, ofPeer(peer, checkGroupKey(row.Node, row.ID)));
    for (const _other of this.#txn.scan(importedServicesTable, ofPeer(peer, keyPrefix(row.Node)))) return;
    this.#remove(importedCheckGroupsTable, ofPeer(peer, checkGroupKey(row.Node, '')));
    this.#remove(importedNodesTable, ofPeer(peer, nodeKey(row.Node)));
  }

  #put<Row extends RaftIndex>(table: Table<Imported<Row>>, fields: Row): void {
    const row = { ...fields, PeerName: this.#peer };
    const existing = this.#txn.get(table, table.key(row));
    if (existing !== undefined && sameContent(existing, row)) return;
    this.#txn.put(table, row);
    this.#count(sizeOf(row) - sizeOf(existing));
  }

  #remove<Row extends RaftIndex>(table: Table<Row>, key: string): Row | undefined {
    const existing = this.#txn.get(table, key);
    if (this.#txn.remove(table, key)) this.#count(-sizeOf(existing));
    return existing;
  }

  #count(growth: number): void {
    const Size = importedSize(this.#txn, this.#peer) + growth;
    if (Size === 0) this.#txn.remove(importedUsageTable, rowKey(this.#peer));
    else this.#txn.put(importedUsageTable, { PeerName: this.#peer, Size, CreateIndex: 0, ModifyIndex: 0 });
  }
}

function sizeOf(row: RaftIndex | undefined): number {
  return row === undefined ? 0 : JSON.stringify({ ...row, CreateIndex: 0, ModifyIndex: 0 }).length;
}
