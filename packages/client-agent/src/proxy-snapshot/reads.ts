import type { ConfigEntry, LictorError, ProxySnapshot } from '@lictor/protocol';
import type { WatchedRead } from '../cache/index.ts';
import type { RuntimeConfig, SnapshotOptions } from '../contracts/index.ts';

/** What the parts of a snapshot are read with. Each part is undefined while answers are missing. */
export interface SnapshotReads extends Pick<SnapshotOptions, 'token' | 'mayRepresent' | 'isEnvoy'> {
  readonly read: WatchedRead;
  readonly config: RuntimeConfig;
  /** The snapshot that the proxy has. */
  readonly last?: ProxySnapshot | undefined;
}

/** Neither is there while the servers have not answered. */
export interface Outcome<T> {
  readonly value: T | undefined;
  readonly error?: LictorError | undefined;
}

/** The value of an entry that no snapshot can do without. @throws LictorError why there is none, unless waiting will bring it */
export function needed<T>({ value, error }: Outcome<T>): T | undefined {
  if (value === undefined && error !== undefined && error.code !== 'rate-limited') throw error;
  return value;
}

export function readEntry(kind: string, name: string, { read, token, config }: SnapshotReads): ConfigEntry | null | undefined {
  return needed(read('ConfigEntry.Get', { kind, name }, { token, datacenter: config.datacenter }));
}
