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

it('moves calls from a silent host to the others of its target, and fails over only after the connect timeout', async () => {
  const resolver = { Failover: { '*': { Service: 'standby' } } };
  const harness = new Harness({ protocol: 'tcp', resolver, endpoints: { api: [1, 2], standby: [9] } });
  const dialHost: Dialer<string>['dialHost'] = (_host, timeoutMs, done) =>
    harness.clock.setTimer(timeoutMs, () => done(unavailable('late')));
  const dialAndGiveUp = (): void => harness.upstream.dial({ dialHost, discard: () => undefined }, () => undefined)();
  const ports = (): number[] => harness.upstream.instances().map(({ port }) => port);
  dialAndGiveUp();
  await harness.clock.advance(1500);
  expect(ports()).toEqual([expect.toBeOneOf([1, 2])]);
  dialAndGiveUp();
  await harness.clock.advance(1500);
  expect(ports()).toEqual([1, 2]);
  await harness.clock.advance(3500);
  // Both dials have timed out, and this one is the first host's trial.
  dialAndGiveUp();
  expect(ports()).toEqual([9]);
});
