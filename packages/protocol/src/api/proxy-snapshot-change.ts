import type { ProxySnapshot, ProxySnapshotChange } from './proxy-snapshot.ts';

/** The longest time between two lines of a stream of changes. */
export const SNAPSHOT_HEARTBEAT_MS = 30_000;

// A snapshot crosses to another thread or process as a series of changes in plain JSON. Unlike a copy, applying a change keeps the identity
// of unchanged parts, which readers compare in order to skip them.

/** Returns the change that turns `before` into `next`. */
export function changeBetween(before: ProxySnapshot | undefined, next: ProxySnapshot): ProxySnapshotChange {
  if (before === undefined) return next;
  const removed = Object.keys(before.Upstreams).filter((id) => next.Upstreams[id] === undefined);
  const Upstreams = { ...Object.fromEntries(removed.map((id) => [id, null])), ...changedMembers(before.Upstreams, next.Upstreams) };
  // A new stream begins without `Taps`, and a thread that follows the same proxy must not stay tapped.
  const ended = before.Taps !== undefined && next.Taps === undefined && { Taps: [] };
  return { ...changedMembers(before, next), ...ended, ...(before.Upstreams !== next.Upstreams && { Upstreams }) } as ProxySnapshotChange;
}

/** The reverse of `changeBetween`. The first change of a series is a whole snapshot. */
export function applyChange(before: ProxySnapshot | undefined, change: ProxySnapshotChange): ProxySnapshot {
  if (before === undefined) return change as ProxySnapshot;
  const { Upstreams: changed, ...fields } = change;
  if (changed === undefined) return { ...before, ...fields };
  const kept = Object.entries({ ...before.Upstreams, ...changed }).flatMap(([id, upstream]) =>
    upstream === null ? [] : [[id, upstream] as const],
  );
  return { ...before, ...fields, Upstreams: Object.fromEntries(kept) };
}

function changedMembers<T extends object>(before: T, next: T): Partial<T> {
  return Object.fromEntries(Object.entries(next).filter(([key, value]) => before[key as keyof T] !== value)) as Partial<T>;
}
