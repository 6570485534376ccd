import { isObject } from '@lictor/base';
import { type CaConfiguration, caConfiguration, type CaRoot, caRoot, schema } from '@lictor/protocol/internal';
import {
  CA_CONFIG_KEY,
  caConfigTable,
  caCountersTable,
  caProviderTable,
  caRootsTable,
  LEAVES_COUNTER,
  leavesExpireCounter,
  SERIAL_COUNTER,
} from '../../state/tables/connect-ca.ts';
import type { StateReader, StateTxn } from '../../state/types.ts';
import { CommandFailure, type CommandHandlers, nonThrowingHandler, withoutIndexes } from '../command.ts';

export const CA_SET_CONFIG = 'connect-ca.set-config';
export const CA_SET_ROOTS = 'connect-ca.set-roots';
export const CA_SET_ROOTS_AND_CONFIG = 'connect-ca.set-roots-and-config';
export const CA_SET_PROVIDER_RECORD = 'connect-ca.set-provider-record';
export const CA_DELETE_PROVIDER_RECORD = 'connect-ca.delete-provider-record';
export const CA_NEXT_SERIAL = 'connect-ca.next-serial';
export const CA_LEAF_ISSUED = 'connect-ca.leaf-issued';
export const CA_KEEP_ROOT = 'connect-ca.keep-root';

export type CaRootFields = Omit<CaRoot, 'CreateIndex' | 'ModifyIndex'>;
export type CaConfigFields = Omit<CaConfiguration, 'CreateIndex' | 'ModifyIndex'>;

/**
 * `configIndex` and `rootsIndex` are the indexes that the proposer read, 0 for none. When the state has others, the command was based on
 * outdated state and is rejected.
 */
export interface SetConfigBody {
  readonly config: CaConfigFields;
  readonly configIndex: number;
}
export interface SetRootsBody {
  readonly roots: readonly CaRootFields[];
  readonly rootsIndex: number;
}
export interface SetRootsAndConfigBody extends SetConfigBody, SetRootsBody {}
export interface ProviderRecordBody {
  readonly id: string;
  readonly privateKey: string;
  readonly rootCert: string;
}
export interface ProviderRecordId {
  readonly id: string;
}

export interface KeepRootBody {
  readonly id: string;
  /** In ms since the Unix epoch. */
  readonly untilMs: number;
}

export const connectCaCommands = {
  [CA_SET_CONFIG]: nonThrowingHandler(CA_SET_CONFIG, isSetConfig, putConfig),
  [CA_SET_ROOTS]: nonThrowingHandler(CA_SET_ROOTS, isSetRoots, putRoots),
  [CA_SET_ROOTS_AND_CONFIG]: nonThrowingHandler(
    CA_SET_ROOTS_AND_CONFIG,
    isSetRootsAndConfig,
    (txn, body) => putRoots(txn, body) ?? putConfig(txn, body),
  ),
  [CA_SET_PROVIDER_RECORD]: nonThrowingHandler(CA_SET_PROVIDER_RECORD, isProviderRecord, putProviderRecord),
  [CA_DELETE_PROVIDER_RECORD]: nonThrowingHandler(CA_DELETE_PROVIDER_RECORD, isProviderRecordId, (txn, { id }) =>
    txn.remove(caProviderTable, id),
  ),
  [CA_NEXT_SERIAL]: nextSerial,
  [CA_LEAF_ISSUED]: leafIssued,
  [CA_KEEP_ROOT]: nonThrowingHandler(CA_KEEP_ROOT, isKeepRoot, keepRoot),
} satisfies CommandHandlers;

/** The index that `rootsIndex` is compared with. Every change of the roots writes all of them. */
export function caRootsIndex(reader: StateReader): number {
  let index = 0;
  for (const root of reader.scan(caRootsTable)) index = Math.max(index, root.ModifyIndex);
  return index;
}

/** The time, in ms since the Unix epoch, after which no leaf of a root is valid; 0 when none was recorded. */
export function leavesExpireAtMs(reader: StateReader, rootId: string): number {
  return reader.peek(caCountersTable, leavesExpireCounter(rootId))?.Value ?? 0;
}

const RACED = 'could not atomically update roots and config';

