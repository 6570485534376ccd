import type { RouteMatch, RouteValueMatch } from '@lictor/protocol/internal';
import { quoteRegex } from '../regex.ts';

export const REQUESTED_METHOD = 'access-control-request-method';
export const REQUESTED_HEADERS = 'access-control-request-headers';

/** The browser or a proxy sets these headers, so a preflight request has them too. */
const ALWAYS_SENT = /^(?::.*|host|origin|referer|user-agent|forwarded|x-forwarded-.*)$/i;
/** A browser may send these headers without naming them in its preflight request (Fetch standard, "CORS-safelisted request-header"). */
const UNANNOUNCED = /^(?:accept|accept-language|content-language|content-type|range|cookie)$/i;

export interface PreflightMatches {
  /** Preflight requests that fulfil the rule's conditions themselves. */
  readonly certain: readonly RouteMatch[];
  /** Preflight requests that name the rule's headers. Their values are not known yet, so another rule may get the request. */
  readonly possible: readonly RouteMatch[];
  /** The requests that the rule serves. A preflight request that names a header which must be absent is left to later rules. */
  readonly served: RouteMatch;
}

/** Returns the matches for the preflight requests that announce a request with this match. */
export function preflightMatches(match: RouteMatch): PreflightMatches {
  const { Methods, Header = [], ...conditions } = match;
  const method = { Name: REQUESTED_METHOD, ...(Methods ? { Regex: Methods.join('|') } : { Present: true }) };
  const ofScript = Header.filter(({ Name }) => !ALWAYS_SENT.test(Name));
  const absent = ofScript.filter(({ Present, Invert }) => Present && Invert);
  const needed = ofScript.filter((header) => !absent.includes(header));
  // An inverted match of a value needs the header, so a preflight request that names no header at all is a case of its own.
  const exclusions =
    absent.length === 0 ? [[]] : [{ Name: REQUESTED_HEADERS, Present: true }, namesAny(absent)].map((each) => [{ ...each, Invert: true }]);
  const matchesWith = (headers: readonly RouteValueMatch[]): RouteMatch[] =>
    exclusions.map((exclusion) => ({ ...conditions, Methods: ['OPTIONS'], Header: [...headers, ...exclusion, method] }));
  const announced = Header.flatMap((header) => {
    if (!needed.includes(header)) return header;
    return UNANNOUNCED.test(header.Name) ? [] : namesAny([header]);
  });
  return {
    certain: matchesWith(Header),
    possible: needed.length === 0 ? [] : matchesWith(announced),
    served: absent.length === 0 ? match : { ...match, Header: [...Header, { Name: REQUESTED_METHOD, Present: true, Invert: true }] },
  };
}

function namesAny(headers: readonly RouteValueMatch[]): RouteValueMatch {
  const names = headers.map(({ Name }) => quoteRegex(Name)).join('|');
  return { Name: REQUESTED_HEADERS, Regex: String.raw`(?i)(?:.*,)?\s*(?:${names})\s*(?:,.*)?` };
}
