import { messageOf, type Random, type Steps } from '@lictor/base';
import { rejected } from '@lictor/protocol/internal';
import { bootstrapRow } from '../../fsm/commands/acl.ts';
import type { DecodedSnapshot } from '../../fsm/snapshot/decode.ts';
import { aclAuthMethodsTable, aclBindingRulesTable, aclRolesTable, aclTokensTable } from '../../state/tables/acl.ts';
import { nodesTable } from '../../state/tables/catalog.ts';
import { textOf } from '../../state/tables/config-entries.ts';
import { ALL_TABLES } from '../../state/tables/index.ts';
import { kvTable, sessionsTable } from '../../state/tables/kv.ts';
import { preparedQueriesTable } from '../../state/tables/prepared-queries.ts';
import { autopilotTable, systemMetadataTable } from '../../state/tables/system.ts';
import type { StateReader } from '../../state/types.ts';
import type { ConsulRecord, RecordData } from '../read/records.ts';
import { ConsulStateReader } from '../read/state-reader.ts';
import { AclImport } from './acl.ts';
import { CatalogImport } from './catalog.ts';
import { ConfigEntryImport } from './config-entries.ts';
import { CaImport } from './connect-ca.ts';
import { Notes } from './notes.ts';
import { ImportedRows } from './rows.ts';
import { VirtualIpImport } from './virtual-ips.ts';

export interface ImportedState extends DecodedSnapshot {
  /** One sentence for each thing that does not carry over as it was. */
  readonly notes: readonly string[];
}

type LeftOutName =
  | 'ChunkingState'
  | 'FederationState'
  | 'KindServiceName'
  | 'Peering'
  | 'PeeringSecret'
  | 'PeeringTrustBundle'
  | 'Resource'
  | 'SystemMetadata'
  | 'unknown';

/** Consul keeps the index of the ACL system's bootstrap among the indexes of its tables. */
const BOOTSTRAP_INDEX = 'acl-token-bootstrap';

