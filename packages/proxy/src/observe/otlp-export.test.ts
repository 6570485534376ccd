import { seededRandom } from '@lictor/base';
import { EXPORT_TIMEOUT_MS } from '@lictor/base/telemetry';
import { describe, expect, it } from 'vitest';
import { logged } from '../testing/logs.ts';
import { answer, TestCollector, TestTelemetry } from '../testing/telemetry.ts';
import { parseOtlpSettings } from './otlp-settings.ts';
import { BATCH_DELAY_MS, MAX_BATCH_SPANS, MAX_QUEUED_SPANS } from './span-exporter.ts';
import { FLUSH_TIMEOUT_MS } from './telemetry.ts';
import { startSpan } from './trace-context.ts';

const TRACE = 'ab'.repeat(16);
const PARENT = 'cd'.repeat(8);

describe('the trace context', () => {
  const random = seededRandom(1);
  const start = (headers: string[], ratio: number) => startSpan(headers, { ratio, followsParent: true }, random);

  it("follows the caller's decision, also in a later version of the header", () => {
    expect(start(['traceparent', `00-${TRACE}-${PARENT}-00`], 1)).toBeUndefined();
    expect(start(['traceparent', `01-${TRACE}-${PARENT}-03-more`], 0)).toMatchObject({ traceId: TRACE, parentSpanId: PARENT });
  });

  it.each(['x', `ff-${TRACE}-${PARENT}-01`, `00-${TRACE}-${PARENT}-01-`, `00-${'0'.repeat(32)}-${PARENT}-01`])('replaces %s', (value) => {
    const headers = ['traceparent', value, 'tracestate', 'a=b'];
    const span = start(headers, 1);
    expect([span?.parentSpanId, headers]).toEqual(['', ['traceparent', `00-${span?.traceId}-${span?.spanId}-01`]]);
  });

  it('samples the given share of new traces', () => {
    expect(Array.from({ length: 2000 }, () => start([], 0.25)).filter(Boolean).length / 2000).toBeCloseTo(0.25, 1);
  });
});

describe('the export to a collector', () => {
  it('sends a span that continues the trace, without the query', async () => {
    const collector = await TestCollector.start();
    const web = new TestTelemetry({ OTEL_EXPORTER_OTLP_ENDPOINT: `${collector.url}/`, OTEL_EXPORTER_OTLP_HEADERS: 'x-key=a%20b=' });
    const headers = ['traceparent', `00-${TRACE}-${PARENT}-01`];
    web.send({ headers, target: '/orders?password=1' }, answer(503));
    await web.clock.advance(BATCH_DELAY_MS);
    await expect.poll(() => collector.exports).toMatchObject([{ path: '/v1/traces', headers: { 'x-key': 'a b=' } }]);
    const [span] = collector.spans;
    expect(span).toMatchObject({ traceId: TRACE, parentSpanId: PARENT, spanId: headers[1]?.split('-')[2] });
    expect(span).toMatchObject({ name: 'GET api', kind: 3, status: { code: 2 }, endTimeUnixNano: '1767225600000000000' });
    expect(span?.attributes).toContainEqual({ key: 'url.path', value: { stringValue: '/orders' } });
    const resource = collector.exports[0]?.body.resourceSpans?.[0]?.resource;
    expect(resource?.attributes).toContainEqual({ key: 'service.name', value: { stringValue: 'web' } });
  });

  it('sends totals at the interval, whatever else changes, and everything at the end', async () => {
    const collector = await TestCollector.start();
    const web = new TestTelemetry();
    web.send();
    for (const _ of [1, 2]) await web.configure({ otlp_endpoint: collector.url, otlp_metrics_interval_ms: 2000 }).clock.advance(1000);
    web.send();
    await web.telemetry.stop();
    expect(collector.metrics.filter(({ name }) => name === 'envoy_cluster_upstream_rq_total')).toMatchObject(
      ['1', '2'].map((asInt) => ({ sum: { isMonotonic: true, aggregationTemporality: 2, dataPoints: [{ asInt }] } })),
    );
    expect(collector.metrics.findLast(({ name }) => name === 'envoy_cluster_upstream_rq_time')).toMatchObject({
      histogram: { dataPoints: [{ count: '2', bucketCounts: ['2', ...Array(19).fill('0')] }] },
    });
    expect(collector.spans).toHaveLength(1);
  });

  it('drops spans while the collector hangs, and recovers', async () => {
    const collector = await TestCollector.start();
    const web = new TestTelemetry().configure({ otlp_traces_endpoint: collector.url });
    collector.status = undefined;
    for (let at = 0; at < MAX_BATCH_SPANS + MAX_QUEUED_SPANS + 5; at++) web.send();
    await expect.poll(() => collector.spans.length).toBe(MAX_BATCH_SPANS);
    collector.status = 200;
    await web.clock.advance(EXPORT_TIMEOUT_MS);
    await web.telemetry.stop();
    expect(await web.values('lictor_proxy_dropped_spans_total')).toEqual([MAX_BATCH_SPANS + 5]);
    expect(web.logger.lines.map(({ message }) => message)).toEqual(['export failed', 'export works again']);
  });

  it('does not let a collector that hangs delay the exit', async () => {
    const collector = await TestCollector.start();
    const web = new TestTelemetry().configure({ otlp_endpoint: collector.url });
    collector.status = undefined;
    await Promise.all([web.telemetry.stop(), web.clock.advance(FLUSH_TIMEOUT_MS)]);
    expect(await logged(web.logger, 'export failed')).toMatchObject({ fields: { collector: collector.url } });
  });
});

describe('the settings of OTLP', () => {
  const parse = (env: Record<string, string>) => parseOtlpSettings(env, { otlp_endpoint: 'http://central.test' }, () => undefined);

  it("never send the environment's headers to an endpoint of the config", () => {
    const { traces, metrics } = parse({ OTEL_EXPORTER_OTLP_HEADERS: 'key=1', OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: 'https://own.test/t' });
    expect(traces).toEqual({ url: new URL('https://own.test/t'), headers: { key: '1' } });
    expect(metrics).toEqual({ url: new URL('http://central.test/v1/metrics'), headers: {} });
  });

  it.each([
    [{ OTEL_SDK_DISABLED: 'TRUE' }, { traces: undefined, metrics: undefined }],
    [{ OTEL_METRICS_EXPORTER: 'none' }, { traces: { headers: {} }, metrics: undefined }],
    [{ OTEL_TRACES_SAMPLER: 'always_off' }, { sampler: { ratio: 0, followsParent: false } }],
    [{ OTEL_TRACES_SAMPLER: 'parentbased_traceidratio', OTEL_TRACES_SAMPLER_ARG: '0.1' }, { sampler: { ratio: 0.1, followsParent: true } }],
    [{ OTEL_SERVICE_NAME: 'shop', OTEL_RESOURCE_ATTRIBUTES: 'a=1, b=%' }, { resource: { 'service.name': 'shop', a: '1', b: '%' } }],
  ])('follow %j', (env, settings) => {
    expect(parse(env)).toMatchObject(settings);
  });

  it('warn once of an unusable value, without quoting it', () => {
    const config = { otlp_endpoint: 'user:secret', trace_sample_percent: 101 };
    expect(
      new TestTelemetry()
        .configure(config)
        .configure(config)
        .logger.lines.map(({ message }) => message),
    ).toEqual([
      'otlp_endpoint has no effect: a URL with http:// or https:// is expected',
      'trace_sample_percent has no effect: a number from 0 to 100 is expected',
    ]);
  });
});
