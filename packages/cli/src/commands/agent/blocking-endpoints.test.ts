import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type LiveAgent, startLiveAgent } from '../../testing/live-agent.ts';

const WAIT_MS = 300;
const ID = '8f246b77-f3e1-ff88-5b48-8ec93abf3e05';
/** Every endpoint that takes `index`, with requests for existing and for missing data. */
const PATHS = [
  'agent/connect/ca/leaf/none',
  'agent/connect/ca/roots',
  'catalog/connect/none',
  'catalog/gateway-services/none',
  'catalog/node-services/none',
  'catalog/node/none',
  'catalog/node/test',
  'catalog/nodes',
  'catalog/service/none',
  'catalog/services',
  'config/proxy-defaults/global',
  'config/service-defaults',
  'config/service-defaults/none',
  'connect/ca/roots',
  'connect/intentions',
  'connect/intentions/match?by=source&name=none',
  'coordinate/node/none',
  'coordinate/nodes',
  'event/list',
  'event/list?name=none',
  'health/checks/none',
  'health/connect/none',
  'health/ingress/none',
  'health/node/none',
  'health/service/none',
  'health/service/none?cached',
  'health/service/none?stale',
  'health/state/any',
  'health/state/critical',
  'kv/none',
  'kv/none?keys',
  'kv/none?recurse',
  'query',
  `query/${ID}`,
  `session/info/${ID}`,
  'session/list',
  'session/node/none',
];

let agent: LiveAgent;
beforeAll(async () => {
  agent = await startLiveAgent();
}, 60_000);
afterAll(() => agent.stop());

describe('a blocking query', () => {
  it.concurrent.each(PATHS)('of %s lasts for its whole wait time when nothing changes', async (path) => {
    const url = `http://${agent.address}/v1/${path}`;
    let index = await indexOf(url);
    // A change may end the query early. Only an answer with the same index must have waited.
    for (;;) {
      const startedMs = performance.now();
      const next = await indexOf(`${url}${path.includes('?') ? '&' : '?'}index=${index}&wait=${WAIT_MS}ms`);
      const tookMs = performance.now() - startedMs;
      if (next === index) {
        // Timers of Node may fire a millisecond early.
        expect(tookMs).toBeGreaterThan(WAIT_MS - 5);
        return;
      }
      index = next;
    }
  });
});

async function indexOf(url: string): Promise<string> {
  const response = await fetch(url);
  await response.text();
  const index = response.headers.get('x-consul-index') ?? '';
  expect(Number(index)).toBeGreaterThan(0);
  return index;
}
