import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import type { Socket } from 'node:net';
import { canMoveSockets, THREAD_CALM_MS, THREAD_SAMPLE_MS } from '@lictor/base/system';
import { FakeClock, FakeThreads, seededRandom } from '@lictor/base/testing';
import type { RuntimeConfig } from '@lictor/config';
import { createTestConfig } from '@lictor/config/internal/testing';
import { type Metrics, silentLogger, silentMetrics } from '@lictor/protocol';
import * as dnsPacket from 'dns-packet';
import { describe, expect, it, onTestFinished } from 'vitest';
import { SharedDns } from './dns/threads/shared-dns.ts';
import { startSharedHttpApi } from './http/server.ts';
import { FIRST_STREAK } from './http/threads/lent-readers.ts';
import { runListenerThread } from './listener-thread.ts';
import { dnsInstance, dnsNode } from './testing/dns.ts';
import { testDeps } from './testing/http.ts';
import { openSocket, sendRaw, statusesOf } from './testing/raw-http.ts';
import { FakeServerRpc, readReply, writeReply } from './testing/server-rpc.ts';
import { ListenerThreads } from './threads/listener-threads.ts';

const GET = 'GET /v1/kv/a?raw HTTP/1.1\r\nHost: h\r\n\r\n';
const put = (value: string): string => `PUT /v1/kv/a HTTP/1.1\r\nHost: h\r\nContent-Length: ${value.length}\r\n\r\n${value}`;

/** The threads' clock is a year ahead, so the date of an answer tells who has sent it. */
const MAIN_TIME = Date.UTC(2030, 0, 1);
const THREAD_TIME = Date.UTC(2031, 0, 1);

/** An agent's listeners on a server with one key and one service, whose answers are valid until the next write. */
async function startAgent({ min = 2, http = {} as Partial<RuntimeConfig['http']> } = {}) {
  const [clock, threadClock] = [new FakeClock(MAIN_TIME), new FakeClock(THREAD_TIME)];
  const state = { value: Buffer.from('one') as Uint8Array, hosts: [1, 2, 3], writes: 0 };
  const valid = <Value>(value: Value) => {
    const { writes } = state;
    return { ...readReply(value), validity: { holds: () => writes === state.writes, lastContactMs: () => 0 } };
  };
  const server = new FakeServerRpc({
    'KVS.Get': ({ key }) => valid({ Key: key, Value: state.value, Flags: 0, Session: '', LockIndex: 0, CreateIndex: 1, ModifyIndex: 1 }),
    'KVS.Apply': ({ entry }) => {
      Object.assign(state, { value: entry.Value, writes: state.writes + 1 });
      return writeReply(true);
    },
    'Health.ServiceNodes': () => valid(state.hosts.map((host) => dnsInstance(dnsNode(`n${host}`, `10.0.0.${host}`), 'web'))),
  });
  const counts: Record<string, number> = {};
  const count = (name: string, value = 1): void => void (counts[name] = (counts[name] ?? 0) + value);
  const metrics: Metrics = { ...silentMetrics, incrCounter: count, addSample: (name) => count(name) };
  const logger = { ...silentLogger, isEnabled: () => false };
  const base = createTestConfig({ datacenter: 'dc1' });
  const deps = { ...testDeps({ ...base, http: { ...base.http, ...http } }, server), clock, metrics, logger };
  const threads = new FakeThreads(clock, { min, max: 2 }, (port) => runListenerThread(port, threadClock, seededRandom(1)));
  const shared = new ListenerThreads({ ...deps, threads });
  const api = await startSharedHttpApi(deps, shared);
  const dns = await new SharedDns(deps, shared).listen({ host: '127.0.0.1', port: 0 });
  shared.start();
  const stop = async (): Promise<void> => {
    await shared.stop();
    await Promise.all([api.close(0), dns.stop()]);
  };
  onTestFinished(stop);
  const port = api.addresses[0]?.port ?? 0;
  return { port, dnsPort: dns.port, state, counts, clock, threadClock, threads, shared, connect: () => Client.connect(port) };
}

interface Received {
  readonly head: string;
  readonly body: string;
  readonly by: 'main' | 'thread';
}

class Client {
  readonly socket: Socket;
  sent = 0;
  fromThreads = 0;
  #text = '';

