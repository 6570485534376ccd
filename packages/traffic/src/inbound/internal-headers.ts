import { ORIGINAL_PATH } from '../http/read-request.ts';
import type { RequestFilter } from '../http/local-reply.ts';

/** The header in which a gateway names the address of its client. */
export const EXTERNAL_ADDRESS = 'x-envoy-external-address';

const INTERNAL = /^x[-_](?:envoy[-_]|lictor[-_]|forwarded[-_]client[-_]cert$)/;
/** The first proxy on a request's way removes these headers from the client's request, and sets them itself for the application. */
const SET_BY_FIRST_PROXY = new Set([ORIGINAL_PATH, EXTERNAL_ADDRESS]);

/**
 * Removes the headers that applications trust because only the mesh sets them (Envoy CVE-2023-27487, CVE-2024-45806). Underscores count as
 * hyphens, because CGI and its successors give both spellings the same name. A caller with a mesh certificate is itself the first proxy, so
 * the headers in `SET_BY_FIRST_PROXY` are kept for it.
 */
export function stripInternalHeaders(payloadHeaders: readonly string[]): RequestFilter {
  const reserved = new Set(payloadHeaders.map(hyphenate));
  return ({ headers, caller }) => {
    for (let at = headers.length - 2; at >= 0; at -= 2) {
      const name = headers[at] ?? '';
      const isInternal = INTERNAL.test(name) && !(caller.peer !== undefined && SET_BY_FIRST_PROXY.has(name));
      if (isInternal || (reserved.size > 0 && reserved.has(hyphenate(name)))) headers.splice(at, 2);
    }
    return undefined;
  };
}

function hyphenate(name: string): string {
  return name.replaceAll('_', '-');
}
