import { FakeServerRpc, startTestApi } from '@lictor/api/internal/testing';
import { seededRandom, silentLogger } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { describe, expect, it, onTestFinished } from 'vitest';
import { AgentUserEvents } from './events.ts';

describe('a blocking query for events', () => {
  it.each(['/v1/event/list?', '/v1/event/list?name=deploy&'])('%s waits for the first event', async (path) => {
    const clock = new FakeClock();
    const events = new AgentUserEvents({
      pool: undefined,
      server: new FakeServerRpc(),
      datacenter: 'dc1',
      logger: silentLogger,
      clock,
      random: seededRandom(1),
      nodeName: () => 'test',
      services: () => [],
    });
    const api = await startTestApi({ events });
    onTestFinished(() => api.close());
    const index = (await api.request(path.slice(0, -1))).headers.get('x-consul-index');
    const again = api.request(`${path}index=${index}`).then((response) => response.json());
    await expect.poll(() => clock.pendingTimers).toBe(1);
    await events.fire({ Name: 'deploy', Payload: null, NodeFilter: '', ServiceFilter: '', TagFilter: '' });
    expect(await again).toMatchObject([{ Name: 'deploy' }]);
  });
});
