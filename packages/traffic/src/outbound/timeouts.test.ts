import { expect, it } from 'vitest';
import { Harness } from './testing/harness.ts';

const HOUR_MS = 3_600_000;
const holding = (Destination: object = {}): Harness => new Harness({ routes: [{ Destination }] }, () => 'hold');

it.each([
  [{}, 15_000],
  [{ resolver: { RequestTimeout: '2s' } }, 2000],
  [{ routes: [{ Destination: { RequestTimeout: '1m' } }] }, 60_000],
])('answers 504, counted from the end of the request: %j', async (plan, timeoutMs) => {
  const mesh = new Harness(plan, () => 'hold');
  const upload = mesh.call({ hasBody: true });
  await mesh.clock.advance(100_500);
  upload.sink.end();
  await mesh.clock.advance(timeoutMs - 1);
  expect(upload.status).toBe(0);
  await mesh.clock.advance(1);
  expect(upload).toMatchObject({ status: 504, notes: { flags: 'UT' } });
  expect([mesh.last.failure?.kind, mesh.activeRequests, mesh.clock.pendingTimers]).toEqual(['timeout', 0, 0]);
});

it('breaks a slow body off only when the timeout is configured', async () => {
  for (const [destination, kind] of [
    [{}, undefined],
    [{ RequestTimeout: '15s' }, 'timeout'],
  ] as const) {
    const mesh = holding(destination);
    const download = mesh.call();
    mesh.last.response.head(200, [], true);
    await mesh.clock.advance(60_000);
    expect(download.failure?.kind).toBe(kind);
  }
});

it('spares server-sent events, and upgrades until both directions have ended', async () => {
  const mesh = holding({ RequestTimeout: '1s' });
  const events = mesh.call();
  mesh.last.response.head(200, ['content-type', 'text/event-stream'], true);
  const socket = mesh.call({ hasBody: true, upgrade: 'websocket' });
  mesh.last.response.head(101, [], true);
  await mesh.clock.advance(HOUR_MS);
  mesh.last.response.end();
  socket.sink.write(Buffer.from('late'));
  expect([events.failure, socket.failure, mesh.last.body, mesh.activeRequests]).toEqual([undefined, undefined, 'late', 2]);
  socket.sink.end();
  expect(mesh.activeRequests).toBe(1);
});

it.each([
  ['a gRPC stream', {}, ['content-type', 'application/grpc']],
  ['a route with negative timeouts', { RequestTimeout: '-1s', IdleTimeout: '-1s' }, []],
])('lets %s wait for its head', async (_, destination, headers) => {
  const mesh = holding(destination);
  const waiting = mesh.call({ hasBody: true, headers });
  waiting.sink.end();
  await mesh.clock.advance(HOUR_MS);
  expect(waiting).toMatchObject({ status: 0, failure: undefined });
});

it('ends a request when no data has moved for the idle timeout', async () => {
  const mesh = holding({ IdleTimeout: '1s' });
  const upload = mesh.call({ hasBody: true });
  await mesh.clock.advance(900);
  upload.sink.write(Buffer.from('x'));
  await mesh.clock.advance(999);
  expect(upload.status).toBe(0);
  await mesh.clock.advance(1);
  expect(upload).toMatchObject({ status: 408, notes: { flags: 'SI' } });
});
