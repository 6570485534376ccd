import { FakeClock } from '@lictor/base/testing';
import type { ProxyTapOrder, TapFilter, TapReport, TrafficReport } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import type { Decision } from '../intention/decision.ts';
import { type ReportDelivery, TrafficMeter } from './meter.ts';
import { authorizeReport, validateTrafficReport } from './report.ts';
import { validateTapQuery } from './tap-filter.ts';
import { type CallFacts, Tap } from './tap.ts';

const ALLOWED: Decision = { verdict: 'allow', layer: 'default', source: { name: 'web' }, destination: 'api', reason: 'default' };
const DENIED: Decision = { ...ALLOWED, verdict: 'deny', ruleId: 'api/web', reason: 'a rule' };
const GET: CallFacts = { kind: 'request', method: 'GET', target: '/orders/1', status: 200, durationMs: 1.234 };
const ORDER: ProxyTapOrder = { ID: 'all', Filter: {}, PerSecond: 10, Destination: 'api', Node: 'n1', Instance: 'api-1' };

function startMeter(answer: () => ReportDelivery = () => 'taken') {
  const clock = new FakeClock();
  const reports: TrafficReport[] = [];
  const meter = new TrafficMeter(clock, async (report) => {
    reports.push(report);
    return answer();
  });
  const tapsWithin = async (ms: number): Promise<TapReport[]> => {
    await clock.advance(ms);
    for (const report of reports) validateTrafficReport(report);
    return reports.splice(0).flatMap(({ Taps = [] }) => Taps);
  };
  return { clock, meter, tapsWithin };
}

function start(orders = [ORDER], answer?: () => ReportDelivery) {
  const started = startMeter(answer);
  const callsWithin = async (ms: number) => (await started.tapsWithin(ms)).flatMap(({ Calls }) => Calls);
  return { ...started, callsWithin, tap: new Tap(orders, started.meter.taps, started.clock) };
}

function totalsOf(reports: readonly TapReport[]): [calls: number, skipped: number] {
  return [reports.flatMap(({ Calls }) => Calls).length, reports.reduce((sum, { Skipped }) => sum + Skipped, 0)];
}

