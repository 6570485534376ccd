import { execFile } from 'node:child_process';
import type { Probe, ProbeResult } from '../runner.ts';
import { type ProbeContext, SCRIPT_TIMEOUT_MS, timeoutMs } from './context.ts';

/** The unit states of systemd that are critical. Starting and stopping units are a warning. */
const CRITICAL_STATES = new Set(['inactive', 'failed', 'deactivating', 'unknown']);

/** Reads the state of a systemd unit. */
export function createOsServiceProbe(context: ProbeContext): Probe {
  const name = context.definition.OSService;
  return (signal) =>
    new Promise<ProbeResult>((resolve) => {
      const options = { signal, timeout: timeoutMs(context.definition, SCRIPT_TIMEOUT_MS), maxBuffer: 4096 };
      execFile('systemctl', ['is-active', '--', name], options, (error, stdout) => {
        const state = stdout.trim();
        if (state === 'active') resolve({ status: 'passing', output: `Service "${name}" is healthy` });
        else if (state !== '') resolve({ status: CRITICAL_STATES.has(state) ? 'critical' : 'warning', output: `service status: ${state}` });
        else resolve({ status: 'critical', output: `failed to ask systemd: ${error?.message ?? 'no answer'}` });
      });
    });
}
