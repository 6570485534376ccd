import { isDeepStrictEqual } from 'node:util';
import { isObject } from '@lictor/base';

export type PatchOperation =
  | { readonly op: 'add' | 'replace'; readonly path: string; readonly value: unknown }
  | { readonly op: 'remove'; readonly path: string };

/** Returns a JSON patch (RFC 6902) that turns `before` into `after`. A list that differs is replaced as a whole. */
export function patchBetween(before: unknown, after: unknown, path = ''): PatchOperation[] {
  if (isDeepStrictEqual(before, after)) return [];
  if (before === undefined) return [{ op: 'add', path, value: after }];
  if (after === undefined) return [{ op: 'remove', path }];
  if (!isObject(before) || !isObject(after)) return [{ op: 'replace', path, value: after }];
  const [old, changed] = [new Map(Object.entries(before)), new Map(Object.entries(after))];
  return [...new Set([...old.keys(), ...changed.keys()])].flatMap((key) =>
    patchBetween(old.get(key), changed.get(key), `${path}/${key.replaceAll('~', '~0').replaceAll('/', '~1')}`),
  );
}
