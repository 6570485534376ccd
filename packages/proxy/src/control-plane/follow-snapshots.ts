import type { ProxySnapshot, ProxySnapshotRequest } from '@lictor/protocol/internal';
import { tokenRefusalOf } from '@lictor/sdk/internal';
import { type SnapshotConsumer, SnapshotFeed } from '@lictor/traffic/internal';
import type { ControlPlane } from './control-plane.ts';
import type { WatchDeps } from './watch.ts';

export interface SnapshotEvents extends Omit<SnapshotConsumer, 'request'> {
  /** The agent has no snapshot stream, because it is a Consul agent or one of Lictor's first release. No snapshot follows. */
  onUnsupported(): void;
}

/** Feeds a proxy with the snapshots of its control plane until aborted. */
export function followSnapshots(
  request: ProxySnapshotRequest,
  { controlPlane, clock, random, logger }: WatchDeps & { readonly controlPlane: ControlPlane },
  signal: AbortSignal,
  events: SnapshotEvents,
): void {
  const read = controlPlane.readSnapshots?.(request);
  if (read === undefined) return events.onUnsupported();
  let hasSnapshots = false;
  const open = async function* (_: ProxySnapshotRequest, streamSignal: AbortSignal): AsyncGenerator<ProxySnapshot> {
    let reading = await read(undefined, streamSignal);
    for (; reading.value !== undefined; reading = await read(reading.cursor, streamSignal)) {
      hasSnapshots = true;
      yield reading.value;
    }
    if (hasSnapshots) throw new Error('the agent no longer sends snapshots: restart the proxy');
    feed.close();
    events.onUnsupported();
  };
  const refusalOf = controlPlane.refusalOf?.bind(controlPlane) ?? tokenRefusalOf;
  const feed = new SnapshotFeed({ source: { open, refusalOf }, clock, random, logger }, { ...events, request: () => request });
  signal.addEventListener('abort', () => feed.close(), { once: true });
  feed.open();
}
