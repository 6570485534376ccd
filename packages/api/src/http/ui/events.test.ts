import { get, type IncomingMessage } from 'node:http';
import { FakeClock } from '@lictor/base/testing';
import { createTestConfig } from '@lictor/config/internal/testing';
import { expect, it, onTestFinished } from 'vitest';
import { startTestApi } from '../../testing/http.ts';

it('serves 512 event streams, and keeps nothing of those whose clients have left', async () => {
  const clock = new FakeClock();
  const { http } = createTestConfig();
  const { api, baseUrl } = await startTestApi({ clock }, { http: { ...http, maxConnectionsPerClient: 1_000 } });
  onTestFinished(() => Promise.all([api.close(0), clock.advance(1)]).then(() => undefined));
  const open = () =>
    new Promise<IncomingMessage>((resolve, reject) => void get(`${baseUrl}/ui/api/events?watch=/v1/kv/a`, resolve).on('error', reject));
  const streams: IncomingMessage[] = [];
  while (streams.length <= 512) streams.push(await open());
  expect(streams.slice(-2).map(({ statusCode }) => statusCode)).toEqual([200, 429]);

  for (const stream of streams) stream.destroy();
  await expect.poll(() => [api.waiting, clock.pendingTimers]).toEqual([0, 0]);
  expect((await open()).destroy().statusCode).toBe(200);
});
