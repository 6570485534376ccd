import { qualifiedNameOf } from '@lictor/traffic';
/** The messages of OTLP in their JSON encoding: https://opentelemetry.io/docs/specs/otlp/#json-protobuf-encoding */
import { BUCKET_BOUNDS_MS, type Metric, type Sample } from './metric.ts';
import type { ObservedExchange } from './observed-exchange.ts';

export type Attributes = Readonly<Record<string, string | number | undefined>>;

const SCOPE = { name: 'lictor-proxy' };
const SPAN_KINDS = { inbound: 2, upstream: 3 } as const;
const STATUS_ERROR = 2;
const CUMULATIVE = 2;
const MAX_ATTRIBUTE_LENGTH = 1024;
const MAX_POINTS_IN_REQUEST = 256;
const KNOWN_METHODS = new Set(['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS', 'CONNECT', 'TRACE', 'QUERY']);

/** Encodes the span of an exchange, with the attributes of OpenTelemetry's conventions for HTTP. */
export function encodeSpan(exchange: ObservedExchange, endedMs: number): string {
  const { direction, status, grpcStatus, reason } = exchange;
  const { method, authority, version, caller, notes } = exchange.request;
  const hasFailed = exchange.isAborted || status >= (direction === 'inbound' ? 500 : 400) || (grpcStatus ?? 0) !== 0;
  return JSON.stringify({
    ...exchange.span,
    name: `${KNOWN_METHODS.has(method) ? method : 'HTTP'} ${notes.service}`.trimEnd(),
    kind: SPAN_KINDS[direction],
    startTimeUnixNano: nanoseconds(endedMs - exchange.durationMs),
    endTimeUnixNano: nanoseconds(endedMs),
    status: hasFailed ? { code: STATUS_ERROR } : {},
    attributes: keyValues({
      'http.request.method': method,
      'http.request.resend_count': notes.retries || undefined,
      'http.response.status_code': status || undefined,
      'rpc.grpc.status_code': grpcStatus,
      'url.path': exchange.path,
      'server.address': authority.replace(/:\d+$/, ''),
      'client.address': caller.host,
      'network.protocol.version': version.slice('HTTP/'.length),
      'peer.service': caller.peer ? qualifiedNameOf(caller.peer) : notes.service,
      'lictor.reason': reason,
      upstream_cluster: exchange.cluster,
      upstream_address: notes.upstreamAddress,
      response_flags: exchange.flags,
    }),
  });
}

/** Encodes a request with spans of `encodeSpan`. */
export function encodeTraces(resource: Attributes, spans: readonly string[]): string {
  const scopeSpans = `[{"scope":${JSON.stringify(SCOPE)},"spans":[${spans.join(',')}]}]`;
  return `{"resourceSpans":[{"resource":${JSON.stringify({ attributes: keyValues(resource) })},"scopeSpans":${scopeSpans}}]}`;
}

/** Encodes the totals since `startedMs`, in as many requests as keep each of them small. */
export function* encodeMetrics(resource: Attributes, all: Iterable<Metric>, startedMs: number, nowMs: number): Generator<string> {
  const times = { startTimeUnixNano: nanoseconds(startedMs), timeUnixNano: nanoseconds(nowMs) };
  let batch: { readonly metric: Metric; readonly point: object }[] = [];
  const takeBatch = (): string => {
    const groups = Map.groupBy(batch, ({ metric }) => metric);
    const metrics = [...groups].map(([metric, rows]) =>
      metricMessage(
        metric,
        rows.map(({ point }) => point),
      ),
    );
    batch = [];
    return JSON.stringify({
      resourceMetrics: [{ resource: { attributes: keyValues(resource) }, scopeMetrics: [{ scope: SCOPE, metrics }] }],
    });
  };
  for (const metric of all) {
    for (const sample of metric.samples) {
      batch.push({ metric, point: { ...times, ...dataPoint(sample) } });
      if (batch.length === MAX_POINTS_IN_REQUEST) yield takeBatch();
    }
  }
  if (batch.length > 0) yield takeBatch();
}

function metricMessage({ name, type, help: description }: Metric, dataPoints: readonly object[]): object {
  if (type === 'gauge') return { name, description, gauge: { dataPoints } };
  const totals = { dataPoints, aggregationTemporality: CUMULATIVE };
  return type === 'counter' ? { name, description, sum: { ...totals, isMonotonic: true } } : { name, description, histogram: totals };
}

function dataPoint({ labels, value }: Sample): object {
  const attributes = keyValues(labels);
  if (typeof value === 'number') return { attributes, asInt: String(value) };
  const bucketCounts = Array.from(value.buckets, String);
  return { attributes, count: String(value.count), sum: value.sum, bucketCounts, explicitBounds: BUCKET_BOUNDS_MS };
}

function keyValues(attributes: Attributes): object[] {
  const list: object[] = [];
  for (const [key, value = ''] of Object.entries(attributes)) {
    if (typeof value === 'number') list.push({ key, value: { intValue: String(value) } });
    else if (value !== '') list.push({ key, value: { stringValue: value.slice(0, MAX_ATTRIBUTE_LENGTH).toWellFormed() } });
  }
  return list;
}

function nanoseconds(timeMs: number): string {
  return `${Math.round(timeMs * 1000)}000`;
}
