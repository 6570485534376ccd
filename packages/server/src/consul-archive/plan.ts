import { type Parts, sameValue } from '@lictor/base';
import type { RaftIndex } from '@lictor/protocol/internal';
import { type DecodedSnapshot, decodeStream } from '../fsm/snapshot/decode.ts';
import { StateStore } from '../state/store.ts';
import {
  aclAuthMethodsTable,
  aclBindingRulesTable,
  aclLearningModesTable,
  aclPoliciesTable,
  aclRolesTable,
  aclTokensTable,
} from '../state/tables/acl.ts';
import { checksTable, nodesTable, servicesTable, virtualIpsTable } from '../state/tables/catalog.ts';
import { configEntriesTable } from '../state/tables/config-entries.ts';
import { caConfigTable, caRootsTable } from '../state/tables/connect-ca.ts';
import { ALL_TABLES } from '../state/tables/index.ts';
import { kvTable, sessionsTable } from '../state/tables/kv.ts';
import { peeringsTable } from '../state/tables/peerings.ts';
import { preparedQueriesTable } from '../state/tables/prepared-queries.ts';
import { autopilotTable } from '../state/tables/system.ts';
import type { Table } from '../state/types.ts';
import { openArchive, type OpenDeps } from './open.ts';

/** What a restore would do to one kind of thing. It has names, and no values, which may be secrets. */
export interface PlannedChanges {
  readonly title: string;
  readonly added: readonly string[];
  readonly changed: readonly { readonly name: string; readonly fields: readonly string[] }[];
  readonly removed: readonly string[];
  readonly unchanged: number;
}

export interface RestorePlan {
  readonly changes: readonly PlannedChanges[];
  /** What does not carry over from an archive of Consul as it was. */
  readonly notes: readonly string[];
}

type Compare = (before: StateStore, after: StateStore) => PlannedChanges;

/** The tables that users write. The others follow from these, or are measured or imported anew. */
const COMPARED: readonly Compare[] = [
  comparing('Keys', kvTable, ({ Key }) => Key),
  comparing('Nodes', nodesTable, ({ Node }) => Node),
  comparing('Instances', servicesTable, ({ Node, ID }) => `${Node}/${ID}`),
  comparing('Checks', checksTable, ({ Node, CheckID }) => `${Node}/${CheckID}`),
  comparing('Sessions', sessionsTable, ({ Node, Name }) => `${Node}/${Name}`),
  // The id of a query is enough to execute it.
  comparing('Prepared queries', preparedQueriesTable, ({ Name, Service }) => Name || `(for ${Service.Service})`),
  comparing('Config entries', configEntriesTable, ({ Kind, Name }) => `${Kind}/${Name}`),
  comparing('Virtual IPs', virtualIpsTable, ({ Service }) => Service),
  comparing('Tokens', aclTokensTable, ({ AccessorID }) => AccessorID),
  comparing('Learning tokens', aclLearningModesTable, (row) => aclLearningModesTable.key(row)),
  comparing('Policies', aclPoliciesTable, ({ Name }) => Name),
  comparing('Roles', aclRolesTable, ({ Name }) => Name),
  comparing('Auth methods', aclAuthMethodsTable, ({ Name }) => Name),
  comparing('Binding rules', aclBindingRulesTable, ({ ID }) => ID),
  comparing('CA roots', caRootsTable, ({ ID }) => ID),
  comparing('CA settings', caConfigTable, ({ Provider }) => Provider),
  comparing('Autopilot', autopilotTable, () => 'settings'),
  comparing('Peerings', peeringsTable, ({ Name }) => Name),
];
const NOT_CONTENT = new Set(['CreateIndex', 'ModifyIndex', 'Hash']);

/**
 * Compares an archive with one of the running cluster. Both may have either format. It blocks the event loop, and is for the command line.
 * @throws LictorError `rejected`, as a restore of the archive would
 */
export async function planRestore(archive: () => Parts, running: Parts, deps: Omit<OpenDeps, 'present'>): Promise<RestorePlan> {
  const before = await load(running, new StateStore(), deps);
  const after = await load(archive(), before.store, deps);
  return { changes: COMPARED.map((compare) => compare(before.store, after.store)), notes: after.notes };
}

async function load(archive: Parts, present: StateStore, deps: Omit<OpenDeps, 'present'>) {
  const opened = await openArchive(archive, { ...deps, present: () => present.reader() }, (state) => decodeStream(state, ALL_TABLES));
  const decoded: DecodedSnapshot = opened.format === 'consul' ? opened.imported : opened.result;
  const store = new StateStore();
  store.replace(decoded.tables, decoded.lastIndex);
  return { store, notes: opened.format === 'consul' ? opened.imported.notes : [] };
}

function comparing<Row extends RaftIndex>(title: string, table: Table<Row>, nameOf: (row: Row) => string): Compare {
  return (beforeStore, afterStore) => {
    const [before, after] = [beforeStore.reader(), afterStore.reader()];
    const added: string[] = [];
    const changed: PlannedChanges['changed'][number][] = [];
    for (const row of after.scan(table)) {
      const former = before.peek(table, table.key(row));
      const fields = former === undefined ? [] : changedFields(former, row);
      if (former === undefined) added.push(nameOf(row));
      else if (fields.length > 0) changed.push({ name: nameOf(row), fields });
    }
    const removed = before.scan(table).filter((row) => after.peek(table, table.key(row)) === undefined);
    return { title, added, changed, removed: removed.map(nameOf), unchanged: after.count(table) - added.length - changed.length };
  };
}

function changedFields(before: object, after: object): readonly string[] {
  const [left, right] = [before, after] as Readonly<Record<string, unknown>>[];
  const names = new Set([...Object.keys(before), ...Object.keys(after)]).difference(NOT_CONTENT);
  return [...names].filter((name) => !isSame(left?.[name], right?.[name]));
}

function isSame(left: unknown, right: unknown): boolean {
  return left instanceof Uint8Array && right instanceof Uint8Array ? Buffer.compare(left, right) === 0 : sameValue(left, right);
}
