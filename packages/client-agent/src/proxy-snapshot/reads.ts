import type { SnapshotOptions } from '@lictor/api';
import type { RuntimeConfig } from '@lictor/config';
import { isAclOutage, isTokenNotFound } from '@lictor/mesh/internal';
import type { ConfigEntry, LictorError } from '@lictor/protocol';
import type { ProxySnapshot } from '@lictor/protocol/internal';
import type { WatchedRead } from '../cache/index.ts';
import type { Omissions } from './omissions.ts';

/** What the parts of a snapshot are read with. Each part is undefined while answers are missing. */
export interface SnapshotReads extends Pick<SnapshotOptions, 'token' | 'mayRepresent' | 'isEnvoy'> {
  readonly read: WatchedRead;
  readonly config: RuntimeConfig;
  /** The snapshot that the proxy has. */
  readonly last?: ProxySnapshot | undefined;
  /** Collects what a gateway leaves out. Absent for a sidecar. */
  readonly omissions?: Omissions | undefined;
}

/** Neither is there while the servers have not answered. */
export interface Outcome<T> {
  readonly value: T | undefined;
  readonly error?: LictorError | undefined;
  /** The servers have left out rows that the token may not read. */
  readonly isFiltered?: boolean | undefined;
}

/** The value of an entry that no snapshot can do without. @throws LictorError why there is none, unless waiting will bring it */
export function needed<T>({ value, error }: Outcome<T>): T | undefined {
  if (value === undefined && error !== undefined && error.code !== 'rate-limited') throw error;
  return value;
}

/**
 * Calls `onGap` for each answer that is missing and may still come. A read throws when the token is gone or `acl.down_policy` refuses it:
 * entries learn of that one by one, and the last snapshot must not be one without its upstreams or its intentions.
 */
export function noticingGaps(reads: SnapshotReads, onGap: () => void): SnapshotReads {
  const read: WatchedRead = (type, request, options) => {
    const update = reads.read(type, request, options);
    const { value, error } = update;
    const isLocal = !options.datacenter || options.datacenter === reads.config.datacenter;
    if (isLocal && error !== undefined && (isTokenNotFound(error) || isAclOutage(error))) throw error;
    if (
      value === undefined &&
      !(isLocal && (error?.code === 'permission-denied' || error?.code === 'not-found' || error?.code === 'invalid-argument'))
    )
      onGap();
    return update;
  };
  return { ...reads, read };
}

/** Like `needed`, with `absent` when the token may not read the entry, or the servers are too old to know its method. */
export function neededOr<T>(outcome: Outcome<T>, absent: T): T | undefined {
  const code = outcome.error?.code;
  return code === 'permission-denied' || (code === 'invalid-argument' && outcome.value === undefined) ? absent : needed(outcome);
}

export function readEntry(kind: string, name: string, { read, token, config }: SnapshotReads): ConfigEntry | null | undefined {
  return needed(read('ConfigEntry.Get', { kind, name }, { token, datacenter: config.datacenter }));
}
