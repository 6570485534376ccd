import type { Clock, Logger, Metrics, Random } from '@lictor/base';
import type { DataplaneSettings } from './settings.ts';

export interface DataplaneDeps {
  readonly settings: DataplaneSettings;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/** The proxies that a dataplane runs: built-in ones, or Envoys. */
export interface Proxies {
  /** Resolves with Envoy's exit status when one ends by itself, and rejects when a proxy cannot start. It may stay pending. */
  readonly ended: Promise<number>;
  /** Whether there is a proxy, and all of them listen. */
  isReady(): Promise<boolean>;
  /** Drains the proxies for at most the grace period, and ends them. */
  shutDown(): Promise<void>;
}
