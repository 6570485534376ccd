import type { AuditScope } from '@lictor/protocol/internal';
import { canonicaliseRequest, type CanonicalRequest } from '../canonical-request/canonical-request.ts';
import type { Decision, Verdict } from './decision.ts';

/** The answer of GET /v1/connect/intentions/explain. */
export interface ExplainedDecision extends Decision {
  /** The default policy. Agents of the first release omit it, and also ignore the HTTP request that the query describes. */
  readonly defaultVerdict?: Verdict;
  readonly audit?: AuditScope;
}

/** An HTTP request as a user describes it. Each header is `name: value`. */
export interface RequestSketch {
  readonly method?: string;
  readonly path?: string;
  readonly header?: readonly string[];
}

/** Returns the request, the reason why it is invalid, or undefined for an empty sketch. */
export function parseRequestSketch({ method, path, header = [] }: RequestSketch): CanonicalRequest | string | undefined {
  if (!method && !path && header.length === 0) return undefined;
  const headers: [string, string][] = [];
  for (const line of header) {
    const colon = line.indexOf(':');
    if (colon < 1) return `a header is "name: value", not ${JSON.stringify(line)}`;
    headers.push([line.slice(0, colon).trim(), line.slice(colon + 1).trim()]);
  }
  const result = canonicaliseRequest({ method: method || 'GET', target: path || '/', headers });
  return result.ok ? result.request : `the proxy would refuse this request: ${result.reason}`;
}
