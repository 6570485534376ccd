import type { Clock, Random } from '@lictor/base';
import type { Faults } from '@lictor/mesh/internal';
import type { BodySink, HttpFailure, HttpLayer, ResponseSink } from '../http/exchange.ts';
import { replyLocally } from '../http/local-reply.ts';
import { BodyBuffer } from './body-buffer.ts';

/** Returns a layer that answers a share of the requests with an error, or undefined when no such fault is configured. */
export function abortLayer({ abortPercent, abortStatus }: Faults, random: Random): HttpLayer | undefined {
  if (abortPercent === 0) return undefined;
  const reply = { status: abortStatus, reason: 'fault filter abort', flags: 'FI' };
  return (next) => (request, response) =>
    random.float() * 100 < abortPercent ? replyLocally(request, response, reply) : next(request, response);
}

/** Returns a layer that delays a share of the requests, or undefined when no such fault is configured. */
export function delayLayer({ delayPercent, delayMs }: Faults, clock: Clock, random: Random): HttpLayer | undefined {
  if (delayPercent === 0 || delayMs === 0) return undefined;
  return (next) => (request, response) => {
    if (random.float() * 100 >= delayPercent) return next(request, response);
    request.notes.flags = 'DI';
    return startLater(() => next(request, response), response, delayMs, clock);
  };
}

function startLater(start: () => BodySink, response: ResponseSink, delayMs: number, clock: Clock): BodySink {
  const body = new BodyBuffer();
  let sink: BodySink | undefined;
  let aborted: HttpFailure | undefined;
  const timer = clock.setTimer(delayMs, () => {
    sink = start();
    if (aborted !== undefined) sink.abort(aborted);
    else if (body.replay(sink)) response.resume();
  });
  return {
    write(chunk) {
      if (sink !== undefined) return sink.write(chunk);
      body.write(chunk);
      return false;
    },
    end: (trailers) => (sink ?? body).end(trailers),
    resume: () => sink?.resume(),
    abort(failure) {
      aborted = failure;
      timer.cancel();
      sink?.abort(failure);
    },
  };
}
