import type { Logger, Metrics } from '@lictor/base';
import {
  type CallOptions,
  foldName,
  LictorError,
  type RegisterCheck,
  type RegisterRequest,
  type Secret,
  type ServerRpc,
} from '@lictor/protocol/internal';
import type { CheckRecord, LocalState, ServiceRecord } from '../local/index.ts';
import { compareWithCatalog, type NodeInfo } from './compare.ts';
import { toRegisterCheck, toRegisterService } from './content.ts';
import { attempt, isDenied, logSyncFailure } from './refusals.ts';

/** Concurrent writes. The servers' log commits those that arrive together as one batch. */
const CONCURRENCY = 16;

type Row = ServiceRecord | CheckRecord;

export interface SyncDeps {
  readonly state: LocalState;
  readonly server: ServerRpc;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly node: () => NodeInfo;
  /** The token for the node's own row and for removals. */
  readonly agentToken: () => Secret;
  /** The token for registrations without one. */
  readonly defaultToken: (source: ServiceRecord['source']) => Secret;
}

/**
 * Reads this node's rows in the catalog, and writes those that differ or were refused before.
 * @throws LictorError as `syncChanges`
 */
export async function syncFull(deps: SyncDeps, signal: AbortSignal): Promise<void> {
  const { state, logger } = deps;
  const refused = [...state.services.values(), ...state.checks.values()].filter(({ refusal }) => refusal !== undefined);
  for (const row of refused) row.isInSync = false;
  if (state.nodeRefusal !== undefined) state.isNodeInSync = false;
  // Services have their own tokens, so their changes are written even if the agent's token cannot read.
  state.readRefusal = await attempt(() => markDifferences(deps, signal), state.readRefusal);
  if (state.readRefusal !== undefined) logSyncFailure(logger, state.readRefusal.error);
  for (const row of refused) if (row.isInSync) row.refusal = undefined;
  await syncChanges(deps, signal);
}

async function markDifferences(deps: SyncDeps, signal: AbortSignal): Promise<void> {
  const { server, state } = deps;
  const info = deps.node();
  const options: CallOptions = { token: deps.agentToken(), signal };
  const [found, checks] = await Promise.all([
    server.call('Catalog.NodeServices', { node: info.name }, options),
    server.call('Health.NodeChecks', { node: info.name }, options),
  ]);
  compareWithCatalog(state, info, { node: found.value?.Node ?? null, services: found.value?.Services ?? {}, checks: checks.value });
}

/**
 * Writes the marked rows. A refusal is recorded in its row, and does not delay the other rows.
 * @throws LictorError when the servers cannot be reached, or refuse to create the node
 */
export async function syncChanges(deps: SyncDeps, signal: AbortSignal): Promise<void> {
  const { state } = deps;
  if (!state.isNodeInSync) await registerNode(deps, signal);
  const respelled = overwriteRespelled(state.services);
  const services = [...state.services].filter(([, record]) => !record.isInSync);
  await inParallel(services, ([id, record]) =>
    record.isDeleted ? removeService(deps, id, record, signal) : sendService(deps, record, signal),
  );
  // The row may belong to a service with another name, which the new token may not write. It would then stay for good.
  const blocking = respelled.filter(({ successor }) => successor.refusal !== undefined);
  await inParallel(blocking, ({ former }) => removeService(deps, former.service.ID, former, signal));
  overwriteRespelled(state.checks);
  // Checks wait for a service that has changed during this round, or whose removal was refused. Without them it would look healthy.
  const checks = [...state.checks].filter(([, record]) => !record.isInSync && !isServicePending(state, record));
  await inParallel(checks, ([id, record]) => (record.isDeleted ? removeCheck(deps, id, record, signal) : sendCheck(deps, record, signal)));
}

/** The catalog has one row for `web` and `Web`. While the agent has either, that row is overwritten instead of removed. */
function overwriteRespelled<R extends Row>(rows: Map<string, R>): { readonly former: R; readonly successor: R }[] {
  const removed = [...rows].filter(([, { isDeleted }]) => isDeleted);
  if (removed.length === 0) return [];
  const live = new Map([...rows].filter(([, { isDeleted }]) => !isDeleted).map(([id, row]) => [foldName(id), row]));
  return removed.flatMap(([id, former]) => {
    const successor = live.get(foldName(id));
    if (successor === undefined) return [];
    successor.isInSync = false;
    rows.delete(id);
    return [{ former, successor }];
  });
}

function isServicePending(state: LocalState, { check }: CheckRecord): boolean {
  const service = state.services.get(check.ServiceID);
  return service !== undefined && (!service.isInSync || service.isDeleted);
}

async function registerNode(deps: SyncDeps, signal: AbortSignal): Promise<void> {
  const { server, state, logger } = deps;
  const write = () => server.call('Catalog.Register', nodeRequest(deps, false), { token: deps.agentToken(), signal });
  try {
    state.isNodeInSync = true;
    state.nodeRefusal = await attempt(write, state.nodeRefusal);
    const error = state.nodeRefusal?.error;
    state.ownsNode ||= error === undefined;
    // Another agent may have this node name, and the rest of the sync would replace its services.
    if (!state.ownsNode && !isDenied(error)) throw error;
    if (error === undefined) logger.info('Synced node info');
    else logRefusal(logger, 'Node info update', error, {});
  } catch (error) {
    state.isNodeInSync = false;
    throw error;
  }
}

