import { sameValue, type Steps } from '@lictor/base';
import { withVirtualIp } from '../../fsm/catalog/services.ts';
import { assignVirtualIp, holdsVirtualIp } from '../../fsm/catalog/virtual-ips.ts';
import { CommandFailure } from '../../fsm/command.ts';
import { StateStore } from '../../state/store.ts';
import { freeVirtualIpsTable, meshServiceOf, servicesTable, virtualIpsTable } from '../../state/tables/catalog.ts';
import { configEntriesTable } from '../../state/tables/config-entries.ts';
import { TableTxn } from '../../state/txn.ts';
import type { RecordData } from '../read/records.ts';
import type { ImportedRows } from './rows.ts';

const NO_INDEXES = { CreateIndex: 0, ModifyIndex: 0 };
/** The part of an address that lies within 240.0.0.0/4. */
const OFFSET_MASK = 2 ** 28 - 1;
const STEP_ROWS = 128;

/** Carries the virtual IPs over, and assigns those that Lictor's writes would have assigned: Consul has none before 1.11. */
export class VirtualIpImport {
  /** A transaction on tables of its own, with which the rules of the state machine assign addresses. */
  readonly #txn = new TableTxn(new StateStore(), 0, 0);
  readonly #held = new Set<number>();
  readonly #released = new Set<number>();
  #highest = 0;

  addHeld({ Service, IP, ManualIPs }: RecordData<'ServiceVirtualIP'>): void {
    const offset = this.#noteOffset(IP);
    // The address of a peer's service stays unused, so that a client that still has it reaches no other service.
    if (Service.Peer !== '') return void this.#held.add(offset);
    const name = Service.Name ?? Service.ServiceName.Name;
    const manual = ManualIPs === null || ManualIPs.length === 0 ? {} : { ManualIps: ManualIPs.toSorted() };
    this.#txn.put(virtualIpsTable, { Service: name, Offset: offset, ...manual, ...NO_INDEXES });
    this.#held.add(offset);
  }

  addFree({ IP, IsCounter }: RecordData<'FreeVirtualIP'>): void {
    const offset = this.#noteOffset(IP);
    if (!IsCounter) this.#released.add(offset);
  }

  /** Runs when the rows have all instances and config entries. */
  *finish(rows: ImportedRows): Steps {
    const txn = this.#txn;
    if (this.#highest > 0) txn.put(freeVirtualIpsTable, { Offset: this.#highest, IsCounter: true, ...NO_INDEXES });
    for (const offset of this.#released) {
      if (!this.#held.has(offset)) txn.put(freeVirtualIpsTable, { Offset: offset, IsCounter: false, ...NO_INDEXES });
      yield;
    }
    yield* this.#addressInstances(rows);
    for (const { Kind, Name } of rows.of(configEntriesTable)) {
      if (holdsVirtualIp(Kind, Name)) assigned(assignVirtualIp(txn, Name));
      yield;
    }
    for (const row of txn.scan(virtualIpsTable)) rows.add(virtualIpsTable, row);
    for (const row of txn.scan(freeVirtualIpsTable)) rows.add(freeVirtualIpsTable, row);
  }

  *#addressInstances(rows: ImportedRows): Steps {
    const services = rows.of(servicesTable);
    for (const [position, row] of services.entries()) {
      if (position % STEP_ROWS === 0) yield;
      if (meshServiceOf(row) === '') continue;
      const { TaggedAddresses } = assigned(withVirtualIp(this.#txn, row));
      if (!sameValue(TaggedAddresses, row.TaggedAddresses)) services[position] = { ...row, TaggedAddresses };
    }
  }

  #noteOffset(address: string): number {
    const offset = address.split('.').reduce((sum, part) => sum * 256 + Number(part), 0) & OFFSET_MASK;
    this.#highest = Math.max(this.#highest, offset);
    return offset;
  }
}

function assigned<T>(result: T | CommandFailure): T {
  if (result instanceof CommandFailure) throw new Error(result.message);
  return result;
}
