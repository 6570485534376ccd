import { isIP } from 'node:net';
import { type Clock, doneWithin, retryAfterMs, sleep } from '@lictor/base';
import { isLinkLocal } from '@lictor/base/system';
import { formatDuration, LictorError } from '@lictor/protocol/internal';
import { type Outbound, type OutboundRequest, type OutboundResponse, refuse, refuseWithin } from './verifier.ts';

export const OUTBOUND_TIMEOUT_MS = 10_000;
export const MAX_OUTBOUND_REQUESTS = 256;

/** The resolver and the sockets behind `Outbound`. */
export interface OutboundNetwork {
  /** The IP addresses of the URL's host. */
  resolve(url: URL): Promise<readonly string[]>;
  /** Connects to one of `addresses`, so that a second DNS answer cannot lead elsewhere. */
  exchange(request: OutboundRequest, addresses: readonly string[], signal: AbortSignal): Promise<OutboundResponse>;
}

/** The number of retries that Kubernetes' own client, client-go, makes. */
export const MAX_RETRIES = 10;
/** No retry begins later than this after the first attempt. */
export const RETRY_PERIOD_MS = 30_000;

/**
 * Creates the HTTP client of one auth method, with its limits of hosts, time and concurrent requests.
 * @param allowedHosts names and `*.suffix` patterns; when it is empty, only link-local addresses are refused
 */
export function createOutbound(allowedHosts: readonly string[], clock: Clock, network: OutboundNetwork): Outbound {
  let running = 0;

  const requireAllowed = (url: URL): void => {
    const host = bareHost(url);
    if (isLinkLocal(host)) refuse(`${host} is a link-local address`);
    if (allowedHosts.length > 0 && !allowedHosts.some((pattern) => matchesHost(pattern.toLowerCase(), host))) {
      refuse(`the host ${host} is not in acl.auth_method_allowed_hosts`);
    }
  };

  const exchange = async (request: OutboundRequest, signal: AbortSignal): Promise<OutboundResponse> => {
    running++;
    try {
      const addresses = await network.resolve(request.url);
      if (addresses.some(isLinkLocal)) refuse('the host has a link-local address');
      signal.throwIfAborted();
      return await network.exchange(request, addresses, signal);
    } finally {
      running--;
    }
  };

  return {
    requireAllowed,
    send: async (request) => {
      requireAllowed(request.url);
      if (running >= MAX_OUTBOUND_REQUESTS) throw new LictorError('rate-limited', 'too many logins are in progress; try again later');
      const timeout = new AbortController();
      const signal = request.signal === undefined ? timeout.signal : AbortSignal.any([request.signal, timeout.signal]);
      const response = exchange(request, signal).catch(refuseWithin(`request to ${request.url.host} failed`));
      if (await doneWithin(clock, OUTBOUND_TIMEOUT_MS, response)) return response;
      timeout.abort();
      return refuse(`${request.url.host} did not answer within ${formatDuration(OUTBOUND_TIMEOUT_MS)}`);
    },
  };
}

/** The name or address without the brackets of IPv6. */
export function bareHost(url: URL): string {
  return url.hostname.replace(/^\[|\]$/g, '');
}

function matchesHost(pattern: string, host: string): boolean {
  return pattern.startsWith('*.') ? isIP(host) === 0 && host.endsWith(pattern.slice(1)) : host === pattern;
}

/**
 * Repeats a request for as long as the answer has status 429 or 5xx and a `Retry-After` header. The last answer is returned at once when
 * the pause that it asks for would exceed a limit. The signal of the request ends a pause.
 */
export function obeyRetryAfter(outbound: Pick<Outbound, 'send'>, clock: Clock): Pick<Outbound, 'send'> {
  // Pauses have their own limit, because logins are unauthenticated and the limit of running requests does not count paused ones.
  let pausing = 0;
  const pause = async (delayMs: number, signal: AbortSignal | undefined): Promise<void> => {
    if (pausing >= MAX_OUTBOUND_REQUESTS) throw new LictorError('rate-limited', 'too many logins are in progress; try again later');
    pausing++;
    await sleep(clock, delayMs, signal).finally(() => pausing--);
  };
  return {
    send: async (request) => {
      const endMs = clock.monotonic() + RETRY_PERIOD_MS;
      for (let retries = 0; ; retries++) {
        const response = await outbound.send(request);
        const delayMs = retryAfterMs(response.status, response.headers['retry-after'], clock.now());
        if (delayMs === undefined || retries >= MAX_RETRIES || clock.monotonic() + delayMs > endMs) return response;
        await pause(delayMs, request.signal);
      }
    },
  };
}
