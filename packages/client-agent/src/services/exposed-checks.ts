import type { Logger } from '@lictor/base';
import type { RuntimeConfig } from '@lictor/config/internal';
import { mergeServiceConfig } from '@lictor/mesh/internal';
import { isSameName, type NodeService } from '@lictor/protocol/internal';
import type { AgentTokenStore } from '../acl/index.ts';
import { type Cache, type WatchedRead, watchReads } from '../cache/index.ts';
import { checkedPathOf } from '../checks/index.ts';
import type { LocalStore } from '../local/persistence.ts';
import type { CheckRecord, LocalState, ServiceRecord } from '../local/state.ts';
import { centralConfigRequest } from './effective.ts';

export interface ExposedChecksDeps {
  readonly state: LocalState;
  readonly store: Pick<LocalStore, 'loadExposedPorts' | 'saveExposedPorts'>;
  readonly cache: Pick<Cache, 'listen'>;
  readonly tokens: Pick<AgentTokenStore, 'forRegistration'>;
  readonly logger: Logger;
  readonly config: () => RuntimeConfig;
}

/**
 * Gives a port to each check of a service whose sidecar has `Expose.Checks`. A check keeps its port through restarts of the agent, because the
 * firewall of a transparent proxy lets only that one pass.
 */
export class ExposedChecks {
  readonly #deps: ExposedChecksDeps;
  readonly #stopped = new AbortController();
  readonly #withoutPort = new WeakSet<CheckRecord>();
  #ports = new Map<string, number>();

  constructor(deps: ExposedChecksDeps) {
    this.#deps = deps;
  }

  /** Starts assigning ports. All checks must have been restored before, or their stored ports would be released. */
  start(): void {
    const { state, store, cache } = this.#deps;
    const { signal } = this.#stopped;
    this.#ports = new Map(store.loadExposedPorts());
    signal.addEventListener('abort', state.onHealth(watchReads(cache, signal, (read) => this.#assign(read))));
  }

  stop(): void {
    this.#stopped.abort();
  }

  #assign(read: WatchedRead): void {
    const { state, store, config } = this.#deps;
    const sidecars = [...state.services.values()].filter(({ service, isDeleted }) => !isDeleted && service.Kind === 'connect-proxy');
    const byService = Map.groupBy(sidecars, ({ service }) => service.Proxy.DestinationServiceID);
    const wanted = new Map<string, NodeService>();
    for (const [id, record] of state.checks) {
      const sidecar = this.#exposingSidecar(record, byService.get(record.check.ServiceID) ?? [], read);
      if (sidecar === undefined) state.exposeCheck(id, undefined);
      else wanted.set(id, sidecar);
    }
    const before = this.#ports;
    const { min, max } = config().exposePorts;
    this.#ports = new Map([...before].filter(([id, port]) => wanted.has(id) && port >= min && port <= max));
    for (const [id, sidecar] of wanted) {
      const port = this.#ports.get(id) ?? this.#allocate(id);
      state.exposeCheck(id, port === undefined ? undefined : { proxyId: sidecar.ID, host: listenerHostOf(sidecar), port });
    }
    if (before.size !== this.#ports.size || [...before].some(([id, port]) => this.#ports.get(id) !== port))
      store.saveExposedPorts(this.#ports);
  }

  #exposingSidecar(
    { check, definition, isDeleted }: CheckRecord,
    candidates: readonly ServiceRecord[],
    read: WatchedRead,
  ): NodeService | undefined {
    const { tokens, config } = this.#deps;
    // ACLs authorise a sidecar by the name of its destination, so the name must match too. Otherwise a sidecar could name another service's
    // ID and receive its checks.
    const own = candidates.find(({ service }) => isSameName(service.Proxy.DestinationServiceName, check.ServiceName));
    if (own === undefined || isDeleted || definition === undefined || checkedPathOf(definition) === undefined) return undefined;
    const { service } = own;
    if (!config().enableCentralServiceConfig) return service.Proxy.Expose.Checks ? service : undefined;
    const token = own.token.isEmpty ? tokens.forRegistration(own.source) : own.token;
    const central = read('ConfigEntry.ResolveServiceConfig', centralConfigRequest(service), { token }).value;
    // Without an answer from the servers, a check that is exposed keeps its port.
    if (central === undefined) return service.Proxy.Expose.Checks || this.#ports.has(check.CheckID) ? service : undefined;
    return service.Proxy.Expose.Checks || central.expose.Checks ? mergeServiceConfig(service, central) : undefined;
  }

  #allocate(id: string): number | undefined {
    const { state, config, logger } = this.#deps;
    const { min, max } = config().exposePorts;
    const taken = new Set(this.#ports.values());
    for (let port = Math.max(1, min); port <= max; port++) {
      if (taken.has(port)) continue;
      this.#ports.set(id, port);
      return port;
    }
    const record = state.checks.get(id)!;
    if (!this.#withoutPort.has(record))
      logger.warn('a check is not exposed, because no port up to ports.expose_max_port is free', { check: id });
    this.#withoutPort.add(record);
    return undefined;
  }
}

function listenerHostOf({ Address, Proxy }: NodeService): string {
  const bound = Proxy.Config?.bind_address;
  return Address || (typeof bound === 'string' && !['', '0.0.0.0', '::'].includes(bound) ? bound : '127.0.0.1');
}
