import type { ProxySnapshot, ProxySnapshotRequest, UpstreamSnapshot } from '@lictor/protocol';
import type { ControlPlane } from './control-plane.ts';
import { watch, type WatchDeps } from './watch.ts';

export interface SnapshotEvents {
  onSnapshot(snapshot: ProxySnapshot): void;
  /** The agent has begun to refuse the token. */
  readonly onDenied: (reason: string) => void;
  /** The agent is Consul's, or one of the first release. No snapshot follows. */
  onUnsupported(): void;
}

/** There is one stream only, and revocations wait for it, so its retries do not slow down. */
const MAX_RETRY_MS = 5000;

/** Follows the proxy's snapshots through outages and restarts of the agent, until aborted. */
export function followSnapshots(
  request: ProxySnapshotRequest,
  deps: WatchDeps & { readonly controlPlane: ControlPlane },
  signal: AbortSignal,
  events: SnapshotEvents,
): void {
  const read = deps.controlPlane.readSnapshots?.(request);
  if (read === undefined) return events.onUnsupported();
  const unsupported = new AbortController();
  const options = { ...deps, onDenied: events.onDenied, maxRetryMs: MAX_RETRY_MS };
  let last: ProxySnapshot | undefined;
  watch('proxy_snapshot', read, options, AbortSignal.any([signal, unsupported.signal]), (snapshot) => {
    if (snapshot !== undefined) return events.onSnapshot((last = keepEndpoints(last, snapshot)));
    if (last !== undefined) throw new Error('the agent no longer sends snapshots: restart the proxy');
    unsupported.abort();
    events.onUnsupported();
  });
}

/** An agent that has restarted during an outage of another datacenter has lost the endpoints there, which may well be reachable. */
function keepEndpoints(last: ProxySnapshot | undefined, next: ProxySnapshot): ProxySnapshot {
  const isLost = ({ Error: error, Endpoints }: UpstreamSnapshot): boolean =>
    error !== '' && Object.values(Endpoints).every(({ length }) => length === 0);
  if (last === undefined || !Object.values(next.Upstreams).some(isLost)) return next;
  const upstreams = Object.entries(next.Upstreams).map(([id, upstream]) => {
    const known = isLost(upstream) ? last.Upstreams[id] : undefined;
    return [id, known === undefined ? upstream : { ...known, Error: upstream.Error }] as const;
  });
  return { ...next, Upstreams: Object.fromEntries(upstreams) };
}
