import { isDeepStrictEqual } from 'node:util';
import type { CheckUpdateStatus, RegisterOptions } from '@lictor/api/internal';
import type { Clock, HostPort, Random, Timer } from '@lictor/base';
import {
  type CheckDefinition,
  type HealthCheck,
  isSameName,
  type LictorError,
  type NodeService,
  type Secret,
} from '@lictor/protocol/internal';

/** The servers' last refusal of a call, and how many times in a row they have refused it. */
export interface Refusal {
  readonly error: LictorError;
  count: number;
}

/**
 * A service of this agent and its sync state.
 *
 * 1. Only anti-entropy sees `isDeleted` rows. It drops them when the catalog has removed them.
 * 2. `isInSync` is false from a row's change until it is sent. A row with a `refusal` is sent again by the next full sync.
 * 3. Tokens are stored beside the rows, because rows are shown and sent.
 */
export interface ServiceRecord {
  service: NodeService;
  /** The service without the values adopted from the catalog; absent for a row that only the catalog has. */
  readonly registered?: NodeService;
  readonly token: Secret;
  readonly source: RegisterOptions['source'];
  isInSync: boolean;
  isDeleted: boolean;
  refusal?: Refusal | undefined;
}

export interface CheckRecord {
  check: HealthCheck;
  /** The check's definition; absent for maintenance checks, which have no runner. */
  readonly definition?: CheckDefinition;
  readonly token: Secret;
  readonly source: RegisterOptions['source'];
  isInSync: boolean;
  isDeleted: boolean;
  refusal?: Refusal | undefined;
  /** The monotonic time since which its results have been critical, ms. The initial status is no result, so it deregisters no service. */
  criticalSinceMs?: number | undefined;
  /** The timer of a deferred sync, for a change of the output alone. */
  deferred?: Timer | undefined;
  /** The sidecar's listener for this check, with `Expose.Checks`. */
  exposure?: (HostPort & { readonly proxyId: string }) | undefined;
}

export interface LocalStateOptions {
  readonly clock: Clock;
  readonly random: Random;
  checkUpdateIntervalMs(): number;
  discardCheckOutput(): boolean;
}

export class LocalState {
  readonly services = new Map<string, ServiceRecord>();
  readonly checks = new Map<string, CheckRecord>();
  /** True when the catalog has the node's current row. */
  isNodeInSync = false;
  /** True when the catalog's node of this name is known to have this agent's ID. */
  ownsNode = false;
  nodeRefusal: Refusal | undefined;
  /** Set while the servers refuse to show this node's rows. */
  readRefusal: Refusal | undefined;
  readonly #options: LocalStateOptions;
  readonly #liveServices = new Map<string, NodeService>();
  readonly #liveChecks = new Map<string, HealthCheck>();
  readonly #dirtyListeners = new Set<() => void>();
  readonly #serviceListeners = new Map<string, Set<() => void>>();
  readonly #healthListeners = new Set<(serviceId: string) => void>();

  constructor(options: LocalStateOptions) {
    this.#options = options;
  }

  get liveServices(): ReadonlyMap<string, NodeService> {
    return this.#liveServices;
  }

  get liveChecks(): ReadonlyMap<string, HealthCheck> {
    return this.#liveChecks;
  }

  /** The registered spelling of a service's name, for a name in any case. */
  registeredName(name: string): string | undefined {
    let found: string | undefined;
    for (const { Service: own } of this.#liveServices.values()) {
      if (own === name) return own;
      if (found === undefined && isSameName(own, name)) found = own;
    }
    return found;
  }

  checksOf(serviceId: string): CheckRecord[] {
    return [...this.checks.values()].filter((record) => !record.isDeleted && record.check.ServiceID === serviceId);
  }

  putService(service: NodeService, token: Secret, source: RegisterOptions['source']): void {
    this.services.set(service.ID, { service, registered: service, token, source, isInSync: false, isDeleted: false });
    this.#liveServices.set(service.ID, service);
    for (const record of this.checksOf(service.ID)) {
      // After a registration through the API, the agent shows the earlier tags in the checks that it kept, as Consul does.
      if (source === 'api' && record.check.ServiceName === service.Service) continue;
      record.check = { ...record.check, ServiceName: service.Service, ServiceTags: service.Tags };
      record.isInSync = false;
      this.#liveChecks.set(record.check.CheckID, record.check);
    }
    this.#serviceChanged(service.ID);
    this.#healthChanged(service.ID);
    this.markDirty();
  }

