import { seededRandom } from '@lictor/base';
import { checkHistory, explainFailure } from '@lictor/conformance';
import { expect } from 'vitest';
import { HistoryLoad } from '../../cluster/support/load.ts';
import type { ClusterServer } from '../../cluster/support/server.ts';

let histories = 0;

/** Runs a fault while clients write and read through all servers, and checks that their history is linearizable and its writes exist. */
export async function underLoad(servers: readonly ClusterServer[], fault: () => Promise<void>): Promise<void> {
  const load = new HistoryLoad({ servers, clients: 4, prefix: `load-${++histories}`, keys: 8, random: seededRandom(histories) });
  try {
    await expect.poll(() => load.operations.filter(({ outcome }) => outcome.status === 'ok').length).toBeGreaterThan(20);
    await fault();
  } finally {
    await load.stop();
  }
  const before = load.operations.length;
  await load.readAll();
  expect(load.operations.slice(before).filter(({ outcome }) => outcome.status !== 'ok')).toEqual([]);
  expect(checkHistory(load.operations).failures.map(explainFailure)).toEqual([]);
}
