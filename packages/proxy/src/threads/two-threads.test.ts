import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { silentLogger } from '@lictor/base';
import { canMoveSockets, systemThreads, type Thread } from '@lictor/base/system';
import { FakeClock } from '@lictor/base/testing';
import { intentionsOfEntry, parseConfigEntry, Tap, TrafficMeter } from '@lictor/mesh/internal';
import { closed } from '@lictor/test-kit';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { proxyStatus } from '../observe/status.ts';
import { type ApiPlan, probe } from '../testing/callee.ts';
import { logged } from '../testing/logs.ts';
import { ThreadedSidecar } from '../testing/threaded.ts';
import { ProxyThreads } from './proxy-threads.ts';

let threads: ProxyThreads;
let worker: Thread;

const start = async (plan?: ApiPlan, maxConnections?: number) =>
  (await ThreadedSidecar.start(threads, plan, maxConnections)).untilWorkerServes();
const statusOf = async (socket: Socket, path?: string): Promise<number> => Number((await probe(socket, path)).split(' ')[1]);
const targetOf = (sidecar: ThreadedSidecar) => proxyStatus(sidecar.observed, Date.now()).Upstreams[0]?.Targets[0];

/** Starts the sidecar of a TCP service, whose application speaks first and then echoes. */
async function startTcp(maxConnections?: number): Promise<ThreadedSidecar> {
  const sidecar = await start({ protocol: 'tcp' }, maxConnections);
  sidecar.callee.onConnection = (socket) => socket.write('hello') && socket.pipe(socket);
  return sidecar;
}

async function greeted(connecting: Promise<Socket>): Promise<Socket> {
  const socket = await connecting;
  expect(String(await once(socket, 'data'))).toBe('hello');
  return socket;
}

/** Makes the application keep its requests waiting, and returns their responses. */
function holdRequests({ callee }: ThreadedSidecar): ServerResponse[] {
  const held: ServerResponse[] = [];
  callee.respond = (_, response) => void held.push(response);
  return held;
}

