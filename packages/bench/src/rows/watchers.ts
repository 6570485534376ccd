import type { Sample } from '../load/sample.ts';
import { Watchers } from '../load/watchers.ts';
import { type Row, summarize } from '../row.ts';
import { DevAgent } from '../targets/dev-agent.ts';
import { registerInstances, TEN_INSTANCES, tagChange } from './instances.ts';

const WATCHERS = 2000;

/** The time from the write of a change to the last response of many blocking queries. */
export const watcherRows: readonly Row[] = [
  {
    name: '2,000 watchers of one service woken, the last after',
    unit: 'ms',
    better: 'less',
    goal: { ratio: 3 },
    warmUpMs: 2000,
    start: async (target, scope) => {
      const agent = await DevAgent.start(target, scope);
      await registerInstances(agent.port, TEN_INSTANCES);
      const watchers = new Watchers(agent, '/v1/health/service/svc-0?passing');
      scope.defer(() => watchers.close());
      await watchers.open(scope.sized(WATCHERS));
      let changes = 0;
      return async (durationMs) => {
        const endMs = performance.now() + durationMs;
        const samples: Sample[] = [];
        do {
          const tag = `change-${++changes}`;
          await watchers.block(tag);
          samples.push(await watchers.wake(() => agent.api('PUT', '/v1/catalog/register', tagChange(tag))));
        } while (performance.now() < endMs);
        return summarize(samples);
      };
    },
  },
];
