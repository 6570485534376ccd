import { silentLogger } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { startServer } from '@lictor/test-kit';
import { describe, expect, it, onTestFinished } from 'vitest';
import { OtlpSink } from './otlp.ts';

describe('OTLP', () => {
  it('makes up for a failed export, and does not repeat a gauge that has arrived', async () => {
    const statuses = [503];
    const server = await startServer((_request, response) => response.writeHead(statuses.shift() ?? 200).end());
    onTestFinished(() => server.close());
    const clock = new FakeClock();
    const collector = { url: new URL(`http://${server.address}/v1/metrics`), headers: {} };
    const sink = new OtlpSink({ collector: () => collector, intervalMs: 1000, resource: {} }, clock, silentLogger);
    sink.gauge('consul.host.g', 0.5, undefined, 'consul.g');
    sink.count('consul.c', 2, undefined);
    await sink.flush();
    sink.count('consul.c', 3, undefined);
    sink.sample('consul.s', 7, undefined);
    await clock.advance(1000);
    await sink.flush();
    sink.close();
    const totals = [
      { name: 'consul.c', sum: { isMonotonic: true, dataPoints: [{ asDouble: 5 }] } },
      { name: 'consul.s', histogram: { dataPoints: [{ count: '1', sum: 7 }] } },
    ];
    const exports = [[{ name: 'consul.g', gauge: { dataPoints: [{ asDouble: 0.5 }] } }, ...totals], totals];
    expect(server.requests.slice(1).map(({ body }): unknown => JSON.parse(body))).toMatchObject(
      exports.map((metrics) => ({ resourceMetrics: [{ scopeMetrics: [{ metrics }] }] })),
    );
  });
});
