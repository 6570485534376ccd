// Measures the lists of /v1/internal/ui with 10,000 nodes, each with a service of its own and two checks. A write before each request
// outdates the cached answer. Server, client agent and caller share the process, so the stalls are those of all three.
// Usage: npx node --conditions=lictor-source packages/testing/scripts/ui-lists.ts
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { startCluster } from '../src/cluster/index.ts';

const NODES = 10_000;
const WRITERS = 50;
const ROUNDS = 11;

const cluster = await startCluster({ servers: 1, clients: 1 });
const leader = await cluster.leader();

async function register(number: number, Output = ''): Promise<void> {
  const Service = `service-${(number * 7_919) % NODES}`;
  const Checks = ['', Service].map((ServiceID) => ({ CheckID: `check-${ServiceID}`, Name: 'alive', Status: 'passing', ServiceID, Output }));
  const body = JSON.stringify({ Node: `node-${number}`, Address: '127.0.0.1', Service: { Service, Port: 80, Tags: ['v1'] }, Checks });
  const answer = await (await fetch(`${leader.httpAddress}/v1/catalog/register`, { method: 'PUT', body })).text();
  if (answer !== 'true') throw new Error(answer);
}

const median = (values: number[]): string => values.sort((a, b) => a - b)[values.length >> 1]!.toFixed(0);

for (let first = 0; first < NODES; first += WRITERS) await Promise.all(Array.from({ length: WRITERS }, (_, at) => register(first + at)));
for (const agent of [leader, cluster.agent]) {
  for (const list of ['services', 'nodes']) {
    const timesMs: number[] = [];
    const stallsMs: number[] = [];
    let bytes = 0;
    for (let round = 0; round < ROUNDS; round++) {
      await register(0, String(round));
      const delay = monitorEventLoopDelay({ resolution: 1 });
      delay.enable();
      const startedMs = performance.now();
      const { body } = await fetch(`${agent.httpAddress}/v1/internal/ui/${list}`, { headers: { 'Accept-Encoding': 'identity' } });
      bytes = 0;
      for await (const chunk of body as AsyncIterable<Uint8Array>) bytes += chunk.length;
      timesMs.push(performance.now() - startedMs);
      delay.disable();
      stallsMs.push(delay.max / 1e6);
    }
    process.stdout.write(
      `${list} at ${agent.name}: ${(bytes / 1e6).toFixed(1)} MB in ${median(timesMs)} ms, longest stall ${median(stallsMs)} ms\n`,
    );
  }
}
await cluster.stop();
