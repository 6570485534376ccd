import { volume } from '@lictor/test-kit';
import type { ClusterServer } from './server.ts';

/** A request that is repeated. */
export interface SteadyRequest {
  readonly make: (count: number) => readonly [path: string, init: RequestInit];
  /** Whether the response is correct. */
  readonly isGood: (status: number, text: string) => boolean;
}

/** Pause between requests, because gossip and the agents share the machine. */
const PAUSE_MS = volume(50, 20);

/** Writes a new key each time. */
export const KEY_WRITES: SteadyRequest = {
  make: (count) => [`/v1/kv/steady/${count}`, { method: 'PUT', body: 'x' }],
  isGood: (_status, text) => text === 'true',
};

/** Repeats one request of each kind through an agent until it is stopped, and records failures. */
export class SteadyLoad<Kind extends string> {
  readonly counts: Record<Kind, number>;
  readonly failures: string[] = [];
  readonly #agent: Pick<ClusterServer, 'fetch'>;
  readonly #running: Promise<unknown>;
  #isStopped = false;

  constructor(agent: Pick<ClusterServer, 'fetch'>, requests: Readonly<Record<Kind, SteadyRequest>>) {
    this.#agent = agent;
    const kinds = Object.keys(requests) as Kind[];
    this.counts = Object.fromEntries(kinds.map((kind) => [kind, 0])) as Record<Kind, number>;
    this.#running = Promise.all(kinds.map((kind) => this.#run(kind, requests[kind])));
  }

  async stop(): Promise<{ readonly counts: Readonly<Record<Kind, number>>; readonly failures: readonly string[] }> {
    this.#isStopped = true;
    await this.#running;
    return this;
  }

  async #run(kind: Kind, { make, isGood }: SteadyRequest): Promise<void> {
    while (!this.#isStopped) {
      const startMs = performance.now();
      const failure = await this.#agent.fetch(...make(this.counts[kind]++)).then(
        async (response) => {
          const text = await response.text();
          return isGood(response.status, text) ? undefined : `${response.status} ${text}`;
        },
        (thrown: unknown) => String(thrown),
      );
      if (failure !== undefined)
        this.failures.push(`${kind} ${this.counts[kind]} after ${Math.round(performance.now() - startMs)} ms: ${failure}`);
      await new Promise((wake) => setTimeout(wake, PAUSE_MS));
    }
  }
}
