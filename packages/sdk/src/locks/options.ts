/** The options that locks and semaphores share. */
export interface LockingOptions {
  /** The name of the session that holds the lock. Default: `Consul API Lock` or `Consul API Semaphore`. */
  readonly sessionName?: string;
  /** The TTL of the session in ms. The holder renews the session after half of this time. Default: 15,000. */
  readonly sessionTtlMs?: number;
  /** The time in ms for which one read blocks, and with `tryOnce` the total time to wait. Default: 15,000. */
  readonly waitMs?: number;
  /** Makes `acquire` give up after `waitMs`. Default: false, which waits without a limit. */
  readonly tryOnce?: boolean;
  /** The number of failed reads in a row that a holder repeats before it treats the lock as lost. Default: 0. */
  readonly monitorRetries?: number;
  /** The pause in ms before such a read is repeated. Default: 2,000. */
  readonly monitorRetryMs?: number;
}

/** A holder's signal, which is aborted as soon as the lock may be lost. */
export type LostSignal = AbortSignal;
