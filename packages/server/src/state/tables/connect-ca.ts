import { type CaConfiguration, caConfiguration, type CaRoot, caRoot, raftIndex, schema } from '@lictor/protocol/internal';
import type { Table } from '../types.ts';

const { integer, object, string } = schema;

/** Root certificates by id: the active one, and rotated ones that leaf certificates may still chain to. */
export const caRootsTable: Table<CaRoot> = { name: 'connect-ca-roots', schema: caRoot, key: (row) => row.ID, indexes: {} };

/** The CA's configuration: one row. */
export const caConfigTable: Table<CaConfiguration> = {
  name: 'connect-ca-config',
  schema: caConfiguration,
  key: () => CA_CONFIG_KEY,
  indexes: {},
};
export const CA_CONFIG_KEY = 'config';

/**
 * The key and root certificate of the built-in provider, by the digest of its configuration. It holds the CA's private key, as Consul's
 * state does: no endpoint reads this table, but snapshots contain it and must be kept secret.
 */
const caProviderRecord = object({ ID: string(), PrivateKey: string(), RootCert: string(), ...raftIndex });
export type CaProviderRecord = schema.Immutable<schema.Infer<typeof caProviderRecord>>;

export const caProviderTable: Table<CaProviderRecord> = {
  name: 'connect-ca-builtin',
  schema: caProviderRecord,
  key: (row) => row.ID,
  indexes: {},
};

/** The CA's counters by name. */
const caCounter = object({ Name: string(), Value: integer(), ...raftIndex });
export type CaCounter = schema.Immutable<schema.Infer<typeof caCounter>>;

export const caCountersTable: Table<CaCounter> = { name: 'connect-ca-counters', schema: caCounter, key: (row) => row.Name, indexes: {} };

/** The last serial number that a certificate got. */
export const SERIAL_COUNTER = 'serial';
/** The number of issued leaf certificates. Its ModifyIndex is the index of the last one. */
export const LEAVES_COUNTER = 'leaves';

/** The name of the counter with the time, in ms since the Unix epoch, after which no leaf of a root is valid. */
export function leavesExpireCounter(rootId: string): string {
  return `leaves-expire/${rootId}`;
}
