import type { AutopilotState, CaRoot, HealthCheck, ListedService, ObservedTraffic } from '@lictor/protocol/internal';
import { useMemo } from 'preact/hooks';
import { type LiveAnswer, useLive } from '../../api/live.ts';
import { settings, token } from '../../api/session.ts';
import { path } from '../../text/path.ts';
import { useRecentCalls } from '../catalog/calls.tsx';
import { withoutSidecars } from '../catalog/service-rows.ts';
import { SERVICES, withInstanceHealth } from '../catalog/summaries.ts';

/** The live answers from which the overview is made. */
export interface Readings {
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

export function useReadings(): Readings {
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
