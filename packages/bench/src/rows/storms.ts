import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { writeDuring } from '../load/quiet-writer.ts';
import type { StormPlan } from '../load/storm-thread.ts';
import type { Goal, Row } from '../row.ts';
import { BenchCluster } from '../targets/cluster.ts';
import type { Scope } from '../targets/scope.ts';
import { shareMeasurement } from './define.ts';

const STORM_MS = 15_000;
const CALM_MS = 30_000;
const SAMPLE_EVERY_MS = 100;
const WRITE_TIMEOUT_MS = 10_000;
const LARGE_BYTES = 500_000;
/** So many large values make the answer of 20 MB. */
const LARGE_KEYS = 30;
const LIST = '/v1/kv/large/?recurse';

type Storm = Omit<StormPlan, 'port' | 'answered'>;

const STORMS: Readonly<Record<string, Storm>> = {
  '200 writers of 500 KB': { callers: 200, path: '/v1/kv/storm', writeBytes: LARGE_BYTES },
  '4,000 small writers': { callers: 4000, path: '/v1/kv/storm', writeBytes: 100 },
  '50 readers of 20 MB': { callers: 50, path: LIST },
  '50 readers of 20 MB with gzip': { callers: 50, path: LIST, acceptsGzip: true },
  '100 readers that do not read': { callers: 100, path: LIST, isStalled: true },
};

interface Outcome {
  /** The slowest write of the other caller. */
  readonly slowestMs: number;
  /** Its failed writes, and the elections. */
  readonly failures: number;
  readonly grownMib: number;
  readonly keptMib: number;
  readonly answered: number;
}

/** What a storm on the leader of three servers does to another caller, who writes ten times a second. */
export const stormRows: readonly Row[] = Object.entries(STORMS).flatMap(([name, storm]) => {
  const read = shareMeasurement(async (target, scope) => measure(await BenchCluster.start(target, scope), storm, scope));
  const row = (what: string, unit: string, key: keyof Outcome, goal?: Goal): Row => ({
    name: `storm of ${name}: ${what}`,
    unit,
    better: key === 'answered' ? 'more' : 'less',
    ...(goal && { goal }),
    measure: read((outcome) => outcome[key]),
  });
  return [
    row('slowest write of another caller', 'ms', 'slowestMs', { atMost: 250 }),
    row('its failed writes, and elections', 'faults', 'failures', { atMost: 0 }),
    row('growth of the leader', 'MiB', 'grownMib', { atMost: 256 }),
    row('growth 30 s later', 'MiB', 'keptMib'),
    ...(storm.isStalled === true ? [] : [row('answered', 'calls', 'answered')]),
  ];
});

async function measure(cluster: BenchCluster, storm: Storm, scope: Scope): Promise<Outcome> {
  const leader = await cluster.ready();
  for (let key = 0; key < LARGE_KEYS && storm.path === LIST; key++) {
    await leader.put(`/v1/kv/large/${key}`, randomBytes(LARGE_BYTES / 2).toString('hex'), WRITE_TIMEOUT_MS);
  }
  // The disk may still be busy with the gigabytes that the last round has deleted.
  execFileSync('sync');
  const [termBefore, mibBefore] = [await leader.term(), leader.rssMib()];
  const answered = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const plan: StormPlan = { ...storm, port: leader.port, answered };
  const thread = new Worker(new URL('../load/storm-thread.ts', import.meta.url), { workerData: plan });
  scope.defer(async () => void (await thread.terminate()));
  let peakMib = mibBefore;
  const { slowestMs, failures } = await writeDuring(leader.port, async () => {
    for (const endMs = performance.now() + scope.timed(STORM_MS); performance.now() < endMs; await sleep(SAMPLE_EVERY_MS)) {
      peakMib = Math.max(peakMib, leader.rssMib());
    }
    await thread.terminate();
  });
  await scope.pause(CALM_MS);
  return {
    slowestMs,
    failures: failures + (await (await cluster.ready()).term()) - termBefore,
    grownMib: peakMib - mibBefore,
    keptMib: leader.rssMib() - mibBefore,
    answered: Atomics.load(answered, 0),
  };
}
