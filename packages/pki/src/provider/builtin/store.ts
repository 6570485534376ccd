import type { Secret } from '@lictor/protocol/internal';

/**
 * The key and root of the built-in provider for one configuration. It contains the CA's private key, so it is stored only in the replicated
 * state.
 */
export interface BuiltinCaRecord {
  /** The digest of its configuration. */
  readonly id: string;
  readonly privateKey: Secret;
  /** The root certificate as PEM. */
  readonly rootCert: string;
}

/** The port through which the built-in provider stores its records: the replicated state on a server, memory in tests. */
export interface BuiltinCaStore {
  load(id: string): BuiltinCaRecord | undefined;
  /** Resolves once the record is durable. */
  save(record: BuiltinCaRecord): Promise<void>;
  remove(id: string): Promise<void>;
  /** Returns a number that no server has returned before, from a replicated counter. */
  nextSerial(): Promise<number>;
}
