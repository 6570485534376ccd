/** The messages of OTLP in their JSON encoding: https://opentelemetry.io/docs/specs/otlp/#json-protobuf-encoding */
import { BUCKET_BOUNDS_MS, type Metric, type Sample } from './metric.ts';

export type Attributes = Readonly<Record<string, string | number | undefined>>;

/** Who has measured: `scope` names the program, and `resource` describes its process. */
export interface Producer {
  readonly scope: string;
  readonly resource: Attributes;
}

const CUMULATIVE = 2;
const MAX_ATTRIBUTE_LENGTH = 1024;
const MAX_POINTS_IN_REQUEST = 256;

/** Encodes a request with spans that are encoded already. */
export function encodeTraces({ scope, resource }: Producer, spans: readonly string[]): string {
  const scopeSpans = `[{"scope":${JSON.stringify({ name: scope })},"spans":[${spans.join(',')}]}]`;
  return `{"resourceSpans":[{"resource":${JSON.stringify({ attributes: encodeAttributes(resource) })},"scopeSpans":${scopeSpans}}]}`;
}

/** Encodes the totals since `startedMs`, in as many requests as keep each of them small. */
export function* encodeMetrics({ scope, resource }: Producer, all: Iterable<Metric>, startedMs: number, nowMs: number): Generator<string> {
  const times = { startTimeUnixNano: encodeTime(startedMs), timeUnixNano: encodeTime(nowMs) };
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
      resourceMetrics: [{ resource: { attributes: encodeAttributes(resource) }, scopeMetrics: [{ scope: { name: scope }, metrics }] }],
    });
  };
  for (const metric of all) {
    for (const sample of metric.samples) {
      batch.push({ metric, point: { ...times, ...dataPoint(sample, metric) } });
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

function dataPoint({ labels, value }: Sample, { hasFractions }: Metric): object {
  const attributes = encodeAttributes(labels);
  if (typeof value === 'number') return hasFractions ? { attributes, asDouble: value } : { attributes, asInt: String(value) };
  const bucketCounts = Array.from(value.buckets, String);
  return { attributes, count: String(value.count), sum: value.sum, bucketCounts, explicitBounds: BUCKET_BOUNDS_MS };
}

export function encodeAttributes(attributes: Attributes): object[] {
  const list: object[] = [];
  for (const [key, value = ''] of Object.entries(attributes)) {
    if (typeof value === 'number') list.push({ key, value: { intValue: String(value) } });
    else if (value !== '') list.push({ key, value: { stringValue: value.slice(0, MAX_ATTRIBUTE_LENGTH).toWellFormed() } });
  }
  return list;
}

export function encodeTime(timeMs: number): string {
  return `${Math.round(timeMs * 1000)}000`;
}
