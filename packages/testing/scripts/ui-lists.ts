// Measures the lists of /v1/internal/ui with 10,000 nodes, each with a service of its own and two checks. A write before each request
// outdates the cached answer. Server, client agent and caller share the process, so the stalls are those of all three.
// Usage: npx node --conditions=lictor-source packages/testing/scripts/ui-lists.ts
import { median } from '@lictor/test-kit';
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

/** Returns this thread's CPU time, which other work on the machine affects much less than elapsed time. */
function busyMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1_000;
}

async function measure(url: string) {
  const [startedMs, busyBeforeMs] = [performance.now(), busyMs()];
  let [lastMs, stallMs, bytes] = [busyBeforeMs, 0, 0];
  const probe = setInterval(() => {
    stallMs = Math.max(stallMs, busyMs() - lastMs);
    lastMs = busyMs();
  }, 1);
  const { body } = await fetch(url, { headers: { 'Accept-Encoding': 'identity' } });
  for await (const chunk of body as AsyncIterable<Uint8Array>) bytes += chunk.length;
  clearInterval(probe);
  return { bytes, wallMs: performance.now() - startedMs, busyMs: busyMs() - busyBeforeMs, stallMs };
}

for (let first = 0; first < NODES; first += WRITERS) await Promise.all(Array.from({ length: WRITERS }, (_, at) => register(first + at)));
for (const agent of [leader, cluster.agent]) {
  for (const list of ['services', 'nodes']) {
    const rounds: Awaited<ReturnType<typeof measure>>[] = [];
    while (rounds.length < ROUNDS) {
      await register(0, String(rounds.length));
      rounds.push(await measure(`${agent.httpAddress}/v1/internal/ui/${list}`));
    }
    const medians = (['bytes', 'wallMs', 'busyMs', 'stallMs'] as const).map(
      (name) => `${name}=${median(rounds.map((round) => round[name])).toFixed(0)}`,
    );
    process.stdout.write(`${list} at ${agent.name}: ${medians.join(' ')}\n`);
  }
}
await cluster.stop();
