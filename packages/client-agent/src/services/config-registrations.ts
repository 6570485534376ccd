import { isDeepStrictEqual } from 'node:util';
import type { LocalChecks, LocalServices } from '@lictor/api/internal';
import type { Logger } from '@lictor/base';
import type { RuntimeConfig } from '@lictor/config/internal';
import { type CheckDefinition, LictorError, NO_TOKEN, Secret, type ServiceDefinition } from '@lictor/protocol/internal';

export interface ConfigRegistrationDeps {
  readonly services: LocalServices;
  readonly checks: LocalChecks;
  readonly logger: Logger;
}

/**
 * The registrations of configuration files. A reload applies only the differences: unchanged checks keep their status and runners.
 * Registrations through the API stay, even with -dev, where Consul drops them (docs/reference/config.md).
 */
export class ConfigRegistrations {
  readonly #deps: ConfigRegistrationDeps;
  #services = new Map<string, ServiceDefinition>();
  #checks = new Map<string, CheckDefinition>();

  constructor(deps: ConfigRegistrationDeps) {
    this.#deps = deps;
  }

  /** Registers the definitions of a configuration. @throws LictorError naming a refused definition; earlier ones are registered */
  async apply(config: Pick<RuntimeConfig, 'services' | 'checks'>): Promise<void> {
    const { services, checks } = this.#deps;
    const nextServices = new Map(config.services.map((service) => [service.ID || service.Name, service]));
    await this.#reconcile('service', this.#services, nextServices, (service) =>
      services.register(service, { token: NO_TOKEN, source: 'config', replaceExistingChecks: true }),
    );
    this.#services = nextServices;
    const nextChecks = new Map(config.checks.map((check) => [check.CheckID || check.ID || check.Name, check]));
    await this.#reconcile('check', this.#checks, nextChecks, (check) =>
      checks.register(check, { token: new Secret(check.Token), source: 'config' }),
    );
    this.#checks = nextChecks;
  }

  async #reconcile<Definition extends { readonly Name: string }>(
    kind: 'service' | 'check',
    applied: ReadonlyMap<string, Definition>,
    desired: ReadonlyMap<string, Definition>,
    register: (definition: Definition) => Promise<void>,
  ): Promise<void> {
    const registry = this.#deps[`${kind}s`];
    // A missing service or check may have been deregistered through the API.
    const ignore = (error: unknown): void => this.#deps.logger.debug('a removed definition was deregistered before', { error });
    for (const id of applied.keys()) if (!desired.has(id)) await registry.deregister(id).catch(ignore);
    for (const [id, definition] of desired) {
      if (registry.get(id) !== undefined && isDeepStrictEqual(applied.get(id), definition)) continue;
      await register(definition).catch((thrown: unknown) => {
        const cause = LictorError.from(thrown);
        throw new LictorError(cause.code, `Failed to register ${kind} ${JSON.stringify(definition.Name)}: ${cause.message}`, { cause });
      });
    }
  }
}
