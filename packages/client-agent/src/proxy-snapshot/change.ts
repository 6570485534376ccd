import { isDeepStrictEqual } from 'node:util';
import type { Steps } from '@lictor/base';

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
