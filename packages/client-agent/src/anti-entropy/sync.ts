import type { Logger, Metrics } from '@lictor/base';
import {
  type CallOptions,
  LictorError,
  type RegisterCheck,
  type RegisterRequest,
  type Secret,
  type ServerRpc,
} from '@lictor/protocol/internal';
import type { CheckRecord, LocalState, ServiceRecord } from '../local/index.ts';
import { compareWithCatalog, type NodeInfo } from './compare.ts';
import { toRegisterCheck, toRegisterService } from './content.ts';

/** Concurrent writes. The servers' log commits those that arrive together as one batch. */
const CONCURRENCY = 16;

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
  /** Called when ACLs deny a write. `markAgain` makes the next sync repeat it. */
  readonly onDenied?: (markAgain: () => void) => void;
}

/** Reads this node's rows in the catalog, marks the differences and writes them. @throws the first LictorError */
export async function syncFull(deps: SyncDeps, signal: AbortSignal): Promise<void> {
  const { server, state } = deps;
  const info = deps.node();
  const options: CallOptions = { token: deps.agentToken(), signal };
  const [found, checks] = await Promise.all([
    server.call('Catalog.NodeServices', { node: info.name }, options),
    server.call('Health.NodeChecks', { node: info.name }, options),
  ]);
  compareWithCatalog(state, info, { node: found.value?.Node ?? null, services: found.value?.Services ?? {}, checks: checks.value });
  await syncChanges(deps, signal);
}

/** Writes the marked rows. It continues after a failure, so that one refused row does not hold up the others. */
export async function syncChanges(deps: SyncDeps, signal: AbortSignal): Promise<void> {
  const { state } = deps;
  if (!state.isNodeInSync) await registerNode(deps, signal);
  const services = [...state.services].filter(([, record]) => !record.isInSync);
  await inParallel(services, ([id, record]) =>
    record.isDeleted ? removeService(deps, id, record, signal) : sendService(deps, record, signal),
  );
  // A service that was registered during this round is sent in the next one, together with its checks.
  const checks = [...state.checks].filter(([, record]) => !record.isInSync && (record.isDeleted || !isServicePending(state, record)));
  await inParallel(checks, ([id, record]) => (record.isDeleted ? removeCheck(deps, id, record, signal) : sendCheck(deps, record, signal)));
}

function isServicePending(state: LocalState, { check }: CheckRecord): boolean {
  return check.ServiceID !== '' && state.services.get(check.ServiceID)?.isInSync === false;
}

async function registerNode(deps: SyncDeps, signal: AbortSignal): Promise<void> {
  const { server, state, logger } = deps;
  try {
    state.isNodeInSync = true;
    await server.call('Catalog.Register', nodeRequest(deps, false), { token: deps.agentToken(), signal });
    logger.info('Synced node info');
  } catch (error) {
    if (!isDenied(error)) {
      state.isNodeInSync = false;
      throw error;
    }
    logger.warn('Node info update blocked by ACLs', { error: LictorError.from(error).message });
    deps.onDenied?.(() => (state.isNodeInSync = false));
  }
}

async function sendService(deps: SyncDeps, record: ServiceRecord, signal: AbortSignal): Promise<void> {
  const { server, state, logger } = deps;
  const { service } = record;
  // Checks with the same token are written together with their service.
  const checks = state
    .checksOf(service.ID)
    .filter((check) => !check.isInSync && tokenOf(deps, check).reveal() === tokenOf(deps, record).reveal());
  const sent: readonly { isInSync: boolean }[] = [record, ...checks];
  const request = {
    ...nodeRequest(deps, true),
    Service: toRegisterService(service),
    Checks: checks.map(({ check }) => toRegisterCheck(check)),
  };
  for (const check of checks) cancelDeferred(check);
  await send(deps, sent, `Synced service`, `Service registration blocked by ACLs`, { service: service.ID }, () =>
    server.call('Catalog.Register', request, { token: tokenOf(deps, record), signal }),
  );
  logger.trace('synced checks with their service', { service: service.ID, checks: checks.length });
}

async function sendCheck(deps: SyncDeps, record: CheckRecord, signal: AbortSignal): Promise<void> {
  cancelDeferred(record);
  const check: RegisterCheck = toRegisterCheck(record.check);
  const request = { ...nodeRequest(deps, true), Checks: [check] };
  await send(deps, [record], 'Synced check', 'Check registration blocked by ACLs', { check: record.check.CheckID }, () =>
    deps.server.call('Catalog.Register', request, { token: tokenOf(deps, record), signal }),
  );
}

async function removeService(deps: SyncDeps, id: string, record: ServiceRecord, signal: AbortSignal): Promise<void> {
  const { state, server } = deps;
  const request = { ...NO_IDS, Node: deps.node().name, ServiceID: id };
  const isDone = await send(deps, [record], 'Deregistered service', 'Service deregistration blocked by ACLs', { service: id }, () =>
    server.call('Catalog.Deregister', request, { token: deps.agentToken(), signal }).catch(ignoreUnknown),
  );
  if (!isDone || state.services.get(id) !== record) return;
  state.services.delete(id);
  // The catalog has removed the service's checks too.
  for (const [checkId, check] of state.checks) if (check.isDeleted && check.check.ServiceID === id) state.checks.delete(checkId);
}

async function removeCheck(deps: SyncDeps, id: string, record: CheckRecord, signal: AbortSignal): Promise<void> {
  const { state, server } = deps;
  const request = { ...NO_IDS, Node: deps.node().name, CheckID: id };
  const isDone = await send(deps, [record], 'Deregistered check', 'Check deregistration blocked by ACLs', { check: id }, () =>
    server.call('Catalog.Deregister', request, { token: deps.agentToken(), signal }).catch(ignoreUnknown),
  );
  if (isDone && state.checks.get(id) === record) state.checks.delete(id);
}

const NO_IDS = { ServiceID: '', CheckID: '', Datacenter: '', Namespace: '', Partition: '' } as const;

/**
 * Runs one write. The rows are marked as in sync when they are sent, so that a change during the write marks them again; a failure resets
 * the mark. A denial keeps it, so that the changes of other rows do not repeat the write.
 * @returns false when ACLs deny the write
 */
async function send(
  deps: SyncDeps,
  rows: readonly { isInSync: boolean }[],
  done: string,
  blocked: string,
  fields: Readonly<Record<string, string>>,
  write: () => Promise<unknown>,
): Promise<boolean> {
  for (const row of rows) row.isInSync = true;
  try {
    await write();
    deps.logger.info(done, fields);
    return true;
  } catch (error) {
    if (isDenied(error)) {
      deps.logger.warn(blocked, { ...fields, error: LictorError.from(error).message });
      for (const row of rows) deps.onDenied?.(() => (row.isInSync = false));
      deps.metrics.incrCounter('acl.blocked.registration', 1);
      return false;
    }
    for (const row of rows) row.isInSync = false;
    throw error;
  }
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

function tokenOf(deps: SyncDeps, record: ServiceRecord | CheckRecord): Secret {
  return record.token.isEmpty ? deps.defaultToken(record.source) : record.token;
}

function cancelDeferred(record: CheckRecord): void {
  record.deferred?.cancel();
  record.deferred = undefined;
}

export function isDenied(error: unknown): boolean {
  return error instanceof LictorError && error.code === 'permission-denied';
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
