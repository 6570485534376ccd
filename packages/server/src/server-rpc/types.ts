import type { Clock, Logger, Metrics, Random } from '@lictor/base';
import type { CallOptions } from '@lictor/protocol/internal';

export interface ServerRpcDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
  /** The source of jitter for the pauses before a reconnect. Default: the operating system's. */
  readonly random?: Random;
}

export interface ServerRpcCall {
  readonly method: string;
  /** The request, decoded but not validated. */
  readonly request: unknown;
  /** The signal aborts when the caller cancels the call or disconnects. */
  readonly options: CallOptions;
}

/**
 * Carries out a call and resolves with the whole reply.
 * @throws LictorError The caller gets it with the same code and message.
 */
export type ServerRpcHandler = (call: ServerRpcCall) => Promise<unknown>;
