import { decodeRequest } from './decode.ts';
import { fitResponse } from './fit.ts';
import type { DnsHandler } from './handler.ts';
import { cutDomain, trimDot } from './lookup.ts';
import { RCODE } from './record.ts';
import { recurse, type RecursorDeps } from './recursor.ts';

export interface DnsSplit {
  readonly domain: string;
  /** Answers the questions for names under the domain, and malformed messages. */
  readonly inside: DnsHandler;
  /** The addresses that get all other questions, in this order. */
  readonly nameservers: readonly string[];
}

/** The time that all nameservers share. It is the time for which the C library waits, so an answer that it would have taken is not cut off. */
const TIMEOUT_MS = 5000;
const FAILURE = { rcode: RCODE.SERVFAIL, answers: [], authorities: [] };
const FIT = { udpAnswerLimit: 0, aRecordLimit: 0, enableTruncate: false, compress: false, authoritative: false, recursionAvailable: true };

/** Returns a handler that answers the names outside of a domain through other nameservers. */
export function createSplitDnsHandler({ domain, inside, nameservers: recursors }: DnsSplit, deps: RecursorDeps): DnsHandler {
  const domains = [trimDot(domain.toLowerCase())];
  const options = { recursors, strategy: 'sequential', timeoutMs: TIMEOUT_MS / recursors.length } as const;
  return async (message, transport, peer) => {
    const decoded = decodeRequest(message);
    if (decoded.kind === 'malformed' || cutDomain(decoded.request.question.name, domains) !== undefined)
      return inside(message, transport, peer);
    return (await recurse(message, transport, options, deps)) ?? fitResponse(decoded.request, FAILURE, { ...FIT, transport });
  };
}
