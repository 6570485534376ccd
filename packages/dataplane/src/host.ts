import type { Clock, Random } from '@lictor/base';
import type { Threads } from '@lictor/base/system';

/** The environment that the embedding program gives a dataplane. */
export interface DataplaneHost {
  /** The clock for timeouts and pauses, usually `systemClock`. */
  readonly clock: Clock;
  /** The source for the order of the servers and for jitter, usually `systemRandom`. */
  readonly random: Random;
  /** Asks the dataplane to shut down. */
  readonly signal: AbortSignal;
  /** The environment variables to which the proxy's bootstrap settings may refer. */
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The output for the built-in proxy's access log, and for Envoy's configuration when `dumpEnvoyConfigOnExit` is set. */
  readonly stdout: { write(text: string): unknown };
  /** The output for the dataplane's log. */
  readonly stderr: { write(text: string): unknown };
  /** The worker threads that built-in proxies use under load, which the command `lictor` supplies. Default: none. */
  readonly threads?: Threads | undefined;
  /** Finds and starts Envoy. A sidecar with the proxy `envoy` fails without it. Default: none. */
  readonly envoy?: EnvoyLauncher | undefined;
}

/** Finds and starts Envoy. */
export interface EnvoyLauncher {
  /** Further options for Envoy. They replace those that follow from the settings. */
  readonly args: readonly string[];
  /** Returns the executable for the setting `envoyExecutablePath`. @throws Error when there is none */
  find(path: string): string;
  /** Starts Envoy with `bootstrap`, a text in JSON, as its configuration. */
  start(launch: { readonly binary: string; readonly args: readonly string[]; readonly bootstrap: string }): Promise<RunningEnvoy>;
}

export interface RunningEnvoy {
  /** Resolves with the status that a shell would report: the exit code, or 128 and the number of the signal. */
  readonly status: Promise<number>;
  kill(signal: 'SIGTERM' | 'SIGKILL'): void;
}
