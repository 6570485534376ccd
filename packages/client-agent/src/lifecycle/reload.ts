import type { AgentLifecycle } from '@lictor/api/internal';
import type { Logger } from '@lictor/base';
import { type AgentTls, findIgnoredKeys, mergeReloaded, remedyForStoredOption, type RuntimeConfig } from '@lictor/config/internal';
import { InputError, LictorError } from '@lictor/protocol/internal';

export interface LifecycleDeps {
  readonly logger: Logger;
  running(): RuntimeConfig;
  /** Loads the configuration from flags and files again. @throws InputError */
  load(): RuntimeConfig;
  /** Reads the configured TLS files. @throws LictorError */
  loadTls(config: RuntimeConfig): AgentTls;
  /** Applies a configuration. @throws LictorError for a refused definition, before anything has changed */
  apply(config: RuntimeConfig, tls: AgentTls): Promise<void>;
  /** Called when a reload begins; `ended` settles with it. */
  onReloading?(ended: Promise<void>): void;
  /** Leaves the cluster and ends the process. */
  leave(): Promise<void>;
}

export class Lifecycle implements AgentLifecycle {
  readonly #deps: LifecycleDeps;
  #reloading: Promise<void> = Promise.resolve();
  #ignoredKeys: readonly string[] = [];

  constructor(deps: LifecycleDeps) {
    this.#deps = deps;
  }

  /** Runs reloads one after the other, so that the last requested one is in force. */
  reload(): Promise<void> {
    this.#reloading = this.#reloading
      .catch(() => undefined)
      .then(() => {
        const ended = this.#reload();
        this.#deps.onReloading?.(ended);
        return ended;
      });
    return this.#reloading;
  }

  ignoredKeys(): readonly string[] {
    return this.#ignoredKeys;
  }

  leave(): Promise<void> {
    return this.#deps.leave();
  }

  async #reload(): Promise<void> {
    const { logger } = this.#deps;
    logger.info('Reloading configuration...');
    const loaded = this.#load();
    const next = mergeReloaded(this.#deps.running(), loaded);
    const tls = this.#loadTls(next);
    for (const warning of next.warnings) logger.warn(warning);
    const ignored = findIgnoredKeys(next, loaded);
    warnOfIgnored(ignored, logger);
    await this.#deps.apply(next, tls);
    this.#ignoredKeys = ignored;
  }

  /** Reads the TLS files. When they are invalid, such as a pair of which only one file has been renewed, the reload changes nothing. */
  #loadTls(next: RuntimeConfig): AgentTls {
    try {
      return this.#deps.loadTls(next);
    } catch (thrown) {
      const error = LictorError.from(thrown);
      throw notReloaded(error.message, error);
    }
  }

  #load(): RuntimeConfig {
    try {
      return this.#deps.load();
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      throw notReloaded(error.detail, error);
    }
  }
}

function warnOfIgnored(keys: readonly string[], logger: Logger): void {
  const afterRestart: string[] = [];
  for (const option of keys) {
    const remedy = remedyForStoredOption(option);
    if (remedy === undefined) afterRestart.push(option);
    else logger.warn('a changed option does not replace the value that the cluster has', { option, remedy });
  }
  if (afterRestart.length > 0) logger.warn('some changes take effect after a restart only', { options: afterRestart.join(', ') });
}

function notReloaded(why: string, cause: Error): LictorError {
  const message = `Failed to reload config: ${why}; the agent goes on with the configuration and the certificates that it has`;
  return new LictorError('rejected', message, { cause });
}
