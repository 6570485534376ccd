import { type Backoff, backoffMs, type Clock, messageOf, sleep } from '@lictor/base';
import { keepProcessAlive } from '@lictor/base/system';
import type { FetchedLayer, RuntimeConfig } from '@lictor/config/internal';
import { formatDuration, InputError, LictorError } from '@lictor/protocol/internal';
import type { CommonDeps } from '../deps.ts';
import { type FetchedSettings, SettingsFile, type SettingsSource } from './source.ts';

const RETRY: Backoff = { firstMs: 1_000, maxMs: 60_000 };
const ATTEMPT_TIMEOUT_MS = 30_000;

export interface ConfigInputs {
  /** The configuration of the agent's own files and flags. */
  readonly config: RuntimeConfig;
  readonly loadConfig: (fetched?: FetchedLayer) => RuntimeConfig;
  readonly settingsSource?: SettingsSource | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface ResolvedConfig {
  /** The configuration with which the agent starts. */
  readonly config: RuntimeConfig;
  /** Reads files and flags again, and merges them with the same fetched settings. @throws InputError */
  readonly loadConfig: () => RuntimeConfig;
  /** Absent without a source. */
  readonly storedSettings?: StoredSettings;
}

/** The fetched settings that reloads and the next start use. */
export interface StoredSettings {
  get(): FetchedSettings;
  /** @returns the configuration with the new settings @throws InputError, and keeps the old ones */
  replace(settings: FetchedSettings): RuntimeConfig;
}

interface Merged {
  readonly settings: FetchedSettings;
  readonly layer: FetchedLayer;
  readonly config: RuntimeConfig;
}

/**
 * Completes the configuration with the settings of a source. The source is asked until it gives usable settings. Those are stored, so
 * later starts do not depend on the source.
 * @throws LictorError `cancelled` when the signal aborts first
 */
export async function resolveConfig(inputs: ConfigInputs, deps: CommonDeps): Promise<ResolvedConfig> {
  const { config: own, loadConfig, settingsSource: source, signal } = inputs;
  const { logger } = deps;
  if (source === undefined) return { config: own, loadConfig };
  if (own.dataDir === null) throw new LictorError('invalid-argument', 'a source of settings needs a data_dir, which -dev does not have');

  const file = new SettingsFile(own.dataDir, logger);
  const merge = (settings: FetchedSettings): Merged => {
    const layer = file.toLayer(settings);
    const config = loadConfig(layer);
    for (const warning of config.warnings) if (!own.warnings.includes(warning)) logger.warn(warning);
    return { settings, layer, config };
  };
  const fetchAndStore = async (): Promise<Merged> => {
    // Each attempt reads the files again, because the agent cannot reload while it waits.
    const fetchAndMerge = async (): Promise<Merged> => merge(await fetchWithinTimeout(source, loadConfig(), deps.clock, signal));
    const fetched = await keepProcessAlive(retry(fetchAndMerge, deps, signal));
    file.write(fetched.settings);
    logger.info('fetched and stored the settings of this agent');
    return fetched;
  };

  const stored = file.read();
  let current = stored === undefined ? await fetchAndStore() : merge(stored);
  const replace = (settings: FetchedSettings): RuntimeConfig => {
    const next = merge(settings);
    file.write(settings);
    current = next;
    return next.config;
  };
  return { config: current.config, loadConfig: () => loadConfig(current.layer), storedSettings: { get: () => current.settings, replace } };
}

async function retry<T>(attempt: () => Promise<T>, { clock, random, logger }: CommonDeps, signal: AbortSignal | undefined): Promise<T> {
  const isCancelled = (): boolean => signal?.aborted === true;
  for (let failures = 1; !isCancelled(); failures++) {
    try {
      return await attempt();
    } catch (thrown) {
      if (isCancelled()) break;
      const pauseMs = Math.round(backoffMs(RETRY, failures, random));
      const error = thrown instanceof InputError ? thrown.detail : messageOf(thrown);
      logger.warn('this agent has no settings from its source yet', { error, retry: formatDuration(pauseMs) });
      await sleep(clock, pauseMs, signal).catch(() => undefined);
    }
  }
  throw new LictorError('cancelled', 'stopped while waiting for settings');
}

/** Ends at the timeout or with `cancelled`, even if the source ignores its signal. */
async function fetchWithinTimeout(
  source: SettingsSource,
  config: RuntimeConfig,
  clock: Clock,
  cancelled: AbortSignal | undefined,
): Promise<FetchedSettings> {
  const late = new AbortController();
  const timer = clock.setTimer(ATTEMPT_TIMEOUT_MS, () => late.abort(new Error(`no answer within ${formatDuration(ATTEMPT_TIMEOUT_MS)}`)));
  const signal = cancelled === undefined ? late.signal : AbortSignal.any([late.signal, cancelled]);
  try {
    return await new Promise((resolve, reject) => {
      signal.addEventListener('abort', () => reject(signal.reason as Error), { once: true });
      source.fetchSettings(config, signal).then(resolve, reject);
    });
  } finally {
    timer.cancel();
  }
}
