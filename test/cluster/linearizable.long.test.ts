import { randomInteger, seededRandom } from '@lictor/base';
import { checkFencing, checkHistory, explainFailure } from '@lictor/conformance';
import { TEST_SEED, volume } from '@lictor/test-kit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { until } from '../support/process.ts';
import { chooseNetwork } from './support/choose-network.ts';
import { TestCluster } from './support/cluster.ts';
import { type Fault, shuffledFaults } from './support/faults.ts';
import { HistoryLoad } from './support/load.ts';
import { LockLoad } from './support/lock-load.ts';
import { isolate } from './support/network.ts';

/**
 * Clients read and write through three servers during faults. There must be one order of all operations that explains the answers of
 * all clients. `LICTOR_CLUSTER_ROUNDS=30 npm test -- test/cluster/linearizable` runs longer; `LICTOR_CLUSTER_SEED` repeats a schedule.
 * Partitions use network namespaces when run as root, otherwise or with `LICTOR_CLUSTER_RELAY=1` relays.
 */
const ROUNDS = volume(1, 4, 'LICTOR_CLUSTER_ROUNDS');
const SEED = Number(process.env['LICTOR_CLUSTER_SEED'] ?? TEST_SEED);
const CLIENTS = 24;
const LOCKERS = 3;
const FAULTS_A_ROUND = 2;
const CALM_MS = 1500;
/** A round with fewer operations proves little. The rate depends on the machine and is printed. */
const OPERATIONS_MIN = 300;

describe(`the history of clients of three servers under faults (seed ${SEED})`, () => {
  let cluster: TestCluster;
  /** Only the faults use this source, because clients draw as often as they are answered. */
  const random = seededRandom(SEED);
  const clientRandom = seededRandom(SEED + 1);
  let schedule: Fault[] = [];

  beforeAll(async () => {
    cluster = await TestCluster.create({ network: await chooseNetwork(3) });
    await cluster.start();
  });
  afterAll(async () => cluster.stop());

  it.each(Array.from({ length: ROUNDS }, (_, round) => round))(
    'is linearizable, round %i',
    async (round) => {
      const load = new HistoryLoad({
        servers: cluster.servers,
        clients: CLIENTS,
        prefix: `round-${round}`,
        keys: 10,
        random: clientRandom,
      });
      const locks = new LockLoad(cluster.servers, `round-${round}/lock`, LOCKERS, clientRandom);
      const startedMs = performance.now();
      const names: string[] = [];
      for (let count = 0; count < FAULTS_A_ROUND; count++) {
        await calm();
        if (schedule.length === 0) schedule = shuffledFaults(random, cluster.network);
        const fault = schedule.shift();
        const leader = await cluster.agreed();
        const others = cluster.servers.filter((server) => server !== leader);
        const follower = others[randomInteger(random, others.length)];
        if (fault === undefined || follower === undefined) throw new Error('there is always one');
        names.push(fault.name);
        await fault.run(cluster, leader, follower);
        await cluster.agreed();
      }
      const holdsBefore = locks.holds.length;
      await calm();
      await expect.poll(() => locks.holds.length).toBeGreaterThan(holdsBefore);
      await expect.poll(() => load.operations.filter(({ outcome }) => outcome.status === 'ok').length).toBeGreaterThan(OPERATIONS_MIN);
      await Promise.all([load.stop(), locks.stop()]);
      const elapsedS = (performance.now() - startedMs) / 1000;
      await sameEverywhere(load.keys);
      await load.readAll();
      const { checked, failures } = checkHistory(load.operations);
      const answered = load.operations.filter(({ outcome }) => outcome.status === 'ok').length;
      process.stdout.write(
        `round ${round}: ${names.join(', ')}: ${checked} of ${load.operations.length} operations in ${elapsedS.toFixed(1)} s, ${answered} answered, ${locks.holds.length} locks\n`,
      );
      expect(failures.map(explainFailure).join('\n\n')).toBe('');
      expect(checkFencing(locks.holds)).toEqual([]);
      expect(load.operations.slice(-load.keys.length * 3).every(({ outcome }) => outcome.status === 'ok')).toBe(true);
      expect(checked).toBeGreaterThan(OPERATIONS_MIN);
    },
    300_000,
  );

  it('is not linearizable with stale reads through a server that is cut off', async ({ skip }) => {
    if (!cluster.network.canCut) return skip('this needs a network that can be cut');
    const [cutOff] = await cluster.followers();
    isolate(cluster.network, cutOff?.number ?? 0, cluster.servers.length);
    let attempt = 0;
    // Writes with an unknown outcome can explain all stale reads of a short history, so it may take another history.
    const operations = await until(async () => {
      const load = new HistoryLoad({
        servers: cluster.servers,
        // The checker tries every order of a wrong history, and their number grows with the clients that write the same key.
        clients: 8,
        prefix: `stale-${attempt++}`,
        keys: 2,
        random: clientRandom,
        readModes: ['?stale'],
      });
      await calm();
      await load.stop();
      return checkHistory(load.operations).failures.length === load.keys.length && load.operations;
    }, 'the checker refuses the history of each key');
    cluster.network.heal();
    // The checker names the first operation without an explanation, which can be a write after the stale read. The reads must be the cause.
    expect(checkHistory(operations.filter(({ call }) => call.kind !== 'get')).failures.map(explainFailure)).toEqual([]);
  });

  /** Waits until all servers return the same values from their own state. */
  async function sameEverywhere(keys: readonly string[]): Promise<void> {
    const prefix = keys[0]?.split('/')[0] ?? '';
    await until(async () => {
      const held = await Promise.all(
        cluster.servers.map((server) => server.fetch(`/v1/kv/${prefix}/?recurse&stale`).then((r) => r.text())),
      );
      return held.every((text) => text === held[0]);
    }, 'all servers hold the same');
  }

  function calm(): Promise<void> {
    return new Promise((wake) => setTimeout(wake, CALM_MS));
  }
});