async function sendService(deps: SyncDeps, record: ServiceRecord, signal: AbortSignal): Promise<void> {
  const { server, state, logger } = deps;
  const { service } = record;
  // Checks with the same token are written together with their service.
  const allChecks = state.checksOf(service.ID);
  const checks = allChecks.filter((check) => !check.isInSync && tokenOf(deps, check).reveal() === tokenOf(deps, record).reveal());
  const request = {
    ...nodeRequest(deps, true),
    Service: toRegisterService(service),
    Checks: checks.map(({ check }) => toRegisterCheck(check)),
  };
  for (const check of checks) cancelDeferred(check);
  await send(deps, [record, ...checks], 'Synced service', 'Service registration', { service: service.ID }, () =>
    server.call('Catalog.Register', request, { token: tokenOf(deps, record), signal }),
  );
  // Refused checks are now sent one by one, because the catalog may have an earlier version of the service, whose health must stay current.
  for (const check of allChecks) if (check.refusal !== undefined) check.isInSync = false;
  logger.trace('synced checks with their service', { service: service.ID, checks: checks.length });
}

async function sendCheck(deps: SyncDeps, record: CheckRecord, signal: AbortSignal): Promise<void> {
  cancelDeferred(record);
  const check: RegisterCheck = toRegisterCheck(record.check);
  const request = { ...nodeRequest(deps, true), Checks: [check] };
  await send(deps, [record], 'Synced check', 'Check registration', { check: record.check.CheckID }, () =>
    deps.server.call('Catalog.Register', request, { token: tokenOf(deps, record), signal }),
  );
}

async function removeService(deps: SyncDeps, id: string, record: ServiceRecord, signal: AbortSignal): Promise<void> {
  const { state } = deps;
  const isDone = await send(deps, [record], 'Deregistered service', 'Service deregistration', { service: id }, () =>
    deregister(deps, record, { ServiceID: id, CheckID: '' }, signal),
  );
  if (!isDone || state.services.get(id) !== record) return;
  state.services.delete(id);
  // The catalog has removed the service's checks too.
  for (const [checkId, check] of state.checks) if (check.isDeleted && check.check.ServiceID === id) state.checks.delete(checkId);
}

async function removeCheck(deps: SyncDeps, id: string, record: CheckRecord, signal: AbortSignal): Promise<void> {
  const { state } = deps;
  const isDone = await send(deps, [record], 'Deregistered check', 'Check deregistration', { check: id }, () =>
    deregister(deps, record, { ServiceID: '', CheckID: id }, signal),
  );
  if (isDone && state.checks.get(id) === record) state.checks.delete(id);
}

/** Tries the agent's token first, because the token of a registration is often deleted with its service. */
async function deregister(deps: SyncDeps, row: Row, ids: Record<'ServiceID' | 'CheckID', string>, signal: AbortSignal): Promise<void> {
  const request = { ...ids, Node: deps.node().name, Datacenter: '', Namespace: '', Partition: '' };
  const write = (token: Secret) => deps.server.call('Catalog.Deregister', request, { token, signal }).catch(ignoreUnknown);
  const ownToken = tokenOf(deps, row);
  await write(deps.agentToken()).catch((error: unknown) => {
    if (!isDenied(error) || ownToken.isEmpty) throw error;
    return write(ownToken);
  });
}

/**
 * Runs one write. The rows are marked as in sync when they are sent, so that a change during the write marks them again; an outage resets
 * the mark. A refusal keeps it, so that the changes of other rows do not repeat the write.
 * @returns false when the servers refuse the write
 */
async function send(
  deps: SyncDeps,
  rows: readonly [Row, ...Row[]],
  done: string,
  action: string,
  fields: Readonly<Record<string, string>>,
  write: () => Promise<unknown>,
): Promise<boolean> {
  for (const row of rows) row.isInSync = true;
  const refusal = await attempt(write, rows[0].refusal).catch((error: unknown) => {
    for (const row of rows) row.isInSync = false;
    throw error;
  });
  for (const row of rows) row.refusal = refusal;
  if (refusal === undefined) deps.logger.info(done, fields);
  else logRefusal(deps.logger, action, refusal.error, fields);
  if (isDenied(refusal?.error)) deps.metrics.incrCounter('acl.blocked.registration', 1);
  return refusal === undefined;
}

function logRefusal(logger: Logger, action: string, error: LictorError, fields: Readonly<Record<string, string>>): void {
  logger.warn(`${action} ${isDenied(error) ? 'blocked by ACLs' : 'refused by the servers'}`, { ...fields, error: error.message });
}

function nodeRequest(deps: SyncDeps, isKnown: boolean): RegisterRequest {
  const info = deps.node();
  return {
    ID: info.id,
    Node: info.name,
    Address: info.address,
    Datacenter: info.datacenter,
    TaggedAddresses: { ...info.taggedAddresses },
    ...(info.locality !== undefined && { Locality: { ...info.locality } }),
    NodeMeta: { ...info.meta },
    Checks: [],
    SkipNodeUpdate: isKnown,
    Namespace: '',
    Partition: '',
    PeerName: '',
  };
}

function tokenOf(deps: SyncDeps, record: Row): Secret {
  return record.token.isEmpty ? deps.defaultToken(record.source) : record.token;
}

function cancelDeferred(record: CheckRecord): void {
  record.deferred?.cancel();
  record.deferred = undefined;
}

/** Ignores the error for a row that no longer exists. */
function ignoreUnknown(error: unknown): void {
  if (!/Unknown (service|check)/.test(LictorError.from(error).message)) throw error;
}

async function inParallel<T>(items: readonly T[], work: (item: T) => Promise<void>): Promise<void> {
  let next = 0;
  let failure: unknown;
  const run = async (): Promise<void> => {
    for (let item = items[next++]; item !== undefined; item = items[next++]) {
      await work(item).catch((error: unknown) => {
        failure ??= error;
      });
    }
  };
  await Promise.all(Array.from({ length: Math.min(CONCURRENCY, items.length) }, run));
  if (failure !== undefined) throw failure;
}
