import type { EffectiveService, LocalServices, RegisterOptions } from '@lictor/api/internal';
import type { Logger } from '@lictor/base';
import type { RuntimeConfig } from '@lictor/config/internal';
import {
  assignCheckIds,
  expandSidecar,
  NODE_MAINTENANCE_ID,
  type NormalisedService,
  normaliseService,
  serviceMaintenanceId,
  sidecarId,
  validateService,
} from '@lictor/mesh/internal';
import { LictorError, NO_TOKEN, type NodeService, Secret, type ServiceDefinition } from '@lictor/protocol/internal';
import { type CheckManager, checkRunnable } from '../checks/index.ts';
import type { LocalStore } from '../local/persistence.ts';
import { createMaintenanceRow, withFamilyAddresses } from '../local/rows.ts';
import type { LocalState } from '../local/state.ts';
import type { EffectiveServices } from './effective.ts';
import { SidecarPorts } from './sidecar-ports.ts';

const DNS_LABEL = /^[a-zA-Z0-9-]+$/;

export interface ServiceRegistryDeps {
  readonly state: LocalState;
  readonly store: LocalStore;
  readonly checks: CheckManager;
  readonly effective: EffectiveServices;
  readonly logger: Logger;
  readonly config: () => RuntimeConfig;
}

/** The services of this agent. A registration is applied completely or not at all. */
export class ServiceRegistry implements LocalServices {
  readonly #deps: ServiceRegistryDeps;
  readonly #sidecarPorts: SidecarPorts;

  constructor(deps: ServiceRegistryDeps) {
    this.#deps = deps;
    this.#sidecarPorts = new SidecarPorts(deps.store);
  }

  list(): ReadonlyMap<string, NodeService> {
    return this.#deps.state.liveServices;
  }

  get(id: string): NodeService | undefined {
    return this.#deps.state.liveServices.get(id);
  }

  effective(id: string, token: Secret): Promise<EffectiveService | undefined> {
    return this.#deps.effective.get(id, token);
  }

  waitForChange(id: string, hash: string, waitMs: number, token: Secret, signal?: AbortSignal): Promise<EffectiveService | undefined> {
    return this.#deps.effective.waitForChange(id, hash, waitMs, token, signal);
  }

  async register(definition: ServiceDefinition, options: RegisterOptions): Promise<void> {
    validateService(definition);
    const config = this.#deps.config();
    const main = withCheckIds(normaliseService(definition));
    const sidecar = this.#placeSidecar(definition, config);
    const sidecarToken = definition.Connect?.SidecarService?.Token ?? '';
    const ownToken = definition.Token === '' ? options.token : new Secret(definition.Token);
    const own: RegisterOptions = { ...options, token: ownToken };
    for (const check of [...main.checks, ...(sidecar?.checks ?? [])]) checkRunnable(check, options.source, config);
    // The steps from here on cannot fail.
    this.#warnAboutNames(main.service);
    this.#put(main, own);
    if (sidecar !== undefined) this.#put(sidecar, sidecarToken === '' ? own : { ...own, token: new Secret(sidecarToken) });
    else this.#removeOwnSidecar(main.service.ID);
    await this.#deps.store.settled();
  }

  async deregister(id: string): Promise<void> {
    if (!this.#deps.state.liveServices.has(id)) throw unknownService(id);
    this.#remove(id);
    this.#removeOwnSidecar(id);
    await this.#deps.store.settled();
  }

  async setMaintenance(id: string, enable: boolean, reason: string, token: Secret): Promise<void> {
    const service = this.get(id);
    if (service === undefined) throw unknownService(id);
    this.#setMaintenance(service, serviceMaintenanceId(id), enable, reason, token);
    await this.#deps.store.settled();
  }

  setNodeMaintenance(enable: boolean, reason: string, token: Secret): void {
    this.#setMaintenance(undefined, NODE_MAINTENANCE_ID, enable, reason, token);
  }

  /**
   * Restores the services of the last run. Definitions in configuration files take precedence. It is called once, before the checks are
   * restored.
   */
  restore(): void {
    const { store, state, logger } = this.#deps;
    for (const { service, token } of store.loadServices()) {
      if (state.liveServices.has(service.ID)) {
        store.removeService(service.ID);
        continue;
      }
      logger.debug('restored service definition from file', { service: service.ID });
      state.putService(service, token === '' ? NO_TOKEN : new Secret(token), 'api');
    }
    this.#sidecarPorts.retain(
      new Set([...state.liveServices.values()].filter((service) => service.LocallyRegisteredAsSidecar).map(({ ID }) => ID)),
    );
  }

