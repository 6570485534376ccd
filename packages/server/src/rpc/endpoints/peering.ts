import {
  type ExportedService,
  type Peering,
  type PeeringActivity,
  type PeeringEstablishRequest,
  type PeeringTokenRequest,
  rejected,
} from '@lictor/protocol/internal';
import type { PeeringBody } from '../../fsm/commands/peering.ts';
import { exportedTo, findExports } from '../../queries/exports.ts';
import { keyPrefix, rowKey } from '../../state/tables/keys.ts';
import { importedOffersTable, type PeeringRow, peeringsTable, trustBundlesTable } from '../../state/tables/peerings.ts';
import type { StateReader } from '../../state/types.ts';
import type { AsyncReadEndpoints, ReadEndpoints, WriteEndpoints } from '../types.ts';

/** The part of the peering manager that the endpoints use. It is null when `peering.enabled` is false. */
export interface PeeringOperations {
  generateToken(request: PeeringTokenRequest): Promise<string>;
  establish(request: PeeringEstablishRequest): Promise<void>;
  activity(): Readonly<Record<string, PeeringActivity>>;
}

export function createPeeringReads(operations: PeeringOperations | null) {
  return {
    'Peering.Read': (reader, { name }) => {
      enabled(operations);
      const row = reader.get(peeringsTable, rowKey(name));
      return row === undefined ? null : toPeering(reader, row, findExports(reader));
    },
    'Peering.List': (reader) => {
      enabled(operations);
      const rows = [...reader.scan(peeringsTable)];
      const exports = rows.length === 0 ? [] : findExports(reader);
      return rows.map((row) => toPeering(reader, row, exports));
    },
    'Peering.ExportedServices': findExports,
  } satisfies ReadEndpoints;
}

export function createPeeringAsyncReads(operations: PeeringOperations | null) {
  return { 'Peering.Activity': async () => ({ index: 1, value: enabled(operations).activity() }) } satisfies AsyncReadEndpoints;
}

export function createPeeringWrites(operations: PeeringOperations | null) {
  return {
    'Peering.GenerateToken': async (request, context) => {
      const value = await enabled(operations).generateToken(request);
      return { index: context.reader().appliedIndex, value };
    },
    'Peering.Establish': async (request, context) => {
      await enabled(operations).establish(request);
      return { index: context.reader().appliedIndex, value: undefined };
    },
    'Peering.Delete': async ({ name }, context) => {
      enabled(operations);
      const row = context.reader().get(peeringsTable, rowKey(name));
      if (row !== undefined)
        await context.propose('peering.state', { id: row.ID, state: 'DELETING' } satisfies PeeringBody<'peering.state'>);
      return { index: context.reader().appliedIndex, value: undefined };
    },
  } satisfies WriteEndpoints;
}

function enabled(operations: PeeringOperations | null): PeeringOperations {
  if (operations === null) throw rejected('peering must be enabled to use this endpoint');
  return operations;
}

function toPeering(reader: StateReader, row: PeeringRow, exports: readonly ExportedService[]): Peering {
  const { ID, Name, Meta, State, Acceptor, CreateIndex, ModifyIndex } = row;
  const bundle = reader.get(trustBundlesTable, rowKey(Name));
  const imported = Array.from(reader.scan(importedOffersTable, keyPrefix(Name)), ({ Service }) => Service);
  const exported = bundle === undefined ? [] : exportedTo(exports, Name);
  return {
    ID,
    Name,
    ...(State === 'DELETING' && { DeletedAt: new Date(row.DeletedAtMs).toISOString() }),
    ...(Object.keys(Meta).length > 0 && { Meta }),
    State,
    ...(Acceptor && { PeerID: Acceptor.PeerID }),
    ...(bundle && { PeerCAPems: bundle.RootPEMs }),
    ...(Acceptor && { PeerServerName: Acceptor.ServerName, PeerServerAddresses: Acceptor.Addresses }),
    StreamStatus: {
      ImportedServices: imported.length === 0 ? null : imported,
      ExportedServices: exported.length === 0 ? null : exported,
      LastHeartbeat: null,
      LastReceive: null,
      LastSend: null,
    },
    CreateIndex,
    ModifyIndex,
    Remote: { Partition: bundle === undefined ? '' : 'default', Datacenter: bundle?.Datacenter ?? '' },
  };
}
