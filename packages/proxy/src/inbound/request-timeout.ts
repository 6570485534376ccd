import type { Clock, Timer } from '@lictor/protocol';
import type { HttpLayer } from '@lictor/traffic';
import { failureReply, GuardedExchange } from '@lictor/traffic/internal';

/** Limits the time from the end of a request to the end of its response, as Envoy does. Upgraded connections have no limit. */
export function requestTimeout(timeoutMs: number, clock: Clock): HttpLayer {
  const reply = failureReply({ kind: 'timeout', reason: `local application: no complete response within ${timeoutMs} ms` });
  return (next) => (request, response) => {
    if (request.upgrade !== '') return next(request, response);
    let timer: Timer | undefined;
    const exchange = new GuardedExchange(request, response, () => timer?.cancel());
    exchange.onRequestEnd = () => {
      timer = clock.setTimer(timeoutMs, () => exchange.refuse(reply, 'timeout'));
    };
    if (!request.hasBody) exchange.onRequestEnd();
    exchange.start(next);
    return exchange.body;
  };
}
