import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '@lictor/test-kit';
import { httpLoad } from '../load/http-load.ts';
import { sendAll } from '../load/send-all.ts';
import type { Row } from '../row.ts';
import type { BenchAgent } from '../targets/agent.ts';
import { BenchCluster } from '../targets/cluster.ts';
import type { Scope } from '../targets/scope.ts';
import type { Target } from '../targets/target.ts';
import { sharedRows } from './define.ts';
import { putCall, putCalls, VALUE } from './keys.ts';

const BEHIND_ENTRIES = 200_000;
const KEYS = 10_000;
const MARKER = '/v1/kv/marker';
const POLL_MS = 20;
const WAIT_MS = 120_000;

interface Measured {
  readonly currentMs: number;
  /** The time from the follower's first answer until it was current. It leaves out the start of the process. */
  readonly afterStartMs: number;
  /** How many stale reads were answered without the missed writes. */
  readonly oldAnswers: number;
}

/** Measurements of a follower that starts again after it has missed 200,000 writes. Eight clients keep writing meanwhile. */
export const catchUpRows: readonly Row[] = sharedRows('catch-up:', { rounds: 1 }, measure, [
  ['a follower 200,000 entries behind is current', 'ms', ({ currentMs }) => currentMs, { atMost: 1000 }],
  ['the same from its first answer', 'ms', ({ afterStartMs }) => afterStartMs],
  ['stale reads with old data', 'reads', ({ oldAnswers }) => oldAnswers, { atMost: 0 }],
]);

async function measure(target: Target, scope: Scope): Promise<Measured> {
  const cluster = await BenchCluster.start(target, scope);
  const follower = await cluster.follower();
  await follower.kill();
  const entries = scope.sized(BEHIND_ENTRIES);
  await sendAll((await cluster.ready()).port, entries, (sequence) => putCall(sequence, KEYS), { connections: 256 });
  const leader = await cluster.ready();
  if (!(await leader.put(MARKER, VALUE, WAIT_MS))) throw new Error('the last write failed');
  const missedIndex = await until(async () => (await leader.appliedIndex()) || undefined, "the leader's index");
  if (missedIndex < entries) throw new Error(`the leader has applied only ${missedIndex} entries`);

  let isBehind = true;
  const writes = httpLoad(leader.port, putCalls(), { callers: 8, program: { processorMs: () => 0 } });
  const keepWriting = async (): Promise<void> => {
    while (isBehind) await writes(250);
  };
  const [measured] = await Promise.all([restart(follower, missedIndex).finally(() => (isBehind = false)), keepWriting()]);
  return measured;
}

/** A stale read alone does not show that a follower is current, because it may be forwarded. The follower's own index must show it too. */
async function restart(follower: BenchAgent, missedIndex: number): Promise<Measured> {
  const startedMs = performance.now();
  follower.start();
  await until(() => follower.get('/v1/agent/self', WAIT_MS), 'the follower answers');
  const answeredMs = performance.now();
  let oldAnswers = 0;
  for (;;) {
    const hasApplied = (await follower.appliedIndex()) >= missedIndex;
    const response = await fetch(`http://127.0.0.1:${follower.port}${MARKER}?stale&raw`);
    if ((await response.text()) === VALUE && hasApplied) break;
    if (response.status === 404) oldAnswers++;
    await sleep(POLL_MS);
  }
  const nowMs = performance.now();
  return { currentMs: nowMs - startedMs, afterStartMs: nowMs - answeredMs, oldAnswers };
}
