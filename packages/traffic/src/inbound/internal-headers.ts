import type { Screen } from './screen.ts';

const INTERNAL = /^x[-_](?:envoy[-_]|lictor[-_]|forwarded[-_]client[-_]cert$)/;

/**
 * Removes the headers that applications trust because only the mesh sets them (Envoy CVE-2023-27487, CVE-2024-45806). Underscores count as
 * hyphens, because CGI and its successors give both spellings the same name.
 */
export function stripInternalHeaders(payloadHeaders: readonly string[]): Screen {
  const reserved = new Set(payloadHeaders.map(hyphenate));
  return ({ headers }) => {
    for (let at = headers.length - 2; at >= 0; at -= 2) {
      const name = headers[at] ?? '';
      if (INTERNAL.test(name) || (reserved.size > 0 && reserved.has(hyphenate(name)))) headers.splice(at, 2);
    }
    return undefined;
  };
}

function hyphenate(name: string): string {
  return name.replaceAll('_', '-');
}