  constructor(socket: Socket) {
    this.socket = socket.setEncoding('latin1').on('data', (chunk: string) => (this.#text += chunk));
  }

  static async connect(port: number): Promise<Client> {
    const socket = await openSocket(port);
    onTestFinished(() => void socket.destroy());
    return new Client(socket);
  }

  /** Sends the requests in one write, and returns their answers. */
  async ask(...requests: readonly string[]): Promise<Received[]> {
    this.socket.write(requests.join(''));
    this.sent += requests.length;
    return this.receive(requests.length);
  }

  async receive(count: number): Promise<Received[]> {
    const answers: Received[] = [];
    while (answers.length < count) {
      const headBytes = this.#text.indexOf('\r\n\r\n') + 4;
      const head = this.#text.slice(0, headBytes);
      const end = headBytes + Number(/^Content-Length: (\d+)/m.exec(head)?.[1]);
      if (end <= this.#text.length) {
        answers.push({ head, body: this.#text.slice(headBytes, end), by: head.includes(' 2031 ') ? 'thread' : 'main' });
        this.#text = this.#text.slice(end);
      } else await once(this.socket, 'data');
    }
    this.fromThreads += answers.filter(({ by }) => by === 'thread').length;
    return answers;
  }

  /** Repeats a read until a thread answers it. */
  async moveToThread(): Promise<this> {
    while ((await this.ask(...Array<string>(32).fill(GET))).at(-1)?.by !== 'thread');
    return this;
  }
}

const shown = (answers: readonly Received[]): string[] => answers.map(({ by, body }) => `${by}: ${body}`);

describe.runIf(canMoveSockets())('a connection that repeats a read', () => {
  it.each([
    ['bytes that are no text', 'kv/a?raw'],
    ['text that is not ASCII', 'kv/%C3%A4'],
  ])('gets from a thread what the main thread sends, for %s', async (_name, path) => {
    const agent = await startAgent();
    agent.state.value = Uint8Array.from({ length: 256 }, (_, byte) => byte);
    const request = `GET /v1/${path} HTTP/1.1\r\nHost: h\r\n\r\n`;
    const client = await agent.connect();
    const [, fromMain] = await client.ask(request, request);
    const [fromThread] = await (await client.moveToThread()).ask(request);
    expect([fromMain?.by, fromThread?.by]).toEqual(['main', 'thread']);
    expect(fromThread?.body).toBe(fromMain?.body);
    expect(fromThread?.head.replace(/^Date: .*/m, '')).toBe(fromMain?.head.replace(/^Date: .*/m, ''));
  });

  it('sees a write in its very next answer', async () => {
    const agent = await startAgent();
    const [first, second] = [await (await agent.connect()).moveToThread(), await (await agent.connect()).moveToThread()];
    await (await agent.connect()).ask(put('two'));
    expect(shown(await first.ask(GET))).toEqual(['main: two']);
    // The main thread has kept the new answer by now, and sends it to the thread in place of the old copy.
    expect(shown(await second.ask(GET))).toEqual(['thread: two']);
  });

  it.each([
    ['a write', put('two'), ['thread: one', 'main: true', 'main: two']],
    ['a GET with a body', `${GET.slice(0, -2)}Content-Length: ${GET.length}\r\n\r\n${GET}`, ['thread: one', 'main: one', 'main: one']],
    ['a request for node:http', `${GET.slice(0, -2)}A: 1\r\nA: 2\r\n\r\n`, ['thread: one', 'main: one', 'main: one']],
    ['another token', `${GET.slice(0, -2)}X-Consul-Token: other\r\n\r\n`, ['thread: one', 'main: one', 'main: one']],
  ])('comes back with %s, and gets its answers in their order', async (_name, request, expected) => {
    const client = await (await (await startAgent()).connect()).moveToThread();
    expect(shown(await client.ask(GET, request, GET))).toEqual(expected);
  });

  it('comes back with half a request', async () => {
    const client = await (await (await startAgent()).connect()).moveToThread();
    expect(shown(await client.ask(GET + GET.slice(0, 20)))).toEqual(['thread: one']);
    expect(shown(await client.ask(GET.slice(20)))).toEqual(['main: one']);
  });

  it('stays longer each time that it has come back at once', async () => {
    const client = await (await (await startAgent()).connect()).moveToThread();
    for (const factor of [2, 4]) {
      await client.ask(put('again'));
      client.sent = 0;
      await client.moveToThread();
      expect(client.sent).toBeGreaterThan(factor * FIRST_STREAK);
    }
  });

  it('gets every answer when it sends much more than it reads, and then ends its side', async () => {
    const agent = await startAgent();
    agent.state.value = Buffer.alloc(5_000, 'x');
    const client = await (await agent.connect()).moveToThread();
    const received = client.receive(1_000);
    client.socket.end(GET.repeat(1_000));
    expect(new Set(shown(await received))).toEqual(new Set([`thread: ${'x'.repeat(5_000)}`]));
    if (!client.socket.closed) await once(client.socket, 'close');
  });

  it('is measured like any other', async () => {
    const agent = await startAgent();
    const client = await (await agent.connect()).moveToThread();
    await client.ask(GET, put('two'), GET, GET);
    await agent.threadClock.advance(1_000);
    await expect.poll(() => agent.counts['api.http']).toBe(client.sent);
    expect(agent.counts['runtime.worker_answers']).toBe(client.fromThreads);
  });

  it.each(['in a thread', 'back from a thread'])(
    "counts towards its client's limit while it is %s, and no longer once it is closed",
    async (where) => {
      const agent = await startAgent({ http: { maxConnectionsPerClient: 1 } });
      const client = await (await agent.connect()).moveToThread();
      await client.ask(put('two'));
      await client.moveToThread();
      if (where !== 'in a thread') await client.ask(put('two'));
      const statusOfAnother = async (): Promise<number[]> => statusesOf(await sendRaw(agent.port, GET, /two$/));
      expect(await statusOfAnother()).toEqual([429]);
      client.socket.destroy();
      await expect.poll(statusOfAnother).toEqual([200]);
    },
  );

  it('goes on in the main thread when the threads stop', async () => {
    const agent = await startAgent();
    const client = await (await agent.connect()).moveToThread();
    const [answers] = await Promise.all([client.ask(GET, GET), agent.shared.stop()]);
    expect(answers.map(({ body }) => body)).toEqual(['one', 'one']);
    expect(agent.threads.running).toHaveLength(0);
    expect(shown(await client.ask(GET))).toEqual(['main: one']);
  });

  it('is closed when its thread crashes, while the agent goes on', async () => {
    const agent = await startAgent({ http: { maxConnectionsPerClient: 1 } });
    const client = await (await agent.connect()).moveToThread();
    for (const thread of agent.threads.running.toReversed()) thread.crash(new Error('out of memory'));
    await once(client.socket, 'close');
    expect(shown(await (await agent.connect()).ask(GET))).toEqual(['main: one']);
  });

  it('starts threads when it keeps the main thread busy, and outlives them', async () => {
    const agent = await startAgent({ min: 1 });
    const client = await agent.connect();
    agent.threads.load = 1;
    await agent.clock.advance(10 * THREAD_SAMPLE_MS);
    expect(agent.threads.running).toHaveLength(0);
    for (let sample = 0; sample < 2; sample++) {
      await client.ask(...Array<string>(1_000).fill(GET));
      await agent.clock.advance(THREAD_SAMPLE_MS);
    }
    expect(agent.threads.running).toHaveLength(2);
    await client.moveToThread();
    await agent.clock.advance(THREAD_CALM_MS);
    await expect.poll(async () => agent.clock.advance(THREAD_SAMPLE_MS).then(() => agent.threads.running)).toHaveLength(0);
    expect(shown(await client.ask(GET))).toEqual(['main: one']);
  });
});

describe.runIf(process.platform === 'linux' && canMoveSockets())('DNS over UDP', () => {
  /** Asks from a new socket, so that the kernel chooses any of the agent's. */
  async function lookUp(port: number, id: number): Promise<string> {
    await using socket = createSocket('udp4');
    socket.send(dnsPacket.encode({ type: 'query', id, questions: [{ name: 'web.service.consul', type: 'A' }] }), port, '127.0.0.1');
    const answer = dnsPacket.decode((await once(socket, 'message'))[0] as Buffer);
    expect(answer.id).toBe(id);
    return (answer.answers as dnsPacket.StringAnswer[]).map(({ data }) => data.at(-1)).join('');
  }

  it('is answered by all threads, shuffled, current and counted', async () => {
    const agent = await startAgent();
    const orders = new Set<string>();
    let asked = 0;
    while ((agent.counts['runtime.worker_answers'] ?? 0) < 200) {
      orders.add(await lookUp(agent.dnsPort, ++asked));
      await agent.threadClock.advance(1_000);
    }
    expect([...orders].sort()).toEqual(['123', '132', '213', '231', '312', '321']);
    for (let host = 4; host < 44; host++) {
      Object.assign(agent.state, { hosts: [host], writes: host });
      expect(await lookUp(agent.dnsPort, ++asked)).toBe(String(host % 10));
    }
    await agent.shared.stop();
    expect(agent.counts['dns.domain_query']).toBe(asked);
    expect(await lookUp(agent.dnsPort, 1)).toBe('3');
  });
});