  /** Adopts values from the catalog (tags, virtual addresses), which therefore need no sync. */
  adoptService(record: ServiceRecord, service: NodeService): void {
    record.service = service;
    this.#liveServices.set(service.ID, service);
    this.#serviceChanged(service.ID);
  }

  removeService(id: string): void {
    const record = this.services.get(id);
    if (record === undefined || record.isDeleted) return;
    record.isDeleted = true;
    record.isInSync = false;
    this.#liveServices.delete(id);
    this.#serviceChanged(id);
    this.#healthChanged(id);
    this.markDirty();
  }

  putCheck(record: Pick<CheckRecord, 'check' | 'definition' | 'token' | 'source'>): void {
    const id = record.check.CheckID;
    const previous = this.checks.get(id);
    previous?.deferred?.cancel();
    this.checks.set(id, { ...record, isInSync: false, isDeleted: false });
    this.#liveChecks.set(id, record.check);
    this.exposeCheck(id, previous?.exposure);
    this.#healthChanged(record.check.ServiceID);
    this.markDirty();
  }

  /** Sets or removes a check's listener, which is also a change of the sidecars concerned. */
  exposeCheck(id: string, exposure: CheckRecord['exposure']): void {
    const record = this.checks.get(id);
    if (record === undefined || record.isDeleted || isDeepStrictEqual(record.exposure, exposure)) return;
    const before = record.exposure;
    record.exposure = exposure;
    record.check = { ...record.check, ExposedPort: exposure?.port ?? 0 };
    record.isInSync = false;
    this.#liveChecks.set(id, record.check);
    for (const changed of [before, exposure]) if (changed !== undefined) this.#serviceChanged(changed.proxyId);
    this.markDirty();
  }

  removeCheck(id: string): void {
    const record = this.checks.get(id);
    if (record === undefined || record.isDeleted) return;
    this.exposeCheck(id, undefined);
    record.deferred?.cancel();
    record.criticalSinceMs = undefined;
    record.isDeleted = true;
    record.isInSync = false;
    this.#liveChecks.delete(id);
    this.#healthChanged(record.check.ServiceID);
    this.markDirty();
  }

  /** Updates a check. A change of status is synced at once; a change of the output alone may be deferred. */
  updateCheck(id: string, status: CheckUpdateStatus, reported: string): void {
    const record = this.checks.get(id);
    if (record === undefined || record.isDeleted) return;
    const output = this.#options.discardCheckOutput() ? '' : reported;
    if (status !== 'critical') record.criticalSinceMs = undefined;
    else record.criticalSinceMs ??= this.#options.clock.monotonic();
    const { Status: oldStatus, Output: oldOutput, ServiceID: serviceId } = record.check;
    if (oldStatus === status && oldOutput === output) return;
    record.check = { ...record.check, Status: status, Output: output };
    this.#liveChecks.set(id, record.check);
    if (oldStatus === status && this.#options.checkUpdateIntervalMs() > 0) {
      this.#defer(record);
      return;
    }
    record.isInSync = false;
    this.#healthChanged(serviceId);
    this.markDirty();
  }

  /** Starts a sync. */
  markDirty(): void {
    for (const listener of this.#dirtyListeners) listener();
  }

  onDirty(listener: () => void): () => void {
    this.#dirtyListeners.add(listener);
    return () => void this.#dirtyListeners.delete(listener);
  }

  /** Calls `listener` when the service is registered, changed or removed; returns the unsubscriber. */
  onService(id: string, listener: () => void): () => void {
    const listeners = this.#serviceListeners.get(id) ?? new Set();
    this.#serviceListeners.set(id, listeners.add(listener));
    return () => {
      listeners.delete(listener);
      if (listeners.size === 0) this.#serviceListeners.delete(id);
    };
  }

  /**
   * Calls `listener` with a service's ID (empty for the node) when the service or the status of its checks changes; returns the
   * unsubscriber.
   */
  onHealth(listener: (serviceId: string) => void): () => void {
    this.#healthListeners.add(listener);
    return () => void this.#healthListeners.delete(listener);
  }

  #defer(record: CheckRecord): void {
    if (record.deferred !== undefined) return;
    const intervalMs = this.#options.checkUpdateIntervalMs();
    record.deferred = this.#options.clock.setTimer(intervalMs / 2 + this.#options.random.float() * intervalMs, () => {
      record.deferred = undefined;
      if (record.isDeleted) return;
      record.isInSync = false;
      this.markDirty();
    });
  }

  #serviceChanged(id: string): void {
    for (const listener of this.#serviceListeners.get(id) ?? []) listener();
  }

  #healthChanged(serviceId: string): void {
    for (const listener of this.#healthListeners) listener(serviceId);
  }
}
