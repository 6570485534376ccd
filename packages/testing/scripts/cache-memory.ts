// Measures the cost of an idle entry in a client agent's cache: `node --conditions=lictor-source packages/testing/scripts/cache-memory.ts [entries] [minutes]`.
// A client reads the cached health of many services with one instance and one check each. Its heap is compared before and after.
// Its RPCs are then counted while nothing reads the entries, by default for longer than any blocking query lasts.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { atMostAtATime } from '@lictor/base';
import { until } from '@lictor/test-kit';
import { planAgents } from '../src/cluster/agent-config.ts';
import { AgentProcess, createFolder } from '../src/processes/agent-process.ts';
import { probeEnvironment } from '../src/soak/recorder.ts';

const entries = Number(process.argv[2] ?? 5000);
const idleMinutes = Number(process.argv[3] ?? 12);
const AT_ONCE = 50;
/** The probe collects garbage and reports every ten seconds. After this many reports, all present garbage is collected. */
const LOOKS = 3;

async function all(count: number, act: (at: number) => Promise<unknown>): Promise<void> {
  const inTurn = atMostAtATime(AT_ONCE);
  await Promise.all(Array.from({ length: count }, (_, at) => inTurn(() => act(at))));
}

async function heapBytes(folder: string, { pid }: AgentProcess): Promise<number> {
  const read = (): Promise<string> => readFile(join(folder, `${pid}.json`), 'utf8').catch(() => '');
  let text = await read();
  for (let look = 0; look < LOOKS; look++) {
    const before = text;
    text = await until(async () => ((await read()) === before ? undefined : read()), 'the client tells of its heap');
  }
  return (JSON.parse(text) as { heapBytes: number }).heapBytes;
}

/** Returns the counts of all RPCs of the agent, and of its cache's fetches. */
async function countCalls({ httpAddress }: AgentProcess): Promise<{ readonly rpcs: number; readonly fetches: number }> {
  const page = await (await fetch(`${httpAddress}/v1/agent/metrics?format=prometheus`)).text();
  const counter = (name: string): number => Number(new RegExp(`^consul_${name} (.+)`, 'm').exec(page)?.[1]);
  return { rpcs: counter('client_rpc'), fetches: counter('cache_fetch_success') + counter('cache_fetch_error') };
}

await using stack = new AsyncDisposableStack();
const folder = await createFolder(stack, 'cache');
const [server, client] = (await planAgents(folder, 1, 1)).map((plan) => stack.use(new AgentProcess(plan, probeEnvironment(folder))));
if (server === undefined || client === undefined) throw new Error('a server and a client');
for (const agent of [server, client]) agent.start();
await client.waitForLeader();
await all(entries, (at) =>
  server.client.catalog.register({
    Node: `node-${at % 50}`,
    Address: '10.0.0.1',
    Service: { ID: `service-${at}`, Service: `service-${at}`, Port: 8000, Tags: ['v1'], Meta: { version: '1' } },
    Check: { CheckID: `check-${at}`, Name: 'alive', Status: 'passing', ServiceID: `service-${at}` },
  }),
);
// Warm-up: the code is compiled and the connections are open afterwards.
await all(100, (at) => client.client.health.service(`service-${at}`));
const [heapBefore, serverBefore] = await Promise.all([heapBytes(folder, client), heapBytes(folder, server)]);
const rssBefore = client.stats().rssBytes;
await all(entries, (at) => client.client.health.service(`service-${at}`, { cached: true }));
const [heapAfter, serverAfter] = await Promise.all([heapBytes(folder, client), heapBytes(folder, server)]);
const hits = (await client.client.health.service(`service-${entries - 1}`, { cached: true })).meta.cacheHit;
const each = (bytes: number): string => `${Math.round(bytes / entries)} bytes`;
process.stdout.write(
  `${entries} entries (the last is ${hits ? 'a hit' : 'a miss'}): ${each(heapAfter - heapBefore)} of heap and buffers each, ` +
    `${each(client.stats().rssBytes - rssBefore)} of resident memory; ` +
    `on the server ${each(serverAfter - serverBefore)} for the subscription behind each\n`,
);

const callsBefore = await countCalls(client);
await setTimeout(idleMinutes * 60_000);
const callsAfter = await countCalls(client);
const hourly = (name: keyof typeof callsAfter): number => Math.round(((callsAfter[name] - callsBefore[name]) * 60) / idleMinutes);
process.stdout.write(`per idle hour: ${hourly('fetches')} fetches of all entries, and ${hourly('rpcs')} RPCs of the whole agent\n`);
