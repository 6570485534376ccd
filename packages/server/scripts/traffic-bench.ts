// Measures the memory of 10,000 observed edges and the time of queries. Every edge has calls in each minute of the last hour, over eight bins of
// latency, and in each hour of the week:
//   npx node --expose-gc --conditions=lictor-source packages/server/scripts/traffic-bench.ts
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as pause } from 'node:timers/promises';
import { SliceQueue, systemClock } from '@lictor/base/system';
import { allowAll } from '@lictor/mesh/internal';
import { decode, type TrafficQuery, trafficReport } from '@lictor/protocol/internal';
import { listTraffic } from '../src/observed-traffic/list.ts';
import { TrafficStore } from '../src/observed-traffic/store.ts';
import { HOUR_MS, MINUTE_MS, RETENTION_MS } from '../src/observed-traffic/window.ts';

const EDGES = 10_000;
const counts = { Allowed: 100, Errors: 1, Latency: [0, 0, 0, 0, 1, 9, 30, 30, 20, 7, 2, 1] };
const Edges = Array.from({ length: EDGES }, (_, at) => ({ Source: `web-${at}`, Destination: `api-${at % 1000}`, ...counts }));
const report = decode(trafficReport, { Edges });
const print = (line: string): void => void process.stdout.write(`${line}\n`);

async function usedMib(): Promise<number> {
  globalThis.gc?.();
  await pause(500);
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return (heapUsed + arrayBuffers) / 2 ** 20;
}

const store = new TrafficStore(systemClock);
const nowMs = systemClock.now();
const emptyMib = await usedMib();
store.add(report, nowMs - RETENTION_MS);
print(`after one report: ${((await usedMib()) - emptyMib).toFixed(0)} MiB`);
for (let ageMs = RETENTION_MS; ageMs >= 0; ageMs -= ageMs > HOUR_MS ? HOUR_MS : MINUTE_MS) store.add(report, nowMs - ageMs);
print(`after a week: ${((await usedMib()) - emptyMib).toFixed(0)} MiB`);

const context = { authorizer: allowAll, datacenter: 'dc1', noteFiltered: () => undefined };
const queue = new SliceQueue(systemClock);
for (const query of [{}, { service: 'api-1' }, { windowMs: RETENTION_MS }, { series: true }] satisfies TrafficQuery[]) {
  const delay = monitorEventLoopDelay({ resolution: 1 });
  const timesMs: number[] = [];
  delay.enable();
  while (timesMs.length < 9) {
    const startMs = performance.now();
    await queue.run(listTraffic(store, query, context, nowMs));
    timesMs.push(performance.now() - startMs);
  }
  delay.disable();
  const medianMs = timesMs.sort((a, b) => a - b)[4]!;
  print(`${JSON.stringify(query)}: ${medianMs.toFixed(0)} ms; 99% of the loop's turns under ${(delay.percentile(99) / 1e6).toFixed(1)} ms`);
}
