import { expect, it, onTestFinished } from 'vitest';
import { startFakeAgent } from '../../testing/fake-agent.ts';
import { run } from '../../testing/run.ts';

it('services exported-services asks with -datacenter and -stale', async () => {
  const agent = await startFakeAgent({ 'GET /v1/exported-services': { body: [] } });
  onTestFinished(() => agent.close());
  expect((await run('services exported-services -datacenter=dc2 -stale', { agent: agent.address })).exitCode).toBe(0);
  expect(agent.requests).toEqual(['GET /v1/exported-services?dc=dc2&stale=']);
});
