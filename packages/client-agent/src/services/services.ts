import type { EffectiveService, LocalServices, RegisterOptions } from '@lictor/api/internal';
import type { Logger } from '@lictor/base';
import type { RuntimeConfig } from '@lictor/config/internal';
import { NODE_MAINTENANCE_ID, serviceMaintenanceId, sidecarId } from '@lictor/mesh/internal';
import { LictorError, NO_TOKEN, type NodeService, Secret, type ServiceDefinition } from '@lictor/protocol/internal';
import type { CheckManager } from '../checks/index.ts';
import type { LocalStore } from '../local/persistence.ts';
import { createMaintenanceRow } from '../local/rows.ts';
import type { LocalState } from '../local/state.ts';
import type { EffectiveServices } from './effective.ts';
import { planRegistrations, type Registration } from './registration.ts';
import type { SidecarPorts } from './sidecar-ports.ts';

const DNS_LABEL = /^[a-zA-Z0-9-]+$/;

export interface ServiceRegistryDeps {
  readonly state: LocalState;
  readonly store: LocalStore;
  readonly checks: CheckManager;
  readonly effective: EffectiveServices;
  readonly sidecarPorts: SidecarPorts;
  readonly logger: Logger;
  readonly config: () => RuntimeConfig;
}

/** The services of this agent. A registration is applied completely or not at all. */
export class ServiceRegistry implements LocalServices {
  readonly #deps: ServiceRegistryDeps;

  constructor(deps: ServiceRegistryDeps) {
    this.#deps = deps;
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
    const config = this.#deps.config();
    const ports = this.#deps.sidecarPorts.plan(this.list(), config.sidecarPorts);
    const registrations = planRegistrations(definition, options, config, ports.allocate);
    // The steps from here on cannot fail.
    ports.commit();
    for (const registration of registrations) this.#putWithChecks(registration);
    await this.#deps.store.settled();
  }

  async deregister(id: string): Promise<void> {
    if (!this.#deps.state.liveServices.has(id)) throw unknownService(id);
    this.drop(id);
    // A sidecar with its own registration stays.
    if (this.get(sidecarId(id))?.LocallyRegisteredAsSidecar) this.drop(sidecarId(id));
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

  /** Restores the services of the last run. It is called once, before the configuration files are applied. */
  restore(): void {
    const { store, state, logger } = this.#deps;
    for (const { service, token } of store.loadServices()) {
      logger.debug('restored service definition from file', { service: service.ID });
      state.putService(service, token === '' ? NO_TOKEN : new Secret(token), 'api');
    }
  }

  /** Adds or replaces a valid service, without its checks. */
  put(service: NodeService, { token, source }: RegisterOptions): void {
    const { state, store } = this.#deps;
    if (!service.LocallyRegisteredAsSidecar) this.#warnAboutNames(service);
    state.putService(service, token, source);
    if (source === 'api') store.saveService({ service, token: token.reveal() });
    else store.removeService(service.ID);
  }

  /** Removes a service with its checks. */
  drop(id: string): void {
    const { state, store, checks, sidecarPorts } = this.#deps;
    for (const { check } of state.checksOf(id)) checks.drop(check.CheckID);
    state.removeService(id);
    store.removeService(id);
    sidecarPorts.release(id);
  }

  #putWithChecks({ service, checks, options }: Registration): void {
    // A definition from a file replaces only the checks of files, so that it does not end maintenance mode or drop checks of the API.
    const replaceable = this.#deps.state.checksOf(service.ID).filter(({ source }) => options.source === 'api' || source === 'config');
    const existing = new Set(replaceable.map(({ check }) => check.CheckID));
    this.put(service, options);
    for (const check of checks) {
      existing.delete(check.CheckID);
      this.#deps.checks.put(check, service, options, 'service');
    }
    if (options.replaceExistingChecks === true) for (const checkId of existing) this.#deps.checks.drop(checkId);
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

function unknownService(id: string): LictorError {
  return new LictorError(
    'not-found',
    `Unknown service ID ${JSON.stringify(id)}. Ensure that the service ID is passed, not the service name.`,
  );
}
