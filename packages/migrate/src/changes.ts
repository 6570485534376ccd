import { createHash } from 'node:crypto';
import { stringifyJson } from '@lictor/sdk/internal';

// This file decides which changes of Consul are repeated in Lictor. It compares Consul with what was copied, and not with Lictor's content,
// so a write to Lictor stays until Consul changes the same row.

/** A key, a token or another row of Consul. */
export interface Row {
  readonly id: string;
  /** The row's ModifyIndex, or a digest of a row that Consul keeps in several parts. */
  readonly version: number | string;
}

/**
 * The rows that Lictor has from Consul, each with the version of its last copy.
 *
 * 1. A row of the restored snapshot has `RESTORED` until it is copied.
 * 2. A row has `PENDING` from before its copy is written until afterwards, so that a crash leaves no copy that is not listed.
 */
export type Copied = ReadonlyMap<string, string>;
export const RESTORED = 'restored';
export const PENDING = 'pending';

export interface Changes<R extends Row> {
  readonly writes: readonly R[];
  readonly removals: readonly { readonly id: string }[];
}

/** @param snapshotIndex The index of the snapshot that Lictor has restored. Rows that have not changed since need no copy. */
export function findChanges<R extends Row>(rows: readonly R[], copied: Copied, snapshotIndex: number): Changes<R> {
  const isCurrent = ({ id, version }: R): boolean => {
    const last = copied.get(id) ?? RESTORED;
    return last === RESTORED ? typeof version === 'number' && version <= snapshotIndex : last === String(version);
  };
  const present = new Set(rows.map(({ id }) => id));
  return {
    writes: rows.filter((row) => !isCurrent(row)),
    removals: [...copied.keys()].filter((id) => !present.has(id)).map((id) => ({ id })),
  };
}

export function digestOf(content: unknown): string {
  return createHash('sha256').update(stringifyJson(content)).digest('base64url');
}
