import { setTimeout as sleep } from 'node:timers/promises';
import { type HttpCall, httpCall, HttpConnection } from './http-load.ts';
import { type Metered, p99, type Sample, startMeter } from './sample.ts';

const POLL_MS = 100;
/** An agent that uses no more processor time than this between two polls has nothing to do. */
const IDLE_MS = 10;
/** Connections are opened in groups, so that they do not overflow the listener's backlog. */
const OPENED_AT_ONCE = 200;

type Agent = Metered & { readonly port: number };

/** Connections with one blocking query each. */
export class Watchers {
  readonly #agent: Agent;
  readonly #path: string;
  readonly #connections: HttpConnection[] = [];
  #asked = 0;
  #answeredMs: number[] = [];
  #outcome = Promise.withResolvers<Error | undefined>();

  /** @param path A path with a query, to which the parameters for blocking are appended */
  constructor(agent: Agent, path: string) {
    this.#agent = agent;
    this.#path = path;
  }

  async open(count: number): Promise<void> {
    const onAnswer = (): void => {
      if (this.#answeredMs.push(performance.now()) === this.#asked) this.#outcome.resolve(undefined);
    };
    const events = { onAnswer, onError: (error: Error) => this.#outcome.resolve(error) };
    while (this.#connections.length < count) {
      const group = Array.from(
        { length: Math.min(OPENED_AT_ONCE, count - this.#connections.length) },
        () => new HttpConnection(this.#agent.port, events),
      );
      this.#send(group, httpCall('GET', '/v1/status/leader', ':'));
      this.#connections.push(...group);
      await this.#answered();
    }
  }

  /** Sends a blocking query on every connection, and waits until the agent has read them all. @param expected What the next change will show */
  async block(expected: string): Promise<void> {
    const response = await fetch(`http://127.0.0.1:${this.#agent.port}${this.#path}`);
    await response.arrayBuffer();
    this.#send(this.#connections, httpCall('GET', `${this.#path}&index=${response.headers.get('x-consul-index')}&wait=60s`, expected));
    await untilIdle(this.#agent);
  }

  /** Makes a change, and returns the time in ms from its write to the last answer. The costs are those of one watcher. */
  async wake(change: () => Promise<unknown>): Promise<Sample> {
    const stop = startMeter(this.#agent);
    const startedMs = performance.now();
    await change();
    await this.#answered();
    const delaysMs = this.#answeredMs.map((atMs) => atMs - startedMs);
    return { ...stop(delaysMs.length), value: delaysMs.at(-1) ?? Number.NaN, p99Ms: p99(delaysMs) };
  }

  close(): void {
    for (const connection of this.#connections) connection.close();
  }

  #send(connections: readonly HttpConnection[], call: HttpCall): void {
    this.#answeredMs = [];
    this.#asked = connections.length;
    this.#outcome = Promise.withResolvers();
    for (const connection of connections) connection.send(call);
  }

  async #answered(): Promise<void> {
    const error = await this.#outcome.promise;
    if (error !== undefined) throw error;
  }
}

async function untilIdle(agent: Metered): Promise<void> {
  for (let idlePolls = 0; idlePolls < 2; ) {
    const beforeMs = agent.processorMs();
    await sleep(POLL_MS);
    idlePolls = agent.processorMs() - beforeMs > IDLE_MS ? 0 : idlePolls + 1;
  }
}
