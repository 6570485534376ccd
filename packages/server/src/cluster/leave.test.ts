import { silentLogger } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { describe, expect, it } from 'vitest';
import { createServerConfig } from '../config.ts';
import { createScriptedConsensus } from '../testing/consensus.ts';
import { leaveCluster } from './leave.ts';
import { memberOf } from './member-table.ts';
import { selfRecord } from './self.ts';

/** Lets the first of `count` servers leave, and logs each step. */
function leaving(count: number, leaveDrainMs: number) {
  const clock = new FakeClock();
  const log: string[] = [];
  const records = Array.from({ length: count }, (_, at) => selfRecord(createServerConfig({ nodeId: `s${at}` }), clock));
  const discovery = {
    members: () => records.map((record) => memberOf(record, 'alive')),
    leave: () => {
      log.push('announced');
      return Promise.resolve();
    },
  };
  const deps = { clock, logger: silentLogger, consensus: createScriptedConsensus(), discovery };
  void leaveCluster({ nodeId: 's0', leaveDrainMs }, deps).then(() => log.push('left'));
  return { clock, log };
}

describe('a leaving server', () => {
  it('serves on for performance.leave_drain_time after it has told the others', async () => {
    const { clock, log } = leaving(3, 5000);
    await clock.advance(4999);
    expect(log).toEqual(['announced']);
    await clock.advance(1);
    expect(log).toEqual(['announced', 'left']);
  });

  it.each([
    ['leave_drain_time is 0', 3, 0],
    ['it is the only server', 1, 5000],
  ])('stops at once when %s', async (_why, count, drainMs) => {
    const { clock, log } = leaving(count, drainMs);
    await clock.advance(0);
    expect(log).toEqual(['announced', 'left']);
  });
});
