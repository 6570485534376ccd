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
    await this.#applyServices(new Map(config.services.map((service) => [serviceIdOf(service), service])));
    await this.#applyChecks(new Map(config.checks.map((check) => [checkIdOf(check), check])));
  }

  async #applyServices(next: Map<string, ServiceDefinition>): Promise<void> {
    const { services } = this.#deps;
    for (const id of this.#services.keys()) {
      if (!next.has(id)) await this.#forget(() => services.deregister(id));
    }
    for (const [id, definition] of next) {
      const known = this.#services.get(id);
      if (known !== undefined && services.get(id) !== undefined && isDeepStrictEqual(known, definition)) continue;
      await this.#register(`service ${JSON.stringify(definition.Name)}`, () =>
        services.register(definition, { token: NO_TOKEN, source: 'config', replaceExistingChecks: true }),
      );
    }
    this.#services = next;
  }

  async #applyChecks(next: Map<string, CheckDefinition>): Promise<void> {
    const { checks } = this.#deps;
    for (const id of this.#checks.keys()) {
      if (!next.has(id)) await this.#forget(() => checks.deregister(id));
    }
    for (const [id, definition] of next) {
      const known = this.#checks.get(id);
      if (known !== undefined && checks.get(id) !== undefined && isDeepStrictEqual(known, definition)) continue;
      await this.#register(`check ${JSON.stringify(definition.Name)}`, () =>
        checks.register(definition, { token: new Secret(definition.Token), source: 'config' }),
      );
    }
    this.#checks = next;
  }

  async #register(what: string, action: () => Promise<void>): Promise<void> {
    try {
      await action();
    } catch (thrown) {
      const error = LictorError.from(thrown);
      throw new LictorError(error.code, `Failed to register ${what}: ${error.message}`, { cause: error });
    }
  }

  /** Ignores a missing service or check, which may have been deregistered through the API. */
  async #forget(action: () => Promise<void>): Promise<void> {
    await action().catch((error: unknown) => this.#deps.logger.debug('a removed definition was deregistered before', { error }));
  }
}

export function serviceIdOf(definition: ServiceDefinition): string {
  return definition.ID === '' ? definition.Name : definition.ID;
}

function checkIdOf(definition: CheckDefinition): string {
  if (definition.CheckID !== '') return definition.CheckID;
  return definition.ID === '' ? definition.Name : definition.ID;
}
