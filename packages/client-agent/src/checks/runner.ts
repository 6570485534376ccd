import type { CheckUpdateStatus } from '@lictor/api/internal';

/** The result of one probe. */
export interface ProbeResult {
  readonly status: CheckUpdateStatus;
  readonly output: string;
}

/** Probes a target once, within its own timeout. It never throws. `signal` ends it early when the check is stopped. */
export type Probe = (signal: AbortSignal) => Promise<ProbeResult>;

/** Updates the status of one check. */
export interface CheckRunner {
  start(): void;
  /** Stops the runner, which then publishes nothing more. It may be called again. */
  stop(): void;
  /** Runs the check at once. TTL and alias checks have no probe, and do not have this method. */
  runNow?(): void;
}

/** Receives the results of a runner. */
export type Publish = (status: CheckUpdateStatus, output: string) => void;

/** Exit code 0 is passing, 1 warning, anything else critical; null means that the process was killed. */
export function byExitCode(exitCode: number | null, output: string): ProbeResult {
  if (exitCode === 0) return { status: 'passing', output };
  return { status: exitCode === 1 ? 'warning' : 'critical', output };
}
