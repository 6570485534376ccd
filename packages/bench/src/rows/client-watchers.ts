import type { Socket } from 'node:net';
import { openHttp, requestBytes } from '../load/http-load.ts';
import { median, type Row } from '../row.ts';
import { until } from '@lictor/test-kit';
import { BenchPair, type BenchServer } from '../targets/cluster.ts';
import type { Target } from '../targets/target.ts';
import { shareMeasurement } from './shared-measurement.ts';

const WATCHERS = 2000;
const WARM_UP_CHANGES = 3;
const CHANGES = 7;
/** How long to wait until all queries are blocking again. */
const SETTLE_MS = 1500;
const PATH = '/v1/health/service/watched?cached';
/** Makes the server count its queries. */
const TELEMETRY = 'telemetry { prometheus_retention_time = "600s" disable_hostname = true }';

interface Measured {
  /** Time from the write of a change to the response of the last watcher; the median. */
  readonly lastMs: number;
  /** The number of queries that the server received per change. */
  readonly queries: number;
  /** The client agent's resident memory for one watcher and its connection. */
  readonly kibEach: number;
}

const read = shareMeasurement(measure);

/** Measurements of many programs on one node that watch the same service. Their agent sends one query to the servers for all of them. */
export const clientWatcherRows: readonly Row[] = [
  row('the last is answered after', 'ms', { ratio: 1 }, ({ lastMs }) => lastMs),
  row('queries that the servers get for a change', 'queries', { atMost: 1 }, ({ queries }) => queries),
  row('memory of each on the client', 'KiB', { ratio: 1 }, ({ kibEach }) => kibEach),
];

function row(what: string, unit: string, goal: Row['goal'], pick: (measured: Measured) => number): Row {
  const name = `client agent watchers: ${WATCHERS.toLocaleString('en')} blocking ?cached queries, ${what}`;
  return { name, unit, better: 'less', goal, measure: read(pick) };
}

async function measure(target: Target): Promise<Measured> {
  const pair = await BenchPair.start(target, TELEMETRY);
  try {
    return await watch(pair);
  } finally {
    await pair.stop();
  }
}

async function watch({ client, server }: BenchPair): Promise<Measured> {
  await change(server);
  await until(async () => ((await client.get(PATH))?.includes('watched') ? true : undefined), 'the service is in the cache');
  const watchers = new Watchers(client.port);
  const beforeMib = client.rssMib();
  await watchers.open();
  const timings: number[] = [];
  const queries: number[] = [];
  let kibEach = 0;
  for (let round = 0; round < WARM_UP_CHANGES + CHANGES; round++) {
    await watchers.block(await indexOf(client));
    // Memory is measured only in the first round, which shows the cost of a waiting query. Later growth depends on the rate of changes.
    if (round === 0) kibEach = ((client.rssMib() - beforeMib) * 1024) / WATCHERS;
    const queriesBefore = await queriesOf(server);
    const answered = watchers.answered();
    const startedMs = performance.now();
    await change(server);
    const tookMs = (await answered) - startedMs;
    await new Promise((wake) => setTimeout(wake, SETTLE_MS));
    if (round < WARM_UP_CHANGES) continue;
    timings.push(tookMs);
    queries.push((await queriesOf(server)) - queriesBefore);
  }
  watchers.close();
  return { lastMs: median(timings), queries: median(queries), kibEach };
}

/** Connections with one blocking query each. */
class Watchers {
  readonly #port: number;
  #sockets: readonly Socket[] = [];
  #answers = 0;
  #onAllAnswered: (atMs: number) => void = () => undefined;

  constructor(port: number) {
    this.#port = port;
  }

  async open(): Promise<void> {
    const onStatus = (status: number): void => {
      if (status !== 200) throw new Error(`a watcher was answered ${status}`);
      if (++this.#answers === WATCHERS) this.#onAllAnswered(performance.now());
    };
    const target = { host: '127.0.0.1', port: this.#port };
    this.#sockets = await Promise.all(Array.from({ length: WATCHERS }, () => openHttp(target, onStatus)));
  }

  /** Sends a blocking query for changes after `index` on every connection. */
  async block(index: string): Promise<void> {
    this.#answers = 0;
    const request = requestBytes('GET', `${PATH}&index=${index}&wait=60s`);
    for (const socket of this.#sockets) socket.write(request);
    await new Promise((wake) => setTimeout(wake, SETTLE_MS));
    if (this.#answers > 0) throw new Error(`${this.#answers} watchers were answered before the change`);
  }

  /** Returns the time at which the last watcher received its response. */
  answered(): Promise<number> {
    return new Promise((resolve) => (this.#onAllAnswered = resolve));
  }

  close(): void {
    for (const socket of this.#sockets) socket.destroy();
  }
}

async function indexOf(client: BenchServer): Promise<string> {
  const response = await fetch(`http://127.0.0.1:${client.port}${PATH}`);
  await response.arrayBuffer();
  return response.headers.get('x-consul-index') ?? '1';
}

let changes = 0;

async function change(server: BenchServer): Promise<void> {
  const Service = { ID: 'watched-1', Service: 'watched', Port: 8000, Tags: [`change-${++changes}`] };
  const body = JSON.stringify({ Node: 'watched-node', Address: '127.0.0.1', Service });
  if (!(await server.put('/v1/catalog/register', body, 10_000))) throw new Error('not registered');
}

/** Returns the number of queries since the server started. */
async function queriesOf(server: BenchServer): Promise<number> {
  const text = (await server.get('/v1/agent/metrics?format=prometheus')) ?? '';
  const count = /^consul_rpc_query (\S+)$/m.exec(text)?.[1];
  if (count === undefined) throw new Error('the server does not count its queries');
  return Number(count);
}
