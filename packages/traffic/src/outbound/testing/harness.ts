import { seededRandom } from '@lictor/base';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import { OWN_COUNTERS } from '../../counters/counter.ts';
import {
  type BodySink,
  type HttpFailure,
  type HttpHandler,
  type HttpRequest,
  RequestNotes,
  type ResponseSink,
} from '../../http/exchange.ts';
import { Recorder, requestOf } from '../../http/testing/peers.ts';
import { ChainUpstream } from '../upstream.ts';
import { snapshotOf, type UpstreamPlan } from './snapshot.ts';

/** A request as its client sees it, and as an instance does. */
export type Call = Recorder & { readonly sink: BodySink; readonly notes: RequestNotes };
export type Arrival = Recorder & { readonly port: number; readonly request: HttpRequest; readonly response: ResponseSink };

export const MIRROR_PORT = 99;

export function call(handler: HttpHandler, fields: Partial<HttpRequest> = {}): Call {
  const caller = { host: '127.0.0.2', port: 4000, peer: undefined };
  const request = requestOf({ authority: 'api:80', version: 'HTTP/1.1', caller, ...fields });
  const recorder = new Recorder();
  return Object.assign(recorder, { notes: request.notes, sink: handler(request, recorder) });
}

/** An upstream whose instances are handlers, told apart by their ports. It opens no sockets. */
export class Harness {
  readonly clock = new FakeClock();
  readonly logger = new MemoryLogger();
  readonly arrivals: Arrival[] = [];
  /** Returns how the instance at a port answers: a status, a failure, or `hold` to leave the answer to the test. */
  answer: (port: number) => number | HttpFailure['kind'] | 'hold' = () => 200;
  readonly upstream = new ChainUpstream({
    counters: OWN_COUNTERS,
    clock: this.clock,
    logger: this.logger,
    random: seededRandom(1),
    mirrorTarget: () => this.#instance(MIRROR_PORT),
    transport: {
      refusal: () => undefined,
      dial: (_destination, _alpn, done) => queueMicrotask(() => done({ kind: 'connect', reason: 'the harness has no sockets' })),
      createPool: ({ instance }) => ({ handle: this.#instance(instance.port), retire: () => undefined, close: () => undefined }),
    },
  });

  constructor(plan: UpstreamPlan = {}, answer?: Harness['answer']) {
    this.answer = answer ?? this.answer;
    this.update(plan);
  }

  get last(): Arrival {
    const arrival = this.arrivals.at(-1);
    if (arrival === undefined) throw new Error('no request has arrived');
    return arrival;
  }

  get activeRequests(): number {
    return this.upstream.status().targets.reduce((sum, { activeRequests }) => sum + activeRequests, 0);
  }

  update(plan: UpstreamPlan): void {
    this.upstream.update(snapshotOf(plan), { Datacenter: 'dc1', Locality: { Region: 'eu', Zone: 'a' } });
  }

  call(fields?: Partial<HttpRequest>): Call {
    return call(this.upstream.handle, fields);
  }

  calls(count: number): Call[] {
    return Array.from({ length: count }, () => this.call());
  }

  /** Sends requests and counts them by the port at which they arrive. */
  spread(count: number, fields?: Partial<HttpRequest>): Record<number, number> {
    const before = this.arrivals.length;
    for (let sent = 0; sent < count; sent++) this.call(fields);
    const counts: Record<number, number> = {};
    for (const { port } of this.arrivals.slice(before)) counts[port] = (counts[port] ?? 0) + 1;
    return counts;
  }

  #instance(port: number): HttpHandler {
    return (request, response) => {
      const arrival = Object.assign(new Recorder(), { port, request, response });
      this.arrivals.push(arrival);
      const answer = this.answer(port);
      if (typeof answer === 'number') response.head(answer, [], false);
      else if (answer !== 'hold') response.abort({ kind: answer, reason: `${answer} at ${port}` });
      return arrival;
    };
  }
}
