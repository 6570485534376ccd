import type { Backoff } from '@lictor/base';
import type { ServiceRoute } from '@lictor/protocol/internal';
import { isGatewayError } from '../balancer/outlier.ts';
import type { HttpFailure } from '../http/exchange.ts';
import { getHeader, type HeaderList } from '../http/headers.ts';

/** The retries that a route asks for. */
export interface RetryPolicy {
  readonly maxRetries: number;
  coversFailure(failure: HttpFailure): boolean;
  coversResponse(status: number, headers: HeaderList): boolean;
}

type ResponseTest = RetryPolicy['coversResponse'];

/** The most retries that a request gets without a retry policy, after failures for which `isSafeToRetry` holds. */
export const MAX_SAFE_RETRIES = 5;
export const RETRY_BACKOFF: Backoff = { firstMs: 25, maxMs: 250, jitter: 1 };
/** The retry budget is this share of a cluster's active requests, but at least `MIN_BUDGET` requests. */
const BUDGET_SHARE = 0.2;
const MIN_BUDGET = 32;
/**
 * The safe methods of RFC 9110 section 9.2.1. PUT and DELETE are left out although they are idempotent, because a repeated write can
 * overwrite a later one, and reach a second instance.
 */
const READ_ONLY = new Set(['GET', 'HEAD', 'OPTIONS', 'TRACE']);

const RESPONSE_TESTS: Readonly<Record<string, ResponseTest>> = {
  '5xx': (status) => status >= 500,
  'gateway-error': isGatewayError,
  'retriable-4xx': (status) => status === 409,
  'envoy-ratelimited': (_, headers) => getHeader(headers, 'x-envoy-ratelimited') !== undefined,
  cancelled: hasGrpcStatus('1'),
  'deadline-exceeded': hasGrpcStatus('4'),
  'resource-exhausted': hasGrpcStatus('8'),
  internal: hasGrpcStatus('13'),
  unavailable: hasGrpcStatus('14'),
};

export function compileRetryPolicy(destination: ServiceRoute['Destination'] = {}): RetryPolicy {
  const { NumRetries = 1, RetryOn = [], RetryOnStatusCodes = [], RetryOnConnectFailure = false } = destination;
  const tests = RetryOn.flatMap((condition) => RESPONSE_TESTS[condition] ?? []);
  if (RetryOnStatusCodes.length > 0) tests.push((status) => RetryOnStatusCodes.includes(status));
  const coversReset = ['5xx', 'gateway-error', 'reset'].some((condition) => RetryOn.includes(condition));
  const kinds = new Set<HttpFailure['kind']>(coversReset ? ['connect', 'refused', 'stale', 'reset'] : []);
  if (RetryOnConnectFailure || RetryOn.includes('connect-failure')) kinds.add('connect');
  if (RetryOn.includes('refused-stream')) kinds.add('refused');
  return {
    maxRetries: NumRetries,
    coversFailure: ({ kind }) => kinds.has(kind),
    coversResponse: (status, headers) => tests.some((test) => test(status, headers)),
  };
}

/**
 * Whether a failed request can be sent again without harm: the server has not processed it, or the connection was stale and the method is
 * read-only.
 */
export function isSafeToRetry({ kind }: HttpFailure, method: string): boolean {
  return kind === 'connect' || kind === 'refused' || (kind === 'stale' && READ_ONLY.has(method));
}

/** Returns how many of a cluster's requests may be in a policy's retries at one time, so that retries cannot multiply an overload. */
export function retryBudget(activeRequests: number): number {
  return Math.max(MIN_BUDGET, activeRequests * BUDGET_SHARE);
}

function hasGrpcStatus(code: string): ResponseTest {
  return (_, headers) => getHeader(headers, 'grpc-status') === code;
}
