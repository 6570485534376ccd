import { FakeClock } from '@lictor/base/testing';
import { tapMarkOf } from '@lictor/mesh/internal';
import { missedBetween, type TapFilter, type TapInstance, type TappedCall, type TapReport } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { TapRegistry } from './taps.ts';

const FIRST = { Node: 'n1', Instance: 'api-1' };
const SECOND = { Node: 'n2', Instance: 'api-2' };
const CALL: TappedCall = {
  AtMs: 0,
  Kind: 'request',
  Source: 'web',
  SourcePeer: '',
  Method: 'GET',
  Path: '/',
  Status: 200,
  GrpcStatus: '',
  DurationMs: 1,
  Outcome: 'allowed',
  Failed: false,
  Rule: '',
};

function start(instances: readonly TapInstance[] = [FIRST, SECOND]) {
  const clock = new FakeClock();
  let onChange: (isLeader: boolean) => void = () => undefined;
  const consensus = {
    isLeader: true,
    onLeadershipChange: (listener: typeof onChange) => {
      onChange = listener;
      return () => undefined;
    },
  };
  const taps = new TapRegistry({ defaultWaitMs: 300_000, maxWaitMs: 600_000 }, { clock, consensus });
  const read = (after = 0, filter: TapFilter = {}, destination = 'api') => taps.read({ destination, filter, after }, instances);
  const orders = async () => (await taps.orders('api', {})).value;
  const report = async (fields: Partial<TapReport>) =>
    taps.report([{ ID: (await orders())[0]!.ID, Destination: 'api', ...FIRST, Calls: [], Skipped: 0, ...fields }]);
  const lead = (isLeader: boolean): void => onChange((consensus.isLeader = isLeader));
  return { clock, taps, read, orders, report, lead };
}

describe('the taps of a leader', () => {
  it('give each reader the records after its index, and none from before its first read', async () => {
    const { read, report } = start();
    const first = read();
    await report({ Calls: [CALL, { ...CALL, Path: '/2' }], Skipped: 3 });
    const second = read(first.index);
    expect(second.value).toMatchObject({ Total: 2, Skipped: 3, Records: [{ ...FIRST, Time: '1970-01-01T00:00:00.000Z' }, { Path: '/2' }] });
    expect([read(second.index).value.Records, read().value.Records]).toEqual([[], []]);

    await report({ Calls: Array<TappedCall>(1200).fill(CALL) });
    const late = read(second.index).value;
    expect([late.Records.length, missedBetween(second.value, late)]).toEqual([1000, 200]);
  });

  it('take no records in the name of another destination', async () => {
    const { read, report } = start();
    const { index } = read();
    await report({ Destination: 'db', Calls: [CALL] });
    expect(read(index).value).toMatchObject({ Records: [], Tapped: 0 });
  });

  it('name the instances that have not answered in three seconds', async () => {
    const { clock, read, report } = start();
    read();
    await report({});
    expect(read().value).toMatchObject({ Instances: 2, Tapped: 1, Silent: [] });
    await clock.advance(3000);
    expect(read().value.Silent).toEqual([SECOND]);
    await report({ Node: 'N2', Instance: '' });
    expect(read().value).toMatchObject({ Tapped: 2, Silent: [] });
  });

  it('wake agents when a tap begins, and when its lease ends', async () => {
    const { clock, taps, read, orders } = start();
    const idle = await taps.marks({});
    const begun = taps.marks({ query: { minIndex: idle.index } });
    read();
    expect((await begun).value).toEqual([tapMarkOf('API')]);
    const ended = taps.marks({ query: { minIndex: (await begun).index } });
    await clock.advance(9999);
    read();
    await clock.advance(9999);
    expect(await orders()).toHaveLength(1);
    await clock.advance(1);
    expect([await ended, await orders()]).toEqual([idle, []]);

    const unchanged = taps.marks({ query: { minIndex: idle.index } });
    await clock.advance(300_000);
    expect(await unchanged).toEqual(idle);
  });

  it('share one rate among the instances', async () => {
    for (const [count, PerSecond] of [
      [0, 100],
      [5, 100],
      [50, 10],
      [2000, 1],
    ] as const) {
      const { read, orders } = start(Array<TapInstance>(count).fill(FIRST));
      read();
      expect(await orders()).toMatchObject([{ PerSecond }]);
    }
  });

  it('are limited, and one that is no longer read gives way', async () => {
    const { clock, read, orders } = start();
    for (let tap = 0; tap < 8; tap++) read(0, { path: `/${tap}` });
    expect(() => read()).toThrow('This service has 8 taps already');
    for (let tap = 0; tap < 24; tap++) read(0, {}, `service-${tap}`);
    expect(() => read(0, {}, 'db')).toThrow('This datacenter has 32 taps already');
    await clock.advance(2000);
    read(0, { path: '/0' });
    read(0, { path: '/8' });
    expect((await orders()).map(({ Filter }) => Filter.path).join('')).toBe('/0/2/3/4/5/6/7/8');
  });

  it('send agents to the next leader, where a read begins the tap again', async () => {
    const { clock, taps, read, report, lead } = start();
    const before = read();
    const waiting = taps.marks({ query: { minIndex: (await taps.marks({})).index } });
    lead(false);
    await expect(waiting).rejects.toMatchObject({ code: 'no-leader' });
    expect(() => read()).toThrow('No cluster leader');
    await clock.advance(1000);
    lead(true);
    expect(read().value.Since).not.toBe(before.value.Since);
    await report({ Calls: [CALL] });
    expect(read(before.index).value.Records).toHaveLength(1);

    const stopped = taps.marks({ query: { minIndex: (await taps.marks({})).index } });
    taps.stop();
    await expect(stopped).rejects.toMatchObject({ code: 'unavailable' });
  });
});
