import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '@lictor/base';
import { Secret } from '@lictor/protocol/internal';
import type { LictorClient } from '@lictor/sdk';

/** The number of a load's operations so far. */
export interface LoadCount {
  readonly name: string;
  done: number;
  failed: number;
  lastFailure: string;
}

const KEYS = 1000;
const KEY_BYTES = 256;
const CHURNING = 20;
/** Servers keep a tombstone of 0.7 KiB for 15 minutes after each removal. The pause keeps these from looking like a leak. */
const CHURN_PAUSE_MS = 1000;
export const MANAGEMENT_TOKEN = new Secret('5ec2e700-0000-4000-8000-000000000001');
const WATCHERS = 40;
const WAIT_MS = 20_000;
const ANSWER_MS = 5_000;

/** Repeats work in a mesh. The amount of live data is bounded, so that memory must not grow after a while. */
export class Loads {
  readonly counts: LoadCount[] = [];
  readonly #stopping = new AbortController();
  readonly #running: Promise<void>[] = [];

  /** Writes and reads keys, locks with sessions, registers and deregisters services, and watches all of these. */
  startApi(client: LictorClient): void {
    const value = 'x'.repeat(KEY_BYTES);
    this.#repeat('writes of keys', 20, async (turn) => void (await client.kv.put(`soak/${turn % KEYS}`, `${turn} ${value}`)));
    this.#repeat('reads of keys', 20, async (turn) => void (await client.kv.get(`soak/${turn % KEYS}`)));
    this.#repeat('sessions and locks', CHURN_PAUSE_MS, async (turn) => {
      const session = await client.session.create({ TTL: '10s', LockDelay: '1ms' });
      await client.kv.put(`soak-lock/${turn % 10}`, 'locked', { acquire: session });
      // Every fifth session is left to expire.
      if (turn % 5 > 0) await client.session.destroy(session);
    });
    this.#repeat('registrations', CHURN_PAUSE_MS, async (turn) => {
      const Name = `churn-${turn % CHURNING}`;
      await client.agent.registerService({ Name, Port: 9, Tags: [`turn-${turn}`], Check: { TTL: '60s' } });
      if (turn >= CHURNING / 2) await client.agent.deregisterService(`churn-${(turn + CHURNING / 2) % CHURNING}`);
    });
    this.#repeat('deployments', CHURN_PAUSE_MS, (turn) => deploy(client, `release-${turn}`));
    this.#repeat('leaves and roots', 500, async () => {
      await client.agent.connectLeaf('web');
      await client.agent.connectRoots();
    });
    for (let watcher = 0; watcher < WATCHERS; watcher++) this.#watch(client, watcher);
  }

  /** Sends data to an echo program through sidecars and waits for the answer. */
  startTraffic(port: number): void {
    this.#repeat('calls through sidecars', 20, (turn) => call(port, `hello ${turn}`));
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await Promise.allSettled(this.#running);
  }

  #watch(client: LictorClient, watcher: number): void {
    let index = 0;
    this.#repeat('blocking queries', 0, async () => {
      const options = { waitMs: WAIT_MS, index, signal: this.#stopping.signal };
      const { meta } = await (watcher % 2 === 0
        ? client.kv.get(`soak/${watcher}`, options)
        : client.health.service(`churn-${watcher % CHURNING}`, { ...options, cached: true }));
      index = meta.index;
    });
  }

  #repeat(name: string, pauseMs: number, act: (turn: number) => Promise<void>): void {
    const count = this.counts.find((each) => each.name === name) ?? { name, done: 0, failed: 0, lastFailure: '' };
    if (!this.counts.includes(count)) this.counts.push(count);
    const { signal } = this.#stopping;
    const run = async (): Promise<void> => {
      for (let turn = 0; !signal.aborted; turn++) {
        try {
          await act(turn);
          count.done++;
        } catch (thrown) {
          if (signal.aborted) return;
          count.failed++;
          count.lastFailure = messageOf(thrown);
          await sleep(500);
        }
        await sleep(pauseMs);
      }
    };
    this.#running.push(run());
  }
}

/** Gives a service with a new name its token, entries and certificate, and removes it again, as a short job or a preview does. */
async function deploy(client: LictorClient, Name: string): Promise<void> {
  const manager = { token: MANAGEMENT_TOKEN };
  const { AccessorID, SecretID } = await client.acl.tokens.create({ ServiceIdentities: [{ ServiceName: Name }] }, manager);
  const own = { token: new Secret(SecretID) };
  try {
    await client.config.write({ Kind: 'service-defaults', Name, Protocol: 'http' }, manager);
    await client.config.write({ Kind: 'service-intentions', Name, Sources: [{ Name: 'web', Action: 'allow' }] }, manager);
    await client.agent.registerService({ Name, Port: 9, Connect: { Native: true } }, own);
    await client.agent.connectLeaf(Name, own);
    await client.health.service(Name, { ...own, cached: true });
    await client.agent.deregisterService(Name, own);
  } finally {
    for (const kind of ['service-intentions', 'service-defaults']) await client.config.delete(kind, Name, manager);
    await client.acl.tokens.delete(AccessorID, manager);
  }
}

function call(port: number, text: string): Promise<void> {
  return new Promise((resolve, reject) => {
    const socket = connect(port, '127.0.0.1', () => void socket.write(text));
    const late = setTimeout(() => socket.destroy(new Error('no answer in time')), ANSWER_MS);
    socket.once('data', (bytes) => {
      if (bytes.toString() === text) resolve();
      socket.destroy();
    });
    socket.once('error', reject);
    socket.once('close', () => {
      clearTimeout(late);
      reject(new Error('closed without an answer'));
    });
  });
}