describe.runIf(canMoveSockets())('a sidecar with two threads', () => {
  beforeAll(() => {
    const entry = new URL('../testing/replica-thread.ts', import.meta.url);
    const real = systemThreads({ entry, program: 'proxies', setting: '2-2' }) ?? expect.unreachable();
    // Without a load, only the number of connections decides which thread gets the next.
    const start = (): Thread => (worker = { ...real.start(), busyMs: () => 0 });
    threads = new ProxyThreads({ ...real, start, busyMs: () => 0 }, { clock: new FakeClock(), logger: silentLogger });
    threads.start();
  });
  afterAll(() => threads.stop());

  it('limits the connections of a listener for both together', async () => {
    const sidecar = await startTcp(2);
    const [inWorker] = [await greeted(sidecar.call()), await greeted(sidecar.call())];
    expect(sidecar.proxy.openStreams).toBe(1);
    await expect(sidecar.call()).rejects.toThrow(/disconnected|ECONNRESET|EPIPE/);
    await logged(sidecar.log, 'connection refused', '2 connections are open');
    inWorker.destroy();
    await expect.poll(() => greeted(sidecar.call()).then(Boolean, () => false)).toBe(true);
  });

  it('limits the requests to an upstream for both together, and wakes those that wait in either', async () => {
    const sidecar = await start({ config: { limits: [{ max_connections: 1, max_pending_requests: 3 }] } });
    const held = holdRequests(sidecar);
    const answers: Promise<number>[] = [];
    while (answers.length < 4) {
      answers.push(statusOf(await sidecar.dial()));
      await expect.poll(() => sidecar.scrape('envoy_http_downstream_rq_active')).toContain(answers.length);
    }
    expect(await probe(await sidecar.dial())).toMatch(/^HTTP\/1.1 503/);
    for (const turn of answers.keys()) {
      await expect.poll(() => held.length).toBe(turn + 1);
      held[turn]?.end();
    }
    expect(await Promise.all(answers)).toEqual([200, 200, 200, 200]);
  });

  it('limits the rate of requests for both together', async () => {
    const sidecar = await start();
    const Meta = { 'lictor-source-requests-per-second': '0.001', 'lictor-source-requests-max-burst': '3' };
    await sidecar.set({ ServiceDefaults: parseConfigEntry({ Kind: 'service-defaults', Name: 'web', Meta }) });
    const [inWorker, inMain] = [await sidecar.call(), await sidecar.call()];
    const statuses = [];
    for (const socket of [inWorker, inMain, inWorker, inMain, inWorker]) statuses.push(await statusOf(socket));
    expect(statuses).toEqual([200, 200, 200, 429, 429]);
  });

  it('has one retry budget', async () => {
    const sidecar = await start({ destination: { RetryOn: ['retriable-4xx'] } });
    const retried: ServerResponse[] = [];
    const tried = new Set<string | undefined>();
    sidecar.callee.respond = ({ url }, response) => {
      if (tried.has(url)) retried.push(response);
      else response.writeHead(409).end();
      tried.add(url);
    };
    const statuses: number[] = [];
    for (let call = 0; call < 40; call++) void statusOf(await sidecar.dial(), `/${call}`).then((status) => statuses.push(status), Boolean);
    await expect.poll(() => statuses.length + retried.length).toBe(40);
    expect([retried.length, statuses.length]).toEqual([32, 8]);
  });

  it('ejects an instance for the failures of both, and a success in one ends the series of the other', async () => {
    const sidecar = await start({ config: { passive_health_check: [{ max_failures: 3 }] } });
    sidecar.callee.respond = ({ url = '' }, response) => void response.writeHead(Number(url.slice(1)), { 'content-length': 0 }).end();
    const [inWorker, inMain] = [await sidecar.dial(), await sidecar.dial()];
    const calls = [
      [inMain, 500],
      [inMain, 500],
      [inWorker, 200],
      [inMain, 500],
      [inMain, 500],
    ] as const;
    for (const [socket, status] of calls) await probe(socket, `/${status}`);
    expect(targetOf(sidecar)?.Ejected).toBe(0);
    await probe(inWorker, '/500');
    expect(targetOf(sidecar)?.Ejected).toBe(1);
    expect(await logged(sidecar.log, 'ejected an instance after repeated failures')).toMatchObject({
      name: 'proxy.upstream',
      level: 'warn',
    });
  });

  it('closes the streams of both when an intention denies them, and when the token is refused', async () => {
    const sidecar = await startTcp();
    const inbound = [await greeted(sidecar.call()), await greeted(sidecar.call())];
    const outbound = [await greeted(sidecar.dial()), await greeted(sidecar.dial())];
    expect(sidecar.proxy.openStreams).toBe(2);
    const entry = parseConfigEntry({ Kind: 'service-intentions', Name: 'web', Sources: [{ Name: 'shop', Action: 'deny' }] });
    await sidecar.set({ Intentions: intentionsOfEntry(entry) });
    await Promise.all(inbound.map((socket) => closed(socket.resume())));
    expect(sidecar.log.lines.filter(({ message }) => message === 'closed open connections')).toHaveLength(2);
    expect(outbound.map(({ destroyed }) => destroyed)).toEqual([false, false]);
    sidecar.refuseToken();
    await Promise.all(outbound.map((socket) => closed(socket.resume())));
  });

  it('shows the sum of both in its metrics, its access log and its reports of traffic', async () => {
    const sidecar = await start();
    const [inWorker, inMain] = [await sidecar.call(), await sidecar.call()];
    for (const socket of [inWorker, inMain, inWorker]) await probe(socket);
    expect(await sidecar.scrape('lictor_proxy_inbound_conns')).toEqual([2]);
    expect(await sidecar.scrape('envoy_http_downstream_rq_total')).toEqual([3]);
    expect(await sidecar.scrape('envoy_http_downstream_rq_time_count')).toEqual([3]);
    expect(await sidecar.scrape('lictor_proxy_leaf_expiry_seconds')).toEqual([
      expect.closeTo(Number(sidecar.observed.credentials.current?.notAfterMs) / 1000 - Date.now() / 1000, -3),
    ]);
    for (const socket of [inWorker, inMain]) socket.destroy();
    await sidecar.proxy.stop();
    expect(await sidecar.scrape('envoy_http_downstream_rq_total')).toEqual([3]);
    expect(sidecar.accessRecords).toHaveLength(3);
    expect(sidecar.traffic.flatMap(({ Edges }) => Edges).reduce((sum, { Allowed }) => sum + Allowed, 0)).toBe(3);
  });

  it('records the requests of both for a tap, and does no work for one before or after', async () => {
    const record = vi.spyOn(Tap.prototype, 'record');
    const sender = vi.spyOn(TrafficMeter.prototype, 'taps', 'get');
    onTestFinished(() => void vi.restoreAllMocks());
    const sidecar = await start();
    const sockets = [await sidecar.call(), await sidecar.call()];
    const callBoth = () => Promise.all(sockets.map((socket) => probe(socket)));
    await callBoth();
    expect(sender).not.toHaveBeenCalled();
    await sidecar.set({}, { Taps: [{ ID: '1', Filter: {}, PerSecond: 100, Destination: 'web', Node: 'n1', Instance: 'web-1' }] });
    await callBoth();
    await sidecar.set({}, { Taps: [] });
    await callBoth();
    const calls = () => sidecar.traffic.flatMap(({ Taps = [] }) => Taps).flatMap(({ Calls }) => Calls);
    const call = { Source: 'shop', Method: 'HEAD', Path: '/', Status: 200, Outcome: 'allowed' };
    await expect.poll(calls).toMatchObject([call, call]);
    // The spy sees only the main thread.
    expect(record).toHaveBeenCalledOnce();
  });

  it("waits for a worker's stream when it stops", async () => {
    const sidecar = await startTcp();
    const inWorker = await greeted(sidecar.dial());
    expect(sidecar.proxy.openStreams).toBe(0);
    const stopped = sidecar.proxy.stop();
    await logged(sidecar.log, 'draining');
    inWorker.end('last words');
    expect(String(await once(inWorker, 'data'))).toBe('last words');
    await stopped;
    expect(sidecar.accessRecords).toMatchObject([{ outcome: 'closed' }]);
  });

  it.each([0, 1])('keeps its upstream open in both threads while it drains inbound stream %i', async (kept) => {
    const sidecar = await startTcp();
    const inbound = [await greeted(sidecar.call()), await greeted(sidecar.call())];
    const stopped = sidecar.proxy.stop();
    await logged(sidecar.log, 'draining');
    await closed(inbound[1 - kept]!.end());
    const calls = [await greeted(sidecar.dial()), await greeted(sidecar.dial()), await greeted(sidecar.dial())];
    await closed(inbound[kept]!.end());
    await expect.poll(() => sidecar.dial().then((socket) => void socket.destroy(), String)).toContain('ECONNREFUSED');
    for (const call of calls) call.end();
    await stopped;
  });

  it("loses only a dead worker's connections, and gets back what they had taken of the limits", async () => {
    const sidecar = await start({ config: { limits: [{ max_connections: 1 }] } }, 2);
    const held = holdRequests(sidecar);
    const [inWorker, inMain] = [await sidecar.dial(), await sidecar.dial()];
    inWorker.write('GET / HTTP/1.1\r\nhost: api\r\n\r\n');
    await expect.poll(() => held.length).toBe(1);
    const waiting = statusOf(inMain);
    await expect.poll(() => sidecar.scrape('envoy_http_downstream_rq_active')).toContain(2);
    sidecar.callee.respond = (_, response) => void response.writeHead(204).end();
    worker.terminate();
    await closed(inWorker.resume());
    expect(await waiting).toBe(204);
    expect(await statusOf(await sidecar.dial())).toBe(204);
    expect(targetOf(sidecar)?.Active).toBe(0);
    expect(await sidecar.scrape('lictor_proxy_upstream_connections_total')).toEqual([3]);
  });
});
