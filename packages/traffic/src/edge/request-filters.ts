import { EDGE_LIMITS, HIDDEN_DOT_SEGMENT, meshSchema } from '@lictor/mesh/internal';
import { type ConfigEntry, decode, type Random } from '@lictor/protocol';
import type { EdgeListener } from '@lictor/protocol/internal';
import { completeHeaders, RequestIds, trustForwardedFor } from '../http/forwarded.ts';
import { removeHeader, setHeader } from '../http/headers.ts';
import { headerLines, pathOf } from '../http/read-request.ts';
import { EXTERNAL_ADDRESS, stripInternalHeaders } from '../inbound/internal-headers.ts';
import { normalisePath, filterUnderscores } from '../inbound/normalise.ts';
import { badRequest, type RequestFilter } from '../inbound/request-filter.ts';

export interface EdgeSettings {
  /** The config entry `mesh`. */
  readonly mesh: ConfigEntry | null;
  /** A load balancer stands in front of the gateway, and says who the client is. */
  readonly trustsForwardedHeaders: boolean;
  readonly random: Random;
}

/** What a request from outside the mesh passes before it is routed, in this order. */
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

/** The last address in `x-forwarded-for` is the one that the gateway has seen. Those before it are the client's claim. */
const setForwardedHeaders: RequestFilter = ({ headers, caller }) => {
  setHeader(headers, 'x-forwarded-for', [...headerLines(headers, 'x-forwarded-for'), caller.host].join());
  headers.push(EXTERNAL_ADDRESS, caller.host);
  // `completeHeaders` then sets the listener's own scheme.
  removeHeader(headers, 'x-forwarded-proto');
  return undefined;
};

const refuseHiddenDots: RequestFilter = ({ target }) =>
  HIDDEN_DOT_SEGMENT.test(pathOf(target)) ? badRequest('hidden dot segment in path') : undefined;