/** Converts the state of Consul 1.8 to 1.21 into Lictor's tables. It changes nothing else. */
export class ConsulImporter {
  readonly #rows = new ImportedRows();
  readonly #notes = new Notes();
  readonly #catalog = new CatalogImport(this.#rows, this.#notes);
  readonly #entries = new ConfigEntryImport(this.#rows, this.#notes);
  readonly #virtualIps = new VirtualIpImport();
  readonly #ca = new CaImport();
  readonly #acl: AclImport;
  readonly #reader = new ConsulStateReader({
    onRecord: (record) => this.#add(record),
    onUnknownField: (path) => this.#notes.add('Fields that Lictor does not have are left out', path),
  });
  #failure: { readonly error: unknown } | undefined;

  constructor(random: Random) {
    this.#acl = new AclImport(this.#rows, this.#notes, random);
  }

  /** Takes the next piece of the state. `finish` reports its errors, so that a wrong checksum of the archive is reported first. */
  *push(piece: Uint8Array): Steps {
    try {
      if (this.#failure === undefined) yield* this.#reader.push(piece);
    } catch (error) {
      this.#failure = { error };
    }
  }

  /**
   * @param raftIndex The index in the archive's metadata. It may be above that of the state, and clients may have seen it.
   * @param present The state that is to be replaced
   * @throws LictorError `rejected`, which names what is damaged or unknown
   */
  *finish(raftIndex: number, present: StateReader): Steps<ImportedState> {
    const rows = this.#rows;
    try {
      if (this.#failure !== undefined) throw this.#failure.error;
      rows.noteIndex(this.#reader.finish());
      if (Number.isSafeInteger(raftIndex)) rows.noteIndex(raftIndex);
      this.#catalog.endNode();
      yield* this.#entries.finish();
      yield* this.#virtualIps.finish(rows);
      this.#ca.finish(rows, this.#notes, present);
      this.#compareWith(present);
      const tables = yield* rows.load(ALL_TABLES);
      return { lastIndex: rows.lastIndex, tables, notes: this.#notes.lines() };
    } catch (cause) {
      throw rejected(`failed to restore snapshot of Consul: ${messageOf(cause)}`, { cause });
    }
  }

  #add(record: ConsulRecord): void {
    const rows = this.#rows;
    switch (record.name) {
      case 'Register':
        return this.#catalog.register(record.data);
      case 'CoordinateBatchUpdate':
        return this.#catalog.addCoordinates(record.data);
      case 'ServiceVirtualIP':
        return this.#virtualIps.addHeld(record.data);
      case 'FreeVirtualIP':
        return this.#virtualIps.addFree(record.data);
      case 'KVS':
        return rows.add(kvTable, record.data);
      case 'Tombstone':
        return rows.addTombstone(record.data.Key, record.data.ModifyIndex);
      case 'Session':
        return this.#addSession(record.data);
      case 'PreparedQuery':
        return rows.add(preparedQueriesTable, record.data);
      case 'Autopilot':
        return rows.add(autopilotTable, record.data);
      case 'ConfigEntry':
        return this.#entries.addEntry(record.data);
      case 'Intention':
        return this.#entries.addLegacyIntention(record.data);
      case 'ACLToken':
        return this.#acl.addToken(record.data);
      case 'ACLPolicy':
        return this.#acl.addPolicy(record.data);
      case 'ACLRole':
        return rows.add(aclRolesTable, record.data);
      case 'ACLAuthMethod':
        return rows.add(aclAuthMethodsTable, record.data);
      case 'ACLBindingRule':
        return rows.add(aclBindingRulesTable, record.data);
      case 'ConnectCA':
        return void this.#ca.roots.push(record.data);
      case 'ConnectCAProviderState':
        return void this.#ca.providerStates.push(record.data);
      case 'ConnectCAConfig':
        this.#ca.config = record.data;
        return;
      case 'Index':
        return this.#addIndex(record.data);
      default:
        return this.#leaveOut(record);
    }
  }

  #leaveOut(record: Extract<ConsulRecord, { name: LeftOutName }>): void {
    switch (record.name) {
      case 'Peering':
        return this.#notes.add('Peerings are left out, and have to be established again', textOf(record.data['Name']));
      case 'Resource':
        return this.#notes.add("The resources of Consul's v2 API are left out");
      case 'ChunkingState':
        if (Object.keys(record.data.ChunkMap ?? {}).length === 0) return;
        return this.#notes.add('Large writes that were incomplete at the time of the save are left out');
      case 'FederationState':
        if (record.data.State.Datacenter === (this.#rows.of(nodesTable)[0]?.Datacenter ?? '')) return;
        return this.#notes.add(
          'What Consul knew of other datacenters is left out, and learned again when they join',
          record.data.State.Datacenter,
        );
      // These follow from the catalog, belong to a peering, or hold the switches of Consul's own upgrades.
      case 'KindServiceName':
      case 'PeeringSecret':
      case 'PeeringTrustBundle':
      case 'SystemMetadata':
        return;
      case 'unknown':
        throw new Error(`the record type ${record.type} is not one that the community edition of Consul 1.8 to 1.21 saves`);
    }
  }

  #addSession({ Checks, ...session }: RecordData<'Session'>): void {
    this.#rows.add(sessionsTable, { ...session, NodeChecks: [...new Set([...session.NodeChecks, ...Checks])] });
  }

  #addIndex({ Key, Value }: RecordData<'Index'>): void {
    this.#rows.noteIndex(Value);
    if (Key === BOOTSTRAP_INDEX) this.#rows.add(systemMetadataTable, bootstrapRow('', Number(Value)));
  }

  /** Notes what suggests that the archive was meant for another cluster. */
  #compareWith(present: StateReader): void {
    if (this.#rows.of(aclTokensTable).length === 0 && present.count(aclTokensTable) > 0) {
      this.#notes.add(
        'The archive has no tokens, so those of this cluster are deleted, and only its initial_management token works afterwards',
      );
    }
    const saved = this.#rows.of(nodesTable)[0]?.Datacenter ?? '';
    const [own] = present.scan(nodesTable);
    if (saved !== '' && own !== undefined && own.Datacenter !== saved) {
      this.#notes.add("The archive is of another datacenter, whose name stays in its nodes and in its tokens' identities", saved);
    }
  }
}
