import { expect, it, vi } from 'vitest';
import type { Refusal } from '../relay/end.ts';
import { type Dialed, type Dialer, unavailable } from './dial-cluster.ts';
import { Harness } from './testing/harness.ts';

function dial({ upstream }: Harness, options: Partial<Dialer<string>> = {}): Promise<Dialed<string> | Refusal> {
  const dialHost: Dialer<string>['dialHost'] = (_host, _timeoutMs, done) => queueMicrotask(() => done({ connection: 'open' }));
  return new Promise((resolve) => upstream.dial({ dialHost, discard: () => undefined, ...options }, resolve));
}

it('refuses connections beyond max_connections until one is released', async () => {
  const harness = new Harness({ protocol: 'tcp', config: { limits: { max_connections: 1 } } });
  const first = await dial(harness);
  expect(await dial(harness)).toEqual(unavailable('upstream overflow: max_connections is reached'));
  if ('release' in first) first.release();
  expect(await dial(harness)).toMatchObject({ connection: 'open' });
});

it('tries no further host when the time for all attempts has passed', async () => {
  const harness = new Harness({ protocol: 'tcp', endpoints: { api: [1, 2] } });
  const dialHost = vi.fn<Dialer<string>['dialHost']>((_host, _timeoutMs, done) =>
    harness.clock.setTimer(100, () => done(unavailable('late'))),
  );
  const outcome = dial(harness, { timeoutMs: 100, dialHost });
  await harness.clock.advance(100);
  expect([await outcome, dialHost.mock.calls.length, harness.activeRequests]).toEqual([unavailable('late'), 1, 0]);
});
