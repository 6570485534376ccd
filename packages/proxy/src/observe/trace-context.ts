import type { Random } from '@lictor/base';
import { getHeader, type HeaderList, removeHeader, setHeader } from '@lictor/traffic/internal';

/** The ids of a span, in hexadecimal. */
export interface SpanContext {
  readonly traceId: string;
  readonly spanId: string;
  /** Empty for the first span of a trace. */
  readonly parentSpanId: string;
}

export interface Sampler {
  /** The share of traces that are recorded, from 0 to 1. */
  readonly ratio: number;
  /** Whether the sampled flag of a request's `traceparent` takes precedence over the ratio. */
  readonly followsParent: boolean;
}

/**
 * Matches a valid `traceparent` (https://www.w3.org/TR/trace-context/#traceparent-header): the IDs are not all zeros, and only versions
 * after 00 may have further fields.
 */
const TRACEPARENT = /^(?!ff|00.{54})[\da-f]{2}-(?!0{32})([\da-f]{32})-(?!0{16})([\da-f]{16})-([\da-f]{2})(?:-|$)/;
const SAMPLED = 1;

/**
 * Continues the request's trace or begins one, and writes `traceparent` with the sampling decision. Returns undefined when the request is
 * not sampled.
 */
export function startSpan(headers: HeaderList, sampler: Sampler, random: Random): SpanContext | undefined {
  const [, parentTraceId, parentSpanId = '', flags = ''] = TRACEPARENT.exec(getHeader(headers, 'traceparent') ?? '') ?? [];
  const hasParent = parentTraceId !== undefined;
  const traceId = parentTraceId ?? randomId(random, 16);
  const isSampled = hasParent && sampler.followsParent ? (Number.parseInt(flags, 16) & SAMPLED) !== 0 : fractionOf(traceId) < sampler.ratio;
  // The header stays unchanged, so that the next hop does not refer to a parent span that is never exported.
  if (hasParent && !isSampled) return undefined;
  if (!hasParent) removeHeader(headers, 'tracestate');
  const spanId = randomId(random, 8);
  setHeader(headers, 'traceparent', `00-${traceId}-${spanId}-${isSampled ? '01' : '00'}`);
  return isSampled ? { traceId, spanId, parentSpanId } : undefined;
}

/** Maps a trace ID to [0, 1), so that all proxies with the same ratio sample the same traces. */
function fractionOf(traceId: string): number {
  return Number.parseInt(traceId.slice(-12), 16) / 2 ** 48;
}

function randomId(random: Random, length: number): string {
  return Buffer.from(random.bytes(length)).toString('hex');
}
