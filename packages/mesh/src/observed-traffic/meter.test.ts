import { FakeClock } from '@lictor/base/testing';
import { decode, type TrafficReport, trafficReport } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import type { Decision } from '../intention/decision.ts';
import { latencyBin, latencyQuantileMs } from './latency.ts';
import { type ReportDelivery, TrafficMeter } from './meter.ts';
import { validateTrafficReport, withInstance } from './report.ts';

const ALLOWED: Decision = { verdict: 'allow', layer: 'default', source: { name: 'web' }, destination: 'api', reason: 'default' };
const DENIED: Decision = { ...ALLOWED, verdict: 'deny', ruleId: 'api/web', reason: 'a rule' };
const AUDITED: Decision = { ...DENIED, verdict: 'allow', shadowVerdict: 'deny' };

/** The receiver gives the answers in order, and then takes every report. */
function start(...answers: (ReportDelivery | 'fails' | 'hangs')[]) {
  const clock = new FakeClock();
  const reports: TrafficReport[] = [];
  const meter = new TrafficMeter(clock, async (report, signal) => {
    validateTrafficReport(report);
    reports.push(report);
    const answer = answers.shift() ?? 'taken';
    if (answer === 'hangs') await new Promise((resolve) => signal.addEventListener('abort', resolve));
    if (answer === 'fails' || answer === 'hangs') throw new Error(answer);
    return answer;
  });
  const sentWithin = (ms: number) => clock.advance(ms).then(() => reports.splice(0));
  const edgesWithin = async (ms: number) => (await sentWithin(ms)).flatMap(({ Edges }) => Edges);
  return { clock, meter, sentWithin, edgesWithin };
}

