import { messageOf } from '@lictor/base';
import type { AutopilotState, CaRoot, DoctorReport, HealthCheck, ListedService, ObservedTraffic } from '@lictor/protocol/internal';
import { signal } from '@preact/signals';
import { useEffect, useMemo } from 'preact/hooks';
import { type LiveAnswer, useLive } from '../../api/live.ts';
import { fetchJson } from '../../api/request.ts';
import { settings, token } from '../../api/session.ts';
import { path } from '../../text/path.ts';
import { useRecentCalls } from '../catalog/health.tsx';
import { withoutSidecars } from '../catalog/service-rows.ts';
import { SERVICES, withInstanceHealth } from '../catalog/summaries.ts';

/** The doctor asks every agent of the datacenter, so it is not watched, and a return to the page within this time shows the last report. */
const REUSE_MS = 60_000;

export interface DoctorRun {
  readonly startedAtMs: number;
  readonly report?: DoctorReport;
  readonly error?: string;
}

const last = signal<(DoctorRun & { readonly secret: string }) | undefined>(undefined);

/** The live answers from which the overview is made. */
export interface OverviewData {
  /** The leader's address, which is empty without a leader. */
  readonly leader: LiveAnswer<string>;
  readonly autopilot: LiveAnswer<AutopilotState>;
  readonly nodeChecks: LiveAnswer<readonly HealthCheck[]>;
  readonly services: LiveAnswer<readonly ListedService[]>;
  readonly traffic: LiveAnswer<ObservedTraffic>;
  readonly roots: LiveAnswer<{ readonly Roots: readonly CaRoot[] | null }>;
  /** Servers do not tell a caller without a token that they have left items out. */
  readonly isAnonymous: boolean;
}

export function useOverviewData(): OverviewData {
  const services = useLive<ListedService[]>(withInstanceHealth(SERVICES));
  return {
    // Stale reads also answer while there is no leader, which is when the overview matters most.
    leader: useLive('/v1/status/leader?stale'),
    nodeChecks: useLive(path`/v1/health/state/any?stale&filter=${'ServiceID == ""'}`),
    autopilot: useLive('/v1/operator/autopilot/state'),
    services: useMemo(() => ({ ...services, value: services.value && withoutSidecars(services.value) }), [services]),
    traffic: useRecentCalls(),
    roots: useLive('/v1/connect/ca/roots'),
    isAnonymous: settings.value.ACLsEnabled && token.value === '',
  };
}

/** Runs the doctor when it becomes wanted. @returns the last run that the current token has asked for */
export function useDoctor(isWanted: boolean): DoctorRun | undefined {
  const run = last.value?.secret === token.value ? last.value : undefined;
  useEffect(() => {
    if (isWanted && (run === undefined || Date.now() - run.startedAtMs > REUSE_MS)) void runDoctor();
  }, [isWanted]);
  return isWanted ? run : undefined;
}

export function isRunning({ report, error }: DoctorRun): boolean {
  return report === undefined && error === undefined;
}

export async function runDoctor(): Promise<void> {
  const started = { secret: token.peek(), startedAtMs: Date.now() };
  last.value = started;
  const outcome = await fetchJson<DoctorReport>('/v1/agent/lictor/doctor')
    .then((report) => ({ report }))
    .catch((error: unknown) => ({ error: messageOf(error) }));
  if (last.peek() === started) last.value = { ...started, ...outcome };
}
