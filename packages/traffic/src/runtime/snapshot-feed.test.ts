import { EventEmitter, on } from 'node:events';
import { messageOf, seededRandom } from '@lictor/base';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import { type ProxySnapshot, upstreamId, type UpstreamName } from '@lictor/protocol/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import { snapshotOf } from '../outbound/testing/snapshot.ts';
import { SnapshotFeed } from './snapshot-feed.ts';

const API: UpstreamName = { Name: 'api', Datacenter: 'dc2', IsQuery: false };
const ID = upstreamId(API);

async function start() {
  const events = new EventEmitter();
  const clock = new FakeClock();
  const logger = new MemoryLogger();
  const state = { wanted: [API], upstreams: {} as ProxySnapshot['Upstreams'], refusals: [] as string[] };
  const source = {
    async *open(_: unknown, signal: AbortSignal) {
      for await (const [Upstreams] of on(events, 'snapshot', { signal })) yield { Upstreams } as ProxySnapshot;
    },
    refusalOf: (error: unknown) => (messageOf(error) === 'ACL not found' ? 'ACL not found' : undefined),
  };
  const feed = new SnapshotFeed(
    { source, clock, logger, random: seededRandom(1) },
    {
      request: () => ({ ProxyID: '', Service: 'web', Upstreams: state.wanted }),
      onSnapshot: (snapshot) => (state.upstreams = snapshot.Upstreams),
      onRefused: (reason) => state.refusals.push(reason),
    },
  );
  onTestFinished(() => feed.close());
  feed.open();
  await clock.advance(0);
  const emit = async (event: 'snapshot' | 'error', value: unknown): Promise<void> => {
    events.emit(event, value);
    await clock.advance(0);
    await clock.advance(2000);
  };
  return { state, emit, logger };
}

describe('a feed of snapshots', () => {
  it('keeps the endpoints that a restarted agent has lost, but not those that are gone', async () => {
    const { state, emit } = await start();
    const known = snapshotOf({});
    const empty = snapshotOf({ endpoints: {} });
    await emit('snapshot', { [ID]: known });
    await emit('error', new Error('connection refused'));
    await emit('snapshot', { [ID]: { ...empty, Error: 'No path to datacenter' } });
    expect(state.upstreams[ID]).toEqual({ ...known, Error: 'No path to datacenter' });
    await emit('snapshot', { [ID]: empty });
    expect(state.upstreams[ID]).toBe(empty);
  });

  it('keeps an upstream that a stream has not sent yet, for as long as it is wanted', async () => {
    const { state, emit } = await start();
    await emit('snapshot', { [ID]: snapshotOf({}) });
    await emit('snapshot', {});
    expect(Object.keys(state.upstreams)).toEqual([ID]);
    state.wanted = [];
    await emit('snapshot', {});
    expect(state.upstreams).toEqual({});
  });

  it('tells a refused token from an outage, and reports a lasting problem once', async () => {
    const { state, emit, logger } = await start();
    await emit('snapshot', {});
    for (const message of ['servers are down', 'servers are down', 'ACL not found', 'ACL not found'])
      await emit('error', new Error(message));
    await emit('snapshot', {});
    expect(state.refusals).toEqual(['ACL not found']);
    expect(logger.lines.map(({ message, fields }) => fields['error'] ?? message)).toEqual([
      'servers are down',
      'ACL not found',
      'agent is back',
    ]);
  });
});
