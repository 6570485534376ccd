import type { Clock, Logger } from '@lictor/base';
import type { OutgoingTlsOptions } from '@lictor/pki/internal';
import type { CheckDefinition } from '@lictor/protocol/internal';
import { CheckTls } from '../check-tls.ts';

export interface Deadline extends Disposable {
  /** Aborts at the deadline or with the caller's signal. */
  readonly signal: AbortSignal;
  readonly isOver: () => boolean;
}

/** The definition and the dependencies of a probe. */
export interface ProbeContext {
  readonly definition: CheckDefinition;
  readonly outputMaxBytes: number;
  readonly refuseLinkLocal: boolean;
  readonly clock: Clock;
  readonly logger: Logger;
  /** When absent, checks have no client certificate and trust the machine's CAs. */
  readonly tls?: CheckTls;
}

const MACHINE_TLS = new CheckTls();

/** The port of a gRPC target that names none. */
export const DEFAULT_GRPC_PORT = 443;

/** The timeout of network probes. */
const DEFAULT_TIMEOUT_MS = 10_000;
/** The timeout of scripts and service managers. */
export const SCRIPT_TIMEOUT_MS = 30_000;

export function timeoutMs(definition: CheckDefinition, fallbackMs = DEFAULT_TIMEOUT_MS): number {
  return definition.Timeout > 0 ? definition.Timeout : fallbackMs;
}

/**
 * The options for node:tls: the CAs, the client certificate and the server's expected name. `host` is the host that the check connects to.
 */
export function probeTlsOptions({ definition, tls = MACHINE_TLS }: ProbeContext, host: string): Promise<OutgoingTlsOptions> {
  return tls.optionsFor(definition.TLSServerName || host, !definition.TLSSkipVerify);
}

/** The deadline of one probe. */
export function startDeadline(clock: Clock, timeoutMs: number, outer: AbortSignal): Deadline {
  const controller = new AbortController();
  let isOver = false;
  const timer = clock.setTimer(timeoutMs, () => {
    isOver = true;
    controller.abort(new Error('context deadline exceeded'));
  });
  const onAbort = (): void => controller.abort(outer.reason);
  if (outer.aborted) onAbort();
  else outer.addEventListener('abort', onAbort, { once: true });
  return {
    signal: controller.signal,
    isOver: () => isOver,
    [Symbol.dispose]: () => {
      timer.cancel();
      outer.removeEventListener('abort', onAbort);
    },
  };
}
