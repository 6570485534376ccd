import { DISCARD, type HttpRequest, replyLocally, type ResponseSink } from '@lictor/traffic/internal';
import { describe, expect, it } from 'vitest';
import { answer, callerOf, TestTelemetry } from '../testing/telemetry.ts';
import { MAX_PLAINTEXT_CALLERS } from './plaintext-callers.ts';
import { MAX_STATUS_CODES, MAX_TALLIES } from './request-metrics.ts';

/** Sends a request that the test answers itself. */
function begin(web: TestTelemetry, fields: Partial<HttpRequest> = {}) {
  let response!: ResponseSink;
  const body = web.send(fields, (_, sink) => {
    response = sink;
    return { ...DISCARD, write: () => false };
  });
  return { body, response };
}

describe('the metrics of requests', () => {
  it("count by route and by destination, with Consul's labels", async () => {
    const web = new TestTelemetry();
    web.send({}, answer(200, { route: 1 }));
    web.send({}, answer(504, { route: 0, cluster: 'v2.api', subset: 'v2', retries: 2, flags: 'UT' }));
    const edge = ['consul_source_service="web"', 'consul_destination_service="api"', 'consul_destination_datacenter="dc1"'];
    expect(await web.values('envoy_cluster_upstream_rq_total', ...edge)).toEqual([1, 3]);
    expect(await web.values('envoy_cluster_upstream_rq_retry')).toEqual([0, 2]);
    expect(await web.values('envoy_cluster_upstream_rq_timeout')).toEqual([0, 1]);
    expect(await web.values('envoy_cluster_upstream_rq', 'service_subset="v2"', 'envoy_response_code="504"')).toEqual([1]);
    expect(await web.values('envoy_http_downstream_rq_xx', 'consul_upstream_service="api"', 'lictor_route="0"')).toEqual([0, 0, 0, 0, 1]);
  });

  it('count a refusal for its caller, and not for the application', async () => {
    const web = new TestTelemetry();
    web.send({}, answer(200), 'inbound');
    web.send({ caller: callerOf('a"\n') }, (request, sink) => replyLocally(request, sink, { status: 403, reason: 'rule' }), 'inbound');
    expect(await web.values('envoy_http_downstream_rq_xx', '"public_listener"', 'lictor_caller="a\\"\\n"')).toEqual([0, 0, 0, 1, 0]);
    expect(await web.values('envoy_cluster_upstream_rq_total', '"local_app"')).toEqual([1]);
    expect(web.records).toMatchObject([
      { transport: 'plaintext', outcome: 'closed' },
      { outcome: 'denied', reason: 'rule' },
    ]);
  });

  it('count a request once, also when its body is aborted after the response', async () => {
    const web = new TestTelemetry();
    const { body, response } = begin(web, { hasBody: true });
    expect(await web.values('envoy_http_downstream_rq_active')).toEqual([1]);
    await web.clock.advance(10);
    response.head(204, [], false);
    body.abort({ kind: 'cancelled', reason: 'answered' });
    expect(await web.values('envoy_http_downstream_rq_active')).toEqual([0]);
    expect(await web.values('envoy_http_downstream_rq_time_bucket')).toEqual([0, 0, 0, ...Array(17).fill(1)]);
    expect(await web.values('envoy_http_downstream_rq_time_sum')).toEqual([10]);
  });

  it('do not count a request as completed whose client has left', async () => {
    const web = new TestTelemetry();
    begin(web).body.abort({ kind: 'cancelled', reason: 'the client has left' });
    expect(await web.values('envoy_http_downstream_rq_completed')).toEqual([0]);
    expect(web.records).toMatchObject([{ outcome: 'failed', reason: 'the client has left', http: { status: 0, flags: 'DC' } }]);
  });

  it('follow an upgrade until both directions have ended, and pass backpressure on', () => {
    const web = new TestTelemetry();
    const { body, response } = begin(web, { hasBody: true, upgrade: 'websocket' });
    response.head(101, [], true);
    response.end();
    expect(body.write(Buffer.from('late'))).toBe(false);
    body.end();
    expect(web.records).toMatchObject([{ rxBytes: 4, outcome: 'closed' }]);
  });

  it('have a bounded number of series', async () => {
    const web = new TestTelemetry();
    for (let at = 0; at < MAX_TALLIES + 7; at++) web.send({ caller: callerOf(`s${at}`) }, answer(200 + (at % 300)), 'inbound');
    expect(await web.values('envoy_http_downstream_rq_total')).toEqual([...Array(MAX_TALLIES).fill(1), 7]);
    expect(await web.values('envoy_cluster_upstream_rq')).toHaveLength(MAX_STATUS_CODES);
  });
});

describe('telemetry', () => {
  it('changes no header and sets no timer when nothing is configured', () => {
    const web = new TestTelemetry();
    const headers = ['traceparent', 'invalid'];
    web.send({ headers });
    expect([headers, web.clock.pendingTimers, web.stdout]).toEqual([['traceparent', 'invalid'], 0, []]);
  });

  it('keeps the latest plaintext callers', () => {
    const { telemetry } = new TestTelemetry();
    for (let at = 0; at < 2000; at++) for (const host of [`2001:db8::${at}`, '192.0.2.1']) telemetry.recordPlaintextCaller(host);
    const callers = telemetry.plaintextCallers.list();
    expect(callers).toHaveLength(MAX_PLAINTEXT_CALLERS);
    expect(callers[0]).toEqual({ Host: '192.0.2.1', Connections: 2000, LastSeen: '2026-01-01T00:00:00.000Z' });
  });
});