describe('TrafficMeter', () => {
  it('reports a new edge and another outcome soon, and other counts every five seconds', async () => {
    const { meter, edgesWithin } = start();
    meter.count(ALLOWED, 'http')?.open().close(true, 0.2);
    expect(await edgesWithin(100)).toMatchObject([{ Source: 'web', Allowed: 1, Errors: 1, Latency: [0, 0, 1] }]);
    meter.count(ALLOWED, 'http', 2);
    expect(await edgesWithin(4999)).toEqual([]);
    expect(await edgesWithin(1)).toMatchObject([{ Allowed: 2, Errors: 0, Latency: [] }]);
    meter.count(ALLOWED, 'http');
    meter.count(DENIED, 'http');
    expect(await edgesWithin(500)).toMatchObject([{ Allowed: 1, Denied: 1, LastOutcome: 'denied', LastDenial: { Rule: 'api/web' } }]);
  });

  it('reports an edge for as long as a call is open, and has no timer before or after', async () => {
    const { clock, meter, edgesWithin } = start();
    expect(clock.pendingTimers).toBe(0);
    const open = meter.count(ALLOWED, 'tcp')?.open();
    expect((await edgesWithin(90_000)).map(({ Allowed }) => Allowed)).toEqual([1, 0, 0, 0, 0]);
    open?.close(false);
    await clock.advance(5000);
    expect(clock.pendingTimers).toBe(0);
  });

  it('counts open connections once more for each change of their outcome', async () => {
    const { meter, edgesWithin } = start();
    meter.count(ALLOWED, 'tcp', 2)?.open().open();
    for (const decision of [ALLOWED, AUDITED, AUDITED, DENIED]) meter.review('api', () => decision);
    meter.review('other', () => ALLOWED);
    expect(await edgesWithin(100)).toMatchObject([{ Allowed: 2, Audited: 2, Denied: 2, LastOutcome: 'denied' }]);
  });

  it('repeats a report that has failed or got no answer, and keeps later counts', async () => {
    const { meter, edgesWithin } = start('fails', 'hangs');
    meter.count(ALLOWED, 'tcp');
    await edgesWithin(100);
    meter.count(ALLOWED, 'tcp', 5);
    expect((await edgesWithin(20_000)).map(({ Allowed }) => Allowed)).toEqual([1, 1, 5]);
  });

  it('leaves a receiver without support alone for five minutes, and then admits the loss', async () => {
    const { meter, sentWithin } = start('unsupported');
    meter.count(ALLOWED, 'tcp');
    await sentWithin(100);
    meter.count(DENIED, 'tcp');
    expect(await sentWithin(299_999)).toEqual([]);
    expect(await sentWithin(1)).toMatchObject([{ Truncated: true, Edges: [{ Allowed: 0, Denied: 1 }] }]);
  });

  it('limits its edges, and makes room when they are quiet', async () => {
    const { meter, sentWithin } = start();
    for (let at = 0; at < 5000; at++) meter.count({ ...ALLOWED, source: { name: `web-${at}` } }, 'tcp');
    const reports = await sentWithin(70_000);
    expect([reports.flatMap(({ Edges }) => Edges).length, reports[0]?.Truncated]).toEqual([4096, true]);
    meter.count(ALLOWED, 'tcp');
    await sentWithin(100);
    expect(meter.count(ALLOWED, 'tcp')).toBeDefined();
  });

  it('sends the rest when it stops, and does not wait long for the answer', async () => {
    const { clock, meter, edgesWithin } = start('hangs');
    meter.count(ALLOWED, 'tcp');
    const [, edges] = await Promise.all([meter.stop(), edgesWithin(500)]);
    expect([edges.length, clock.pendingTimers]).toEqual([1, 0]);
  });

  it('keeps instances apart, and counts for the edge alone beyond their limit', async () => {
    const { clock, meter, edgesWithin } = start();
    for (let at = 0; at < 4098; at++) meter.count(ALLOWED, 'http', 1, { Node: 'n', ID: `api-${at}` });
    const edges = await edgesWithin(30_000);
    expect(edges).toHaveLength(4097);
    expect(edges.filter(({ Instance }) => Instance === undefined)).toMatchObject([{ Allowed: 2 }]);

    await clock.advance(61_000);
    meter.count(ALLOWED, 'http');
    await edgesWithin(5000);
    meter.count(ALLOWED, 'http', 1, { Node: 'n', ID: 'late' });
    expect(await edgesWithin(5000)).toMatchObject([{ Instance: { ID: 'late' } }]);
  });
});

describe('a report', () => {
  it('gets its instance in two steps, and stays valid when the instance cannot be named', () => {
    const report = decode(trafficReport, { Edges: [{ Source: 'web', Destination: 'api' }] });
    expect(withInstance(withInstance(report, { ID: 'api-1' }), { Node: 'n' }).Edges[0]?.Instance).toEqual({ Node: 'n', ID: 'api-1' });
    for (const known of [{ Node: 'n' }, { ID: 'a'.repeat(257) }]) expect(withInstance(report, known)).toEqual(report);
  });

  it.each([
    { Source: '*' },
    { Destination: '' },
    { SourcePeer: 'a\nb' },
    { Source: 'a'.repeat(257) },
    { Allowed: 2 ** 32 },
    { Instance: { ID: '' } },
    { Instance: { ID: 'a', Node: 'n'.repeat(257) } },
    { Latency: Array.from({ length: 41 }, () => 1) },
    { LastDenial: { Reason: 'a'.repeat(1025) } },
  ])('is refused for a field out of bounds (%#)', (fields) => {
    const report = decode(trafficReport, { Edges: [{ Source: 'web', Destination: 'api', ...fields }] });
    expect(() => validateTrafficReport(report)).toThrow('Invalid traffic report');
  });

  it('keeps durations from 0.1 ms to a minute within 20%', () => {
    for (let ms = 0.1; ms < 60_000; ms *= 1.03) {
      const histogram = [...Array<number>(latencyBin(ms)).fill(0), 1];
      expect(Math.abs(latencyQuantileMs(histogram, 0.5)! / ms - 1)).toBeLessThan(0.2);
    }
  });
});
