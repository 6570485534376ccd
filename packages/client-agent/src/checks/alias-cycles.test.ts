import { NO_TOKEN } from '@lictor/protocol/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createTestAgent, serviceOf } from '../local/testing/harness.ts';
import { checkOf } from './testing/definitions.ts';

const API = { token: NO_TOKEN, source: 'api' } as const;

describe.each([0, 300_000])('aliases that include each other, with an update interval of %d ms', (checkUpdateIntervalMs) => {
  // Each alias is written as `its service>its target`. One without a service belongs to the node.
  it.each(['>a >b', 'a>b b>a', 'a>b b>c c>a', 'a>a a>a'])('fail and recover with the real check: %s', async (aliases) => {
    const test = createTestAgent({ checkUpdateIntervalMs });
    const { services, checks } = test.agent;
    onTestFinished(() => test.agent.stop());
    for (const name of ['a', 'b', 'c']) await services.register(serviceOf({ name }), API);
    await checks.register(checkOf({ name: 'real', service_id: 'a', ttl: '1h' }), API);
    for (const [at, alias] of aliases.split(' ').entries()) {
      const [own, target] = alias.split('>');
      await checks.register(checkOf({ name: `alias-${at}`, service_id: own, alias_service: target }), API);
    }
    for (const status of ['passing', 'critical', 'warning', 'passing'] as const) {
      checks.updateTtl('real', status, '');
      await test.settle();
      expect(new Set(Array.from(checks.list().values(), ({ Status }) => Status))).toEqual(new Set([status]));
    }
  });
});
