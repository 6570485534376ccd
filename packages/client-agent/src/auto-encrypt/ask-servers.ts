import type { Clock, Logger } from '@lictor/base';
import { LictorError } from '@lictor/protocol/internal';

/** Limits the time for one server, so that an unreachable one does not delay the next. */
const TIMEOUT_MS = 10_000;

/** The names of the two requests that need no certificate, as Consul's log has them. */
const METHODS = { 'auto-encrypt': 'AutoEncrypt.Sign', 'auto-config': 'AutoConfig.InitialConfiguration' } as const;
export type EnrollmentKind = keyof typeof METHODS;

export interface EnrollmentRequest<Answer> {
  readonly kind: EnrollmentKind;
  readonly addresses: readonly string[];
  readonly ask: (address: string, signal: AbortSignal) => Promise<Answer>;
}

/** Asks the servers in turn, and returns the first answer. Each failure is logged. @throws LictorError `unavailable` */
export async function askServers<Answer>(
  { kind, addresses, ask }: EnrollmentRequest<Answer>,
  { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
  signal: AbortSignal,
): Promise<Answer> {
  for (const address of addresses) {
    const late = new AbortController();
    const timer = clock.setTimer(TIMEOUT_MS, () => late.abort());
    try {
      return await ask(address, AbortSignal.any([late.signal, signal]));
    } catch (thrown) {
      if (signal.aborted) throw thrown;
      logger.error(`${METHODS[kind]} RPC failed`, { addr: address, error: LictorError.from(thrown).message });
    } finally {
      timer.cancel();
    }
  }
  throw new LictorError('unavailable', `No servers successfully responded to the ${kind} request`);
}
