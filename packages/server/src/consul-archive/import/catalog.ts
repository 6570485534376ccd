import type { HealthCheck, NodeService, RaftIndex } from '@lictor/protocol/internal';
import { byKeyOrder } from '../../fsm/catalog/checks.ts';
import { isName } from '../../fsm/catalog/guards.ts';
import { SERF_HEALTH_CHECK_ID } from '../../fsm/catalog/nodes.ts';
import { makeCheckGroup, makeCheckRow, makeNodeRow, makeServiceRow } from '../../fsm/catalog/rows.ts';
import {
  checkGroupsTable,
  checksTable,
  coordinatesTable,
  nodeKey,
  nodesTable,
  type ServiceRow,
  servicesTable,
} from '../../state/tables/catalog.ts';
import { rowKey } from '../../state/tables/keys.ts';
import type { RecordData } from '../read/records.ts';
import type { Notes } from './notes.ts';
import type { ImportedRows } from './rows.ts';

type Registration = RecordData<'Register'>;

/** An instance, or the node itself, with the checks that belong to it. */
interface Owner {
  readonly service: ServiceRow | undefined;
  readonly checkIds: string[];
}

/** The id and name of the instance that stands for a server. */
const SERVER_SERVICE = 'consul';
const NO_INDEXES: RaftIndex = { CreateIndex: 0, ModifyIndex: 0 };

/** Turns registrations into the rows that Lictor's own registrations make. Consul writes each node, then its instances, then its checks. */
export class CatalogImport {
  readonly #rows: ImportedRows;
  readonly #notes: Notes;
  readonly #nodeKeys = new Set<string>();
  #node: string | undefined;
  /** The owners of checks on the present node by the key of their service id. It is null for an instance that is left out. */
  readonly #owners = new Map<string, Owner | null>();

  constructor(rows: ImportedRows, notes: Notes) {
    this.#rows = rows;
    this.#notes = notes;
  }

  register(registration: Registration): void {
    if (registration.PeerName !== '') {
      return this.#notes.add('Nodes and instances that were imported from peers are left out', registration.PeerName);
    }
    const node = this.#node === registration.Node ? this.#node : this.#beginNode(registration);
    if (registration.Service !== null) this.#addService(node, registration.Service);
    if (registration.Check !== null) this.#addCheck(node, registration.Check);
    for (const check of registration.Checks ?? []) this.#addCheck(node, check);
  }

  addCoordinates(coordinates: RecordData<'CoordinateBatchUpdate'>): void {
    for (const each of coordinates)
      if (this.#nodeKeys.has(nodeKey(each.Node))) this.#rows.add(coordinatesTable, { ...each, ...NO_INDEXES });
  }

  /** Adds the check groups of the present node. */
  endNode(): void {
    for (const owner of this.#owners.values()) {
      if (owner === null) continue;
      this.#rows.add(checkGroupsTable, makeCheckGroup(this.#node ?? '', owner.service?.ID ?? '', owner.checkIds.sort(byKeyOrder)));
    }
    this.#owners.clear();
  }

  #beginNode(registration: Registration): string {
    this.endNode();
    const { Locality, ...fields } = registration;
    const { Node } = fields;
    checkName('node', Node);
    const row = makeNodeRow({ ...fields, Meta: fields.NodeMeta, ...(Locality !== null && { Locality }) });
    this.#rows.add(nodesTable, withIndexes(row, registration));
    this.#nodeKeys.add(nodeKey(Node));
    this.#owners.set('', { service: undefined, checkIds: [] });
    this.#node = Node;
    return Node;
  }

  #addService(node: string, service: NodeService): void {
    checkName('instance', service.ID);
    checkName('service', service.Service);
    if (service.ID === SERVER_SERVICE && service.Service === SERVER_SERVICE) {
      // A lookup of the servers must find those of this cluster, which the leader registers after the restore.
      this.#notes.add('The service "consul" lists the servers of this cluster in place of those of Consul', node);
      this.#owners.set(SERVER_SERVICE, null);
      return;
    }
    const row = withIndexes(makeServiceRow(node, service), service);
    this.#rows.add(servicesTable, row);
    this.#owners.set(rowKey(row.ID), { service: row, checkIds: [] });
  }

  #addCheck(node: string, check: HealthCheck): void {
    checkName('check', check.CheckID);
    const owner = this.#owners.get(rowKey(check.ServiceID));
    if (owner === null) return;
    if (owner === undefined)
      throw new Error(`the check ${JSON.stringify(check.CheckID)} belongs to an instance that its node does not have`);
    if (check.CheckID === SERF_HEALTH_CHECK_ID) {
      this.#notes.add("Nodes of Consul's agents are deregistered after 5 minutes unless a Lictor agent of that name has joined", node);
    }
    owner.checkIds.push(check.CheckID);
    this.#rows.add(checksTable, withIndexes(makeCheckRow(node, check, owner.service), check));
  }
}

export function checkName(what: string, name: string): void {
  if (name === '') throw new Error(`the name of the ${what} is empty`);
  if (!isName(name)) throw new Error(`the name of the ${what} ${JSON.stringify(name)} has control characters`);
}

/** Changes the new row instead of copying it, so that it keeps the hidden class that all rows of its table have. */
function withIndexes<Row extends RaftIndex>(row: Row, { CreateIndex, ModifyIndex }: RaftIndex): Row {
  return Object.assign(row, { CreateIndex, ModifyIndex });
}
