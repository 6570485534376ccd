import { createHash } from 'node:crypto';

/** A file that this cluster's schedule has written. */
export interface OwnFile {
  readonly name: string;
  readonly takenAtMs: number;
  readonly index: number;
  readonly isPartial: boolean;
}

/** What follows the prefix in a name: `20260102T030405Z-1234.snap`. */
const AFTER_PREFIX = /^(\d{4})(\d\d)(\d\dT\d\d)(\d\d)(\d\dZ)-(\d+)\.snap(\.partial)?$/;

/**
 * The beginning of the names of one cluster. It contains the cluster's identity, so that two clusters can share a destination, and a new
 * cluster never deletes the snapshots of the lost one that it replaces.
 */
export function prefixOf(datacenter: string, clusterId: string): string {
  return `lictor-${datacenter}-${createHash('sha256').update(clusterId).digest('hex').slice(0, 8)}-`;
}

export function nameOf(prefix: string, takenAtMs: number, index: number): string {
  return `${prefix}${new Date(takenAtMs).toISOString().replaceAll(/[-:]|\.\d+/g, '')}-${index}.snap`;
}

/** The files that `nameOf` has named, newest first. The log's index decides the order, because the clocks of leaders can be wrong. */
export function findOwnFiles(prefix: string, names: readonly string[]): readonly OwnFile[] {
  const files = names.flatMap((name): OwnFile[] => {
    const match = name.startsWith(prefix) ? AFTER_PREFIX.exec(name.slice(prefix.length)) : null;
    if (match === null) return [];
    const [, year, month, dayAndHour, minute, second, index, partial] = match;
    const takenAtMs = Date.parse(`${year}-${month}-${dayAndHour}:${minute}:${second}`);
    return Number.isNaN(takenAtMs) ? [] : [{ name, takenAtMs, index: Number(index), isPartial: partial !== undefined }];
  });
  return files.sort((one, other) => other.index - one.index || other.takenAtMs - one.takenAtMs);
}

/** The names to delete now that `verified` is stored, oldest first. `verified` itself stays, whatever else there is. */
export function selectExpired(files: readonly OwnFile[], verified: string, retain: number): readonly string[] {
  const others = files.filter(({ name }) => name !== verified);
  const surplus = others.filter(({ isPartial }) => !isPartial).slice(retain - 1);
  return [...others.filter(({ isPartial }) => isPartial), ...surplus.toReversed()].map(({ name }) => name);
}
