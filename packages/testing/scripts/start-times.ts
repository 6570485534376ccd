import { median, print } from '@lictor/test-kit';
import { type ServiceDefinition, startCluster } from '../src/cluster/index.ts';

/** Measures how long a cluster takes to start, in ms: `node --conditions=lictor-source packages/testing/scripts/start-times.ts [rounds]`. */
const rounds = Number(process.argv[2] ?? 5);

async function timeStart(servers: number, services: readonly ServiceDefinition[] = []): Promise<number> {
  const startMs = performance.now();
  await using cluster = await startCluster({ servers });
  await Promise.all(services.map((service) => cluster.agent.addService(service)));
  return performance.now() - startMs;
}

function show(what: string, times: readonly number[]): void {
  const [first = 0, ...others] = times;
  print(`${what}: median ${(median(others) || first).toFixed(0)} ms, the first of the process ${first.toFixed(0)} ms`);
}

const meshes: number[] = [];
const threes: number[] = [];
for (let round = 0; round < rounds; round++) {
  meshes.push(
    await timeStart(1, [
      { name: 'one', port: 9, upstreams: ['other'] },
      { name: 'other', port: 9 },
    ]),
  );
  threes.push(await timeStart(3));
}
show('one server, two services with sidecars', meshes);
show('three servers', threes);
