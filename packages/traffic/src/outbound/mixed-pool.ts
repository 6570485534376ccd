import type { Caller, HttpPool } from '../http/exchange.ts';

/**
 * The caller of requests that need HTTP/2 all the way, such as those of a gRPC channel in this process. They reach the instances in HTTP/2
 * also when the service's protocol is `tcp` or `http`.
 */
export const HTTP2_ONLY_CALLER: Caller = { host: '127.0.0.1', port: 0, peer: undefined };

/** Sends the requests of `HTTP2_ONLY_CALLER` through an HTTP/2 pool, which is created at its first use, and all others through `http1`. */
export function createMixedPool(http1: HttpPool, createHttp2: () => HttpPool): HttpPool {
  let http2: HttpPool | undefined;
  return {
    handle: (request, response) => (request.caller === HTTP2_ONLY_CALLER ? (http2 ??= createHttp2()) : http1).handle(request, response),
    retire() {
      http1.retire();
      http2?.retire();
    },
    close(reason) {
      http1.close(reason);
      (http2 ??= createHttp2()).close(reason);
    },
  };
}
