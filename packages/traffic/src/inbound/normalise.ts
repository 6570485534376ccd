import type { Mesh } from '@lictor/mesh/internal';
import { pathOf } from '../http/read-request.ts';
import { badRequest, type RequestFilter } from '../http/local-reply.ts';

export type Normalization = NonNullable<NonNullable<Mesh['HTTP']>['Incoming']>['RequestNormalization'];

/** Matches the paths that normalisation could change. All others, which are most, skip it. */
const MAY_NEED_NORMALISING = /[%\\]|\/[./]/;
const ESCAPED_SLASH = /%2f|%5c/gi;
/** An escape of a letter, a digit or `-._~`, which means the same as the character (RFC 3986 section 6.2.2.2). */
const NEEDLESS_ESCAPE = /%(?:2[de]|3\d|[46][1-9a-f]|5[\daf]|7[\dae])/gi;
/** A stray percent sign that would begin a new escape once the escapes after it are decoded. */
const NESTED_ESCAPE = /%(?![\da-f]{2})(?=(?:[\da-f]|%3\d|%[46][1-6]){2})/gi;

/** Applies the mesh entry's settings for paths as Envoy does. By default that decodes needless escapes, resolves dot segments and refuses nothing. */
export function normalisePath(settings: Normalization): RequestFilter {
  const action = settings?.PathWithEscapedSlashesAction ?? '';
  return (request) => {
    const given = pathOf(request.target);
    if (!MAY_NEED_NORMALISING.test(given)) return undefined;
    const unescaped = given.replace(ESCAPED_SLASH, decodeURIComponent);
    if (unescaped !== given && action === 'REJECT_REQUEST') return badRequest('encoded slash in path');
    let path = action.startsWith('UNESCAPE_') ? unescaped : given;
    if (settings?.InsecureDisablePathNormalization !== true) path = resolveDotSegments(decodeNeedlessEscapes(path));
    if (settings?.MergeSlashes === true) path = path.replace(/\/{2,}/g, '/');
    request.target = path + request.target.slice(given.length);
    if (unescaped === given || action !== 'UNESCAPE_AND_REDIRECT') return undefined;
    // A location that begins with two slashes would name another host.
    return { status: 307, reason: 'encoded slash in path', headers: ['location', request.target.replace(/^[/\\]+/, '/')] };
  };
}

/** Applies `HeadersWithUnderscoresAction`; undefined when such headers are allowed. */
export function filterUnderscores(settings: Normalization): RequestFilter | undefined {
  const action = settings?.HeadersWithUnderscoresAction;
  if (action !== 'REJECT_REQUEST' && action !== 'DROP_HEADER') return undefined;
  return ({ headers }) => {
    for (let at = headers.length - 2; at >= 0; at -= 2) {
      if (headers[at]?.includes('_') !== true) continue;
      if (action === 'REJECT_REQUEST') return badRequest('underscore in a header name');
      headers.splice(at, 2);
    }
    return undefined;
  };
}

function decodeNeedlessEscapes(path: string): string {
  return path.replace(NESTED_ESCAPE, '%25').replace(NEEDLESS_ESCAPE, decodeURIComponent);
}

/** Resolves `.` and `..` by RFC 3986 section 5.2.4. Backslashes count as separators too. */
function resolveDotSegments(path: string): string {
  const segments: string[] = [];
  let endsWithDots = false;
  for (const segment of path.split(/[/\\]/).slice(1)) {
    endsWithDots = segment === '.' || segment === '..';
    if (segment === '..') segments.pop();
    if (!endsWithDots) segments.push(segment);
  }
  if (endsWithDots) segments.push('');
  return `/${segments.join('/')}`;
}
