import type { Upstream } from '@lictor/traffic';
import type { Membership } from '../membership.ts';
import { toError } from '../mesh-error.ts';
import { parseMeshHost } from '../upstream-name.ts';
import { Call } from './call.ts';
import { type DispatchHandler, type LegacyDispatchHandler, modernHandler } from './handler.ts';
import { type DispatchOptions, parseRequest } from './request.ts';

/** What `fetch`, `WebSocket` and the functions of undici need as their option `dispatcher`. */
export interface MeshDispatcher {
  dispatch(options: DispatchOptions, handler: DispatchHandler & LegacyDispatchHandler): boolean;
}

/** Many origins can name one upstream, so the limit of upstreams does not bound them. */
const MAX_CACHED_ORIGINS = 4096;

export function createMeshDispatcher(membership: Membership): MeshDispatcher {
  const origins = new Map<string, { readonly host: string; readonly upstream: Upstream }>();

  async function resolveAndSend(call: Call, origin: string, options: DispatchOptions): Promise<void> {
    const { host, hostname } = new URL(origin);
    const request = parseRequest(options, host);
    const upstream = await membership.resolve(parseMeshHost(hostname));
    if (origins.size < MAX_CACHED_ORIGINS) origins.set(origin, { host, upstream });
    call.send(upstream.handle, request);
  }

  return {
    dispatch(options, given) {
      const handler = modernHandler(given);
      const call = new Call(handler, options.body);
      const origin = String(options.origin);
      const known = membership.isClosed ? undefined : origins.get(origin);
      try {
        handler.onRequestStart?.(call, null);
        if (known === undefined) resolveAndSend(call, origin, options).catch((error: unknown) => call.abort(toError(error)));
        else call.send(known.upstream.handle, parseRequest(options, known.host));
      } catch (error) {
        call.abort(toError(error));
      }
      return true;
    },
  };
}
