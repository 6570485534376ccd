import type { Random } from '@lictor/base';
import { EDGE_LIMITS, HIDDEN_DOT_SEGMENT, meshSchema } from '@lictor/mesh/internal';
import { type ConfigEntry, decode, type EdgeListener } from '@lictor/protocol/internal';
import { completeHeaders, RequestIds, trustForwardedFor } from '../http/forwarded.ts';
import { removeHeader, setHeader } from '../http/headers.ts';
import { headerLines, pathOf } from '../http/read-request.ts';
import { EXTERNAL_ADDRESS, stripInternalHeaders } from '../inbound/internal-headers.ts';
import { filterUnderscores, normalisePath } from '../inbound/normalise.ts';
import { badRequest, type RequestFilter } from '../http/local-reply.ts';

export interface EdgeSettings {
  /** The config entry `mesh`. */
  readonly mesh: ConfigEntry | null;
  /** Whether a load balancer in front of the gateway is trusted to name the client in `x-forwarded-for`. */
  readonly trustsForwardedHeaders: boolean;
  readonly random: Random;
}

/** Returns the filters that a request from outside the mesh passes before it is routed, in the order in which they run. */
export function edgeFilters(listener: EdgeListener, { mesh, trustsForwardedHeaders, random }: EdgeSettings): readonly RequestFilter[] {
  const normalization = decode(meshSchema, mesh ?? {}).HTTP?.Incoming?.RequestNormalization;
  const scheme = listener.Certificates.length > 0 ? 'https' : 'http';
  const ids = new RequestIds(random);
  const filters: readonly (RequestFilter | undefined)[] = [
    limitHead(listener.MaxRequestHeadersKB ?? EDGE_LIMITS.headersKB),
    filterUnderscores(normalization),
    stripInternalHeaders([]),
    trustsForwardedHeaders ? trustForwardedFor : setForwardedHeaders,
    (request) => completeHeaders(request, scheme, ids),
    normalisePath(normalization),
    normalization?.InsecureDisablePathNormalization ? undefined : refuseHiddenDots,
  ];
  return filters.filter((filter) => filter !== undefined);
}

function limitHead(kibibytes: number): RequestFilter {
  const refusal = { status: 431, reason: 'request header fields too large' };
  return ({ target, headers }) =>
    headers.reduce((sum, { length }) => sum + length, target.length) > kibibytes * 1024 ? refusal : undefined;
}

/** Appends the client's address, as the gateway sees it, to `x-forwarded-for`. The earlier addresses are the client's unverified claim. */
const setForwardedHeaders: RequestFilter = ({ headers, caller }) => {
  setHeader(headers, 'x-forwarded-for', [...headerLines(headers, 'x-forwarded-for'), caller.host].join());
  headers.push(EXTERNAL_ADDRESS, caller.host);
  // The client's claim about the scheme is dropped, so that `completeHeaders` sets the listener's own.
  removeHeader(headers, 'x-forwarded-proto');
  return undefined;
};

const refuseHiddenDots: RequestFilter = ({ target }) =>
  HIDDEN_DOT_SEGMENT.test(pathOf(target)) ? badRequest('hidden dot segment in path') : undefined;
