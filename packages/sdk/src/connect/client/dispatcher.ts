import { toError } from '@lictor/base';
import { upstreamId } from '@lictor/protocol/internal';
import type { AgentLink } from '../agent-link.ts';
import { parseMeshHost } from '../upstream-name.ts';
import { Call } from './call.ts';
import { type DispatchHandler, type LegacyDispatchHandler, modernHandler } from './handler.ts';
import { type DispatchOptions, parseRequest } from './request.ts';

/** The part of undici's `Dispatcher` that `fetch`, `WebSocket` and the functions of undici need in their option `dispatcher`. */
export interface MeshDispatcher {
  dispatch(options: DispatchOptions, handler: DispatchHandler & LegacyDispatchHandler): boolean;
}

/** Limits the cache of parsed origins. Many origins can name one upstream, so the limit of upstreams does not bound it. */
const MAX_CACHED_ORIGINS = 4096;

export function createMeshDispatcher(link: AgentLink): MeshDispatcher {
  const origins = new Map<string, { readonly host: string; readonly id: string }>();

  async function resolveAndSend(call: Call, origin: string, options: DispatchOptions): Promise<void> {
    const { host, hostname } = new URL(origin);
    const request = parseRequest(options, host);
    const name = parseMeshHost(hostname);
    const upstream = await link.resolve(name);
    if (origins.size < MAX_CACHED_ORIGINS) origins.set(origin, { host, id: upstreamId(name) });
    call.send(upstream.handle, request);
  }

  return {
    dispatch(options, given) {
      const handler = modernHandler(given);
      const call = new Call(handler, options.body);
      const origin = String(options.origin);
      const known = link.isClosed ? undefined : origins.get(origin);
      const upstream = known && link.resolved(known.id);
      try {
        handler.onRequestStart?.(call, null);
        if (known === undefined || upstream === undefined)
          resolveAndSend(call, origin, options).catch((error: unknown) => call.abort(toError(error)));
        else call.send(upstream.handle, parseRequest(options, known.host));
      } catch (error) {
        call.abort(toError(error));
      }
      return true;
    },
  };
}
