import { isDeepStrictEqual } from 'node:util';
import { messageOf } from '@lictor/base';
import { meshSchema, rateLimitsSchema } from '@lictor/mesh/internal';
import { decode, type InboundSnapshot, type ProxySnapshot } from '@lictor/protocol/internal';
import type { Counters } from '../counters/counter.ts';
import { completeHeaders, RequestIds } from '../http/forwarded.ts';
import { forwardClientCert } from './client-cert.ts';
import { Intentions } from './intentions.ts';
import { stripInternalHeaders } from './internal-headers.ts';
import type { KeyCacheDeps } from './jwt/key-cache.ts';
import { JwtProviders } from './jwt/providers.ts';
import { filterUnderscores, normalisePath } from './normalise.ts';
import { type InboundLimits, limitRate } from './rate-limit.ts';
import { adoptRelayedCaller } from './relayed-caller.ts';
import type { RequestFilter } from '../http/local-reply.ts';
import type { InboundSettings } from './settings.ts';

/** The inbound layers of one snapshot, in the order in which a request passes them. */
export interface InboundPolicy {
  readonly filters: readonly RequestFilter[];
  readonly jwt: JwtProviders;
  readonly intentions: Intentions;
  /** The rate limit comes last, so that denied callers cannot use it up. */
  readonly rate: { readonly limits: InboundLimits; readonly filter: RequestFilter | undefined } | undefined;
}

export interface PolicyDeps extends KeyCacheDeps {
  readonly settings: InboundSettings;
  readonly counters: Counters;
}

/**
 * Compiles the inbound layers. Their state, such as keys and token buckets, is taken over from `former` where the settings are unchanged.
 */
export function compilePolicy(
  { Service, Inbound, Mesh, Leaf }: ProxySnapshot,
  deps: PolicyDeps,
  former: InboundPolicy | undefined,
): InboundPolicy {
  const { HTTP } = decode(meshSchema, Mesh ?? {});
  const normalization = HTTP?.Incoming?.RequestNormalization;
  const jwt = new JwtProviders(Inbound.JwtProviders, deps, former?.jwt);
  const filters = [
    Inbound.Peers && adoptRelayedCaller(Inbound.Peers),
    filterUnderscores(normalization),
    stripInternalHeaders(jwt.payloadHeaders),
    completeRequest(new RequestIds(deps.random)),
    HTTP?.SanitizeXForwardedClientCert === true ? undefined : forwardClientCert(Leaf.ServiceURI ?? ''),
    normalisePath(normalization),
  ].filter((filter) => filter !== undefined);
  const intentions = new Intentions(Service, Inbound, normalization);
  return { filters, jwt, intentions, rate: compileRate(Inbound, deps, former?.rate) };
}

/**
 * Adds the request id and the scheme, which a caller that is no proxy has not set: a gRPC channel of the SDK, or a client in permissive
 * mode.
 */
function completeRequest(ids: RequestIds): RequestFilter {
  return (request) => completeHeaders(request, request.caller.peer === undefined ? 'http' : 'https', ids);
}

function compileRate(
  inbound: InboundSnapshot,
  { settings, clock, logger, counters }: PolicyDeps,
  former: InboundPolicy['rate'],
): InboundPolicy['rate'] {
  try {
    const limits: InboundLimits = {
      ...decode(rateLimitsSchema, inbound.ServiceDefaults?.RateLimits ?? {}),
      PerSource: {
        RequestsPerSecond: settings.number(inbound, 'source_requests_per_second'),
        RequestsMaxBurst: settings.number(inbound, 'source_requests_max_burst'),
      },
    };
    if (isDeepStrictEqual(limits, former?.limits)) return former;
    return { limits, filter: limitRate(limits, clock, counters.within(`rate ${JSON.stringify(limits)}`)) };
  } catch (error) {
    logger.warn('ignoring unusable rate limits', { error: messageOf(error) });
    return former;
  }
}