describe('a tap', () => {
  it('says at once that it takes part, reports a call within 200 ms, and has no timer in between', async () => {
    const { clock, meter, tap, tapsWithin, callsWithin } = start();
    expect(await tapsWithin(20)).toEqual([{ ID: 'all', Destination: 'api', Node: 'n1', Instance: 'api-1', Calls: [], Skipped: 0 }]);
    expect(meter.isIdle).toBe(true);
    const AtMs = clock.now();
    tap.record(DENIED, { ...GET, status: 403, hasFailed: true });
    expect(meter.isIdle).toBe(false);
    const request = { Kind: 'request', Method: 'GET', Path: '/orders/1', Status: 403, GrpcStatus: '', DurationMs: 1.23 };
    expect(await callsWithin(200)).toEqual([
      { AtMs, Source: 'web', SourcePeer: '', ...request, Outcome: 'denied', Failed: false, Rule: 'api/web' },
    ]);
    expect(meter.isIdle).toBe(true);
  });

  it.each([
    ['/login?password=secret', '/login'],
    ['/page#secret', '/page'],
    ['/cart;jsessionid=secret;v=2/..;/items', '/cart;jsessionid=*;v=*/..;/items'],
    ['/\x1b[2J\x9b\xff', '/%1B[2J%9B%FF'],
    [`/${'a'.repeat(255)}?secret`, `/${'a'.repeat(255)}`],
    [`/${'a'.repeat(60_000)}`, `/${'a'.repeat(252)}...`],
    [`/${'\x7f'.repeat(200)}`, `/${'%7F'.repeat(84)}...`],
  ])('shows no secret and no control character of a path (%#)', async (target, Path) => {
    const { tap, callsWithin } = start();
    tap.record(ALLOWED, { ...GET, target, grpcStatus: 'any text' });
    expect(await callsWithin(20)).toMatchObject([{ Path, GrpcStatus: '' }]);
  });

  it.each<[TapFilter, string[]]>([
    [{}, ['/orders/1', '/fails', '/denied', '/audited', '/peer']],
    [{ source: 'WEB' }, ['/orders/1', '/fails', '/denied', '/audited']],
    [{ method: 'post' }, ['/fails']],
    [{ path: '/orders' }, ['/orders/1']],
    [{ path: '/fails?key=1' }, []],
    [{ status: '5xx' }, ['/fails']],
    [{ status: '403' }, ['/denied']],
    [{ outcome: 'failed' }, ['/fails']],
    [{ outcome: 'audited' }, ['/audited']],
    [{ outcome: 'trouble', status: '2xx' }, ['/audited']],
    [{ outcome: 'trouble' }, ['/fails', '/denied', '/audited']],
  ])('records only what matches %j', async (Filter, paths) => {
    const { tap, callsWithin } = start([{ ...ORDER, Filter }]);
    tap.record(ALLOWED, GET);
    tap.record(ALLOWED, { ...GET, method: 'POST', target: '/fails?key=1', status: 503, hasFailed: true });
    tap.record(DENIED, { ...GET, target: '/denied', status: 403 });
    tap.record({ ...DENIED, verdict: 'allow', shadowVerdict: 'deny' }, { ...GET, target: '/audited' });
    tap.record({ ...ALLOWED, source: { name: 'web', peer: 'other' } }, { ...GET, target: '/peer' });
    tap.record({ ...ALLOWED, destination: 'db' }, { ...GET, target: '/another-destination' });
    tap.record({ ...DENIED, source: { name: 'spiffe://no/service' } }, { ...GET, target: '/no-service' });
    expect((await callsWithin(20)).map(({ Path }) => Path)).toEqual(paths);
  });

  it('counts what is above its rate, which a busy tap does not take from another', async () => {
    const { tap, tapsWithin } = start([ORDER, { ...ORDER, ID: 'errors', Filter: { status: '5xx' } }]);
    for (let call = 0; call < 1000; call++) tap.record(ALLOWED, GET);
    tap.record(ALLOWED, { ...GET, status: 500 });
    const reports = await tapsWithin(1000);
    expect(totalsOf(reports.filter(({ ID }) => ID === 'all'))).toEqual([20, 981]);
    expect(totalsOf(reports.filter(({ ID }) => ID === 'errors'))).toEqual([1, 0]);
    for (let call = 0; call < 1000; call++) tap.record(ALLOWED, GET);
    expect(totalsOf(await tapsWithin(1000))).toEqual([10, 990]);
  });

  it('gives up a report that fails, and counts its calls in the next one', async () => {
    let isDown = true;
    const { meter, tap, tapsWithin } = start([ORDER], () => {
      if (isDown) throw new Error('no leader');
      return 'taken';
    });
    tap.record(ALLOWED, GET);
    expect(await tapsWithin(10_000)).toHaveLength(3);
    expect(meter.isIdle).toBe(true);
    isDown = false;
    tap.record(ALLOWED, GET);
    expect(totalsOf(await tapsWithin(1000))).toEqual([1, 1]);
  });

  it('is limited again by the meter that passes it on', async () => {
    const { tap, tapsWithin } = start();
    for (let call = 0; call < 21; call++) tap.record(ALLOWED, GET);
    const Taps = await tapsWithin(20);
    const agent = startMeter();
    for (let copy = 0; copy < 20; copy++) agent.meter.add({ Edges: [], Truncated: false, Taps });
    expect(totalsOf(await agent.tapsWithin(20))).toEqual([200, 220]);
  });
});

describe('a report of taps', () => {
  it('needs the permission for each destination, and is refused beyond its limits', async () => {
    const { tap, tapsWithin } = start();
    tap.record(ALLOWED, GET);
    const [valid] = await tapsWithin(20);
    const call = valid!.Calls[0]!;
    const reportOf = (...changes: Partial<TapReport>[]) => ({
      Edges: [],
      Truncated: false,
      Taps: changes.map((each) => ({ ...valid!, ...each })),
    });
    const allows = (_resource: string, name: string): boolean => name === 'api';
    const ofApi = { accessorId: 'a', allows, allowsPrefix: allows, allowsAny: () => true };
    expect(() => authorizeReport(ofApi, reportOf({}))).not.toThrow();
    expect(() => authorizeReport(ofApi, reportOf({}, { Destination: 'db' }))).toThrow('on "db"');
    const invalid = [
      reportOf(),
      reportOf(...Array<object>(17).fill({})),
      reportOf({ Node: 'n'.repeat(257) }),
      reportOf({ Calls: Array<typeof call>(17).fill(call) }),
      ...[{ Path: '/?a=b' }, { Path: '/'.repeat(257) }, { Source: '*' }].map((change) => reportOf({ Calls: [{ ...call, ...change }] })),
    ];
    for (const report of invalid) expect(() => validateTrafficReport(report)).toThrow('Invalid traffic report');
  });
});

describe('the query of a tap', () => {
  it.each<[string, TapFilter, string]>([
    ['*', {}, 'destination'],
    ['api', { source: 'a/b' }, 'source'],
    ['api', { method: 'M'.repeat(33) }, 'method'],
    ['api', { path: 'orders' }, 'path must begin'],
    ['api', { path: '/a?b=c' }, 'path must begin'],
    ['api', { status: '5x' }, 'status'],
  ])('is refused for %s with %j', (destination, filter, problem) => {
    expect(() => validateTapQuery({ destination, filter, after: 0 })).toThrow(`Invalid tap: the ${problem}`);
  });
});
