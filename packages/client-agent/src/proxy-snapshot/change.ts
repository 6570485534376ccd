import { isDeepStrictEqual } from 'node:util';
import type { ProxySnapshot, ProxySnapshotChange, Steps } from '@lictor/protocol';

/** `next`, in which every member that equals the one of `before` is that same object; `before` itself when all are. */
export function* reuseUnchanged<T extends object>(before: T | undefined, next: T): Steps<T> {
  if (before === undefined) return next;
  const keys = Object.keys(next) as (keyof T)[];
  const merged = { ...next };
  for (const key of keys) {
    if (isDeepStrictEqual(before[key], next[key])) merged[key] = before[key];
    yield;
  }
  return keys.length === Object.keys(before).length && keys.every((key) => merged[key] === before[key]) ? before : merged;
}

/** What a reader that has `before` needs in order to have `next`. */
export function changeBetween(before: ProxySnapshot | undefined, next: ProxySnapshot): ProxySnapshotChange {
  if (before === undefined) return next;
  const removed = Object.keys(before.Upstreams).filter((id) => next.Upstreams[id] === undefined);
  const Upstreams = { ...Object.fromEntries(removed.map((id) => [id, null])), ...changedMembers(before.Upstreams, next.Upstreams) };
  return { ...changedMembers(before, next), ...(before.Upstreams !== next.Upstreams && { Upstreams }) } as ProxySnapshotChange;
}

function changedMembers<T extends object>(before: T, next: T): Partial<T> {
  return Object.fromEntries(Object.entries(next).filter(([key, value]) => before[key as keyof T] !== value)) as Partial<T>;
}
