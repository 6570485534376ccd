import { X509Certificate } from 'node:crypto';
import { messageOf } from '@lictor/base';
import { BUILTIN_PROVIDER, builtinRecordIdOf, parseBuiltinCaConfig, parseCertificate } from '@lictor/pki/internal';
import type { CaConfiguration, CaRoot, RaftIndex } from '@lictor/protocol/internal';
import { isSameCertificate } from '../../connect-ca/roots.ts';
import { caConfigTable, caCountersTable, caProviderTable, caRootsTable, SERIAL_COUNTER } from '../../state/tables/connect-ca.ts';
import type { StateReader, Table } from '../../state/types.ts';
import type { RecordData } from '../read/records.ts';
import type { Notes } from './notes.ts';
import type { ImportedRows } from './rows.ts';

type ProviderState = RecordData<'ConnectCAProviderState'>;

/** The subject that every provider of Consul gives the intermediate of a secondary datacenter. */
const SECONDARY_SUBJECT = /^CN=sec-\w+\.[\w-]+\.ca\./m;

/** Carries the CA over with its roots, keys and trust domain. Where that is impossible, the cluster keeps the CA that it has. */
export class CaImport {
  readonly roots: CaRoot[] = [];
  readonly providerStates: ProviderState[] = [];
  config: CaConfiguration | undefined;

  finish(rows: ImportedRows, notes: Notes, present: StateReader): void {
    try {
      const active = this.roots.filter((root) => root.Active);
      const [root] = active;
      if (active.length > 1) throw new Error('more than one root is active');
      // Some versions of Consul store an empty configuration while the mesh is disabled.
      if (root === undefined || this.config === undefined || this.config.Provider === '') {
        notes.add('The archive has no CA, so this cluster keeps its own');
        keepCa(rows, present);
      } else if (this.#isOfSecondary(root)) {
        notes.add("The CA of a secondary datacenter is left out, because it depends on the primary's. This cluster keeps its own");
        keepCa(rows, present);
      } else {
        this.#carryOver(this.config, root, rows, notes);
      }
    } catch (cause) {
      throw new Error(`the CA: ${messageOf(cause)}`, { cause });
    }
  }

  #isOfSecondary({ IntermediateCerts }: CaRoot): boolean {
    if (this.providerStates.some(({ IntermediateCert }) => IntermediateCert !== '')) return true;
    return (IntermediateCerts ?? []).some((pem) => SECONDARY_SUBJECT.test(new X509Certificate(pem).subject));
  }

  #carryOver(config: CaConfiguration, active: CaRoot, rows: ImportedRows, notes: Notes): void {
    rows.add(caConfigTable, config);
    for (const root of this.roots) {
      parseCertificate(root.RootCert);
      rows.add(caRootsTable, root);
    }
    if (config.Provider === BUILTIN_PROVIDER) this.#carryKeyOver(config, active, rows);
    else notes.add('The CA signs only if the servers of this cluster can use its provider with the stored settings', config.Provider);
    // Consul stores its last serial number as an index. Counting on from the highest index also avoids most that it uses after the save.
    rows.add(caCountersTable, { Name: SERIAL_COUNTER, Value: rows.lastIndex, CreateIndex: 0, ModifyIndex: 0 });
  }

  /** Finds the key by its root, because the versions of Consul derive different ids from the same configuration. */
  #carryKeyOver({ Config, State }: CaConfiguration, active: CaRoot, rows: ImportedRows): void {
    const state = this.providerStates.find(({ RootCert }) => RootCert !== '' && isSameCertificate(RootCert, active.RootCert));
    if (state === undefined) throw new Error(`the key of the active root ${JSON.stringify(active.ID)} is missing`);
    const { PrivateKey, RootCert, CreateIndex, ModifyIndex } = state;
    // This throws unless the key is that of the root.
    parseBuiltinCaConfig({ PrivateKey, RootCert });
    rows.add(caProviderTable, { ID: builtinRecordIdOf(Config, State), PrivateKey, RootCert, CreateIndex, ModifyIndex });
  }
}

/** The counter of serial numbers is not kept, because it goes on during the restore. It starts again above all that were used. */
function keepCa(rows: ImportedRows, present: StateReader): void {
  const keep = <Row extends RaftIndex>(table: Table<Row>): void => {
    for (const row of present.scan(table)) rows.add(table, row);
  };
  keep(caConfigTable);
  keep(caRootsTable);
  keep(caProviderTable);
}