function putConfig(txn: StateTxn, { config, configIndex }: SetConfigBody): CommandFailure | undefined {
  const existing = txn.peek(caConfigTable, CA_CONFIG_KEY);
  if ((existing?.ModifyIndex ?? 0) !== configIndex) return new CommandFailure('rejected', RACED);
  // The trust domain contains the cluster id, so the id never changes once it is set.
  const clusterId = existing?.ClusterID ?? config.ClusterID;
  txn.put(caConfigTable, { ...config, ClusterID: clusterId, CreateIndex: 0, ModifyIndex: 0 });
  return undefined;
}

function putRoots(txn: StateTxn, { roots, rootsIndex }: SetRootsBody): CommandFailure | undefined {
  if (roots.some((root) => root.ID === '')) return new CommandFailure('rejected', 'Missing CA root ID');
  if (roots.filter((root) => root.Active).length !== 1) return new CommandFailure('rejected', 'there must be exactly one active CA');
  if (caRootsIndex(txn) !== rootsIndex) return new CommandFailure('rejected', RACED);
  const kept = new Set(roots.map((root) => root.ID));
  const dropped = [...txn.scan(caRootsTable)].filter((root) => !kept.has(root.ID));
  for (const { ID } of dropped) {
    txn.remove(caRootsTable, ID);
    txn.remove(caCountersTable, leavesExpireCounter(ID));
  }
  for (const root of roots) txn.put(caRootsTable, { ...root, CreateIndex: 0, ModifyIndex: 0 });
  return undefined;
}

function putProviderRecord(txn: StateTxn, { id, privateKey, rootCert }: ProviderRecordBody): void {
  txn.put(caProviderTable, { ID: id, PrivateKey: privateKey, RootCert: rootCert, CreateIndex: 0, ModifyIndex: 0 });
}

/**
 * The counter starts at the log index, which is above every serial number assigned before the counter existed: those were log indexes, as
 * in Consul.
 */
function nextSerial(txn: StateTxn): number {
  const last = txn.peek(caCountersTable, SERIAL_COUNTER)?.Value ?? txn.index - 1;
  return txn.put(caCountersTable, { Name: SERIAL_COUNTER, Value: last + 1, CreateIndex: 0, ModifyIndex: 0 }).Value;
}

function leafIssued(txn: StateTxn): number {
  const count = txn.peek(caCountersTable, LEAVES_COUNTER)?.Value ?? 0;
  return txn.put(caCountersTable, { Name: LEAVES_COUNTER, Value: count + 1, CreateIndex: 0, ModifyIndex: 0 }).Value;
}

/** The time is not in the root's row, because every change of that row wakes all agents. */
function keepRoot(txn: StateTxn, { id, untilMs }: KeepRootBody): CommandFailure | undefined {
  if (txn.peek(caRootsTable, id) === undefined) return new CommandFailure('rejected', 'the CA root no longer exists');
  if (untilMs <= leavesExpireAtMs(txn, id)) return undefined;
  txn.put(caCountersTable, { Name: leavesExpireCounter(id), Value: untilMs, CreateIndex: 0, ModifyIndex: 0 });
  return undefined;
}

function isSetConfig(value: unknown): value is SetConfigBody {
  return isObject(value) && isConfig(value.config) && isIndex(value.configIndex);
}

function isSetRoots(value: unknown): value is SetRootsBody {
  return isObject(value) && Array.isArray(value.roots) && value.roots.every(isRoot) && isIndex(value.rootsIndex);
}

function isSetRootsAndConfig(value: unknown): value is SetRootsAndConfigBody {
  return isSetConfig(value) && isSetRoots(value);
}

function isProviderRecord(value: unknown): value is ProviderRecordBody {
  return isProviderRecordId(value) && isObject(value) && typeof value.privateKey === 'string' && typeof value.rootCert === 'string';
}

function isProviderRecordId(value: unknown): value is ProviderRecordId {
  return isObject(value) && typeof value.id === 'string' && value.id !== '';
}

function isKeepRoot(value: unknown): value is KeepRootBody {
  return isObject(value) && typeof value.id === 'string' && isIndex(value.untilMs);
}

const isConfig = schema.guard(schema.object(withoutIndexes(caConfiguration)));
const isRoot = schema.guard(schema.object(withoutIndexes(caRoot)));

function isIndex(value: unknown): value is number {
  return typeof value === 'number' && Number.isSafeInteger(value) && value >= 0;
}