  #put({ service: normalised, checks }: NormalisedService, options: RegisterOptions): void {
    const { state, store } = this.#deps;
    const service = withFamilyAddresses(normalised);
    // A reload replaces only the checks of configuration files, so that it does not end maintenance mode or drop checks of the API.
    const replaceable = state.checksOf(service.ID).filter(({ source }) => options.source === 'api' || source === 'config');
    const existing = new Set(replaceable.map(({ check }) => check.CheckID));
    state.putService(service, options.token, options.source);
    if (options.source === 'api') store.saveService({ service, token: options.token.reveal() });
    else store.removeService(service.ID);
    for (const check of checks) {
      existing.delete(check.CheckID);
      this.#deps.checks.put(check, service, options, 'service');
    }
    if (options.replaceExistingChecks === true) for (const checkId of existing) this.#deps.checks.drop(checkId);
  }

  #placeSidecar(definition: ServiceDefinition, config: RuntimeConfig): NormalisedService | undefined {
    const draft = expandSidecar(definition, 'auto');
    if (draft === undefined) return undefined;
    const { service } = draft;
    if (service.Port !== 0 || service.SocketPath !== '') return withCheckIds(draft);
    const port = this.#sidecarPorts.allocate(service.ID, this.list().values(), config.sidecarPorts);
    const placed = expandSidecar(definition, port);
    return placed === undefined ? undefined : withCheckIds(placed);
  }

  #remove(id: string): void {
    const { state, store, checks } = this.#deps;
    for (const { check } of state.checksOf(id)) checks.drop(check.CheckID);
    state.removeService(id);
    store.removeService(id);
    this.#sidecarPorts.release(id);
  }

  /** Removes the sidecar that was registered with its parent. A sidecar with its own registration stays. */
  #removeOwnSidecar(parentId: string): void {
    const id = sidecarId(parentId);
    if (this.get(id)?.LocallyRegisteredAsSidecar) this.#remove(id);
  }

  #setMaintenance(service: NodeService | undefined, checkId: string, enable: boolean, reason: string, token: Secret): void {
    const { checks, logger, config } = this.#deps;
    const isOn = checks.get(checkId) !== undefined;
    if (isOn === enable) return;
    if (enable) checks.putPassive(createMaintenanceRow(config().nodeName, service, reason), { token, source: 'api' });
    else checks.drop(checkId);
    const subject = service === undefined ? 'Node' : 'Service';
    logger.info(`${subject} ${enable ? 'entered' : 'left'} maintenance mode`, service === undefined ? {} : { service: service.ID });
  }

  #warnAboutNames(service: NodeService): void {
    const { logger } = this.#deps;
    const why = (label: string): string | undefined => {
      if (!DNS_LABEL.test(label)) return 'due to invalid characters. Valid characters include all alpha-numerics and dashes.';
      return label.length > 63 ? 'due to it being too long. Valid lengths are between 1 and 63 bytes.' : undefined;
    };
    const reason = why(service.Service);
    if (reason !== undefined) logger.warn(`Service name will not be discoverable via DNS ${reason}`, { service: service.Service });
    for (const tag of service.Tags) {
      const tagReason = why(tag);
      if (tagReason !== undefined) logger.debug(`Service tag will not be discoverable via DNS ${tagReason}`, { tag });
    }
  }
}

function withCheckIds({ service, checks }: NormalisedService): NormalisedService {
  return { service, checks: assignCheckIds(service, checks) };
}

function unknownService(id: string): LictorError {
  return new LictorError(
    'not-found',
    `Unknown service ID ${JSON.stringify(id)}. Ensure that the service ID is passed, not the service name.`,
  );
}
