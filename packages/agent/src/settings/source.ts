import type { RuntimeConfig } from '@lictor/config/internal';

/** The settings that an agent needs to enter a cluster, and that its own files and flags do not have. */
export interface FetchedSettings {
  /** The options in the form of a JSON configuration file, such as `{ encrypt: KEY }`. docs/reference/config.md lists the allowed keys. */
  readonly options: Readonly<Record<string, unknown>>;
  /** The PEM certificates of the CA that signed the servers' certificates. Default: none. */
  readonly caPems?: readonly string[];
}

/** Supplies an agent with settings at its first start, before the agent reads its TLS files and tokens and starts gossip. */
export interface SettingsSource<Config = RuntimeConfig> {
  /**
   * Makes one attempt to get the settings. After a rejection or an invalid answer the agent logs the error's message and calls again.
   * @param config the configuration of the agent's own files and flags
   * @param signal aborts after 30 s, and when the start is cancelled
   */
  fetchSettings(config: Config, signal: AbortSignal): Promise<FetchedSettings>;
}
