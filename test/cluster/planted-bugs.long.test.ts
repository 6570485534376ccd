import { seededRandom } from '@lictor/base';
import { checkHistory } from '@lictor/conformance';
import { sampleOf } from '@lictor/test-kit';
import { describe, expect, it, onTestFinished } from 'vitest';
import { environmentWith, HISTORY_BUGS } from '../response-cache/planted-bugs.ts';
import { until } from '../support/process.ts';
import { TestCluster } from './support/cluster.ts';
import { HistoryLoad } from './support/load.ts';

const OPERATIONS = 200;

describe('the check of linearizability finds a planted bug:', () => {
  it.each(sampleOf(HISTORY_BUGS, 2))('a server that $name', async ({ name, readMode }) => {
    const cluster = await TestCluster.create({ servers: 1, environment: environmentWith(name) });
    onTestFinished(() => cluster.stop());
    await cluster.start();
    const random = seededRandom(1);
    // The checker tries every order of a wrong history, so there are few clients.
    const load = new HistoryLoad({ servers: cluster.servers, clients: 4, prefix: 'planted', keys: 2, random, readModes: [readMode] });
    await until(() => load.operations.filter(({ outcome }) => outcome.status === 'ok').length >= OPERATIONS, 'the history is long enough');
    await load.stop();
    expect(checkHistory(load.operations).failures).not.toHaveLength(0);
    expect(checkHistory(load.operations.filter(({ call }) => call.kind !== 'get')).failures).toEqual([]);
  });
});
