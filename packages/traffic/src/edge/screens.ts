import { EDGE_LIMITS, HIDDEN_DOT_SEGMENT, meshSchema } from '@lictor/mesh';
import { type ConfigEntry, decode, type EdgeListener } from '@lictor/protocol';
import { getHeader, setHeader } from '../http/headers.ts';
import { stripInternalHeaders } from '../inbound/internal-headers.ts';
import { normalisePath, screenUnderscores } from '../inbound/normalise.ts';
import { badRequest, pathOf, type Screen } from '../inbound/screen.ts';

export interface EdgeSettings {
  /** The config entry `mesh`. */
  readonly mesh: ConfigEntry | null;
  /** A load balancer stands in front of the gateway, and says who the client is. */
  readonly trustsForwardedHeaders: boolean;
}

/** What a request from outside the mesh passes before it is routed, in this order. */
export function edgeScreens(listener: EdgeListener, { mesh, trustsForwardedHeaders }: EdgeSettings): readonly Screen[] {
  const normalization = decode(meshSchema, mesh ?? {}).HTTP?.Incoming?.RequestNormalization;
  const scheme = listener.Certificates.length > 0 ? 'https' : 'http';
  return [
    limitHead(listener.MaxRequestHeadersKB ?? EDGE_LIMITS.headersKB),
    screenUnderscores(normalization),
    stripInternalHeaders([]),
    trustsForwardedHeaders ? completeScheme(scheme) : nameClient(scheme),
    normalisePath(normalization),
    normalization?.InsecureDisablePathNormalization ? undefined : refuseHiddenDots,
  ].filter((screen) => screen !== undefined);
}

function limitHead(kibibytes: number): Screen {
  const refusal = { status: 431, reason: 'request header fields too large' };
  return ({ target, headers }) =>
    headers.reduce((sum, { length }) => sum + length, target.length) > kibibytes * 1024 ? refusal : undefined;
}

/** The last address in `x-forwarded-for` is the one that the gateway has seen. Those before it are the client's claim. */
function nameClient(scheme: string): Screen {
  return ({ headers, caller }) => {
    const claimed = headers.filter((_, at) => at % 2 === 1 && headers[at - 1] === 'x-forwarded-for');
    setHeader(headers, 'x-forwarded-for', [...claimed, caller.host].join());
    setHeader(headers, 'x-forwarded-proto', scheme);
    return undefined;
  };
}

function completeScheme(scheme: string): Screen {
  return ({ headers }) => {
    if (getHeader(headers, 'x-forwarded-proto') === undefined) headers.push('x-forwarded-proto', scheme);
    return undefined;
  };
}

const refuseHiddenDots: Screen = ({ target }) =>
  HIDDEN_DOT_SEGMENT.test(pathOf(target)) ? badRequest('hidden dot segment in path') : undefined;
