import { once } from 'node:events';
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { SliceQueue, systemClock, WriteBatch } from '@lictor/base/system';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startTestApi } from '../../testing/http.ts';
import { sendRaw } from '../../testing/raw-http.ts';
import { BlockingRequests } from '../blocking-requests.ts';
import type { Responder } from '../exchange.ts';
import { Answer } from '../reply/answer.ts';
import { DirectConnection, type DirectOptions } from './connection.ts';

const get = (path: string, fields = ''): string => `GET /v1/${path} HTTP/1.1\r\nHost: h\r\n${fields}\r\n`;
const put = (key: string, value: string): string =>
  `PUT /v1/kv/${key} HTTP/1.1\r\nHost: h\r\nContent-Length: ${value.length}\r\n\r\n${value}`;

async function start(): Promise<number> {
  const api = await startTestApi();
  onTestFinished(() => api.close());
  return api.port;
}

describe('a connection of the API', () => {
  it('answers pipelined requests in their order, also when node:http takes over in between', async () => {
    const chunked = 'PUT /v1/kv/b HTTP/1.1\r\nHost: h\r\nTransfer-Encoding: chunked\r\n\r\n3\r\ntwo\r\n0\r\n\r\n';
    const requests = [put('a', 'one'), get('kv/a?raw'), get('kv/none'), chunked, get('kv/a?raw', 'Connection: close\r\n')];
    const received = await sendRaw(await start(), requests.join(''));
    expect(received.split(/HTTP\/1\.1 .*?\r\n\r\n/s).slice(1)).toEqual(['true', 'one', '', 'true', 'one']);
  });

  it('gets the same bytes from both parsers', async () => {
    const port = await start();
    await sendRaw(port, put('a', 'one'), /true$/);
    const [direct, byNode] = await Promise.all(['', 'A: 1\r\nA: 2\r\n'].map((fields) => sendRaw(port, get('kv/a', fields), /\]$/)));
    const withoutTime = (text = ''): string => text.replace(/^Date: \w{3}, \d\d \w{3} \d{4} [\d:]{8} GMT/m, 'Date');
    expect(withoutTime(direct)).toBe(withoutTime(byNode));
  });
});

/** A connection on a socket in memory, whose client reads only when the test says so. */
function connect(serve: DirectOptions['serve'], handOver: DirectOptions['handOver'] = () => expect.unreachable()) {
  const unwritten: (() => void)[] = [];
  const timeouts: number[] = [];
  const duplex = new Duplex({ read: () => undefined, write: (_chunk, _encoding, done) => void unwritten.push(done), highWaterMark: 1024 });
  const socket = Object.assign(duplex, { setTimeout: (ms: number) => timeouts.push(ms), destroySoon: () => duplex.destroy() });
  const limits = { maxHeaderBytes: 65_536, firstRequestMs: 30, keepAliveMs: 120 };
  const queues = { writes: new WriteBatch(), handOvers: new SliceQueue(systemClock) };
  const options = { ...limits, ...queues, serve, handOver, lastLines: () => '\r\n' };
  const connection = new DirectConnection(socket as unknown as Socket, options, () => undefined);
  const receive = (text: string): Promise<unknown> => {
    socket.push(text);
    return once(socket, 'data');
  };
  return { ...queues, connection, socket, timeouts, unwritten, receive };
}

describe('a direct connection', () => {
  const answer = new Answer(200, [], 'x'.repeat(2000));

  it.each([true, false])('hands a large request over in a later turn, once and whole, if its client has stayed (%s)', async (hasStayed) => {
    const request = `PUT /v1/kv/large HTTP/1.1\r\nHost: agent\r\nContent-Length: 500000\r\n\r\n${'x'.repeat(60_000)}`;
    const handed: string[] = [];
    const { socket, handOvers, receive } = connect(
      () => expect.unreachable(),
      (given) => void handed.push(String(given.read())),
    );
    await receive(request);
    socket.emit('drain');
    expect([handed, socket.isPaused()]).toEqual([[], true]);
    if (!hasStayed) socket.destroy();
    await handOvers.turn();
    expect(handed).toEqual(hasStayed ? [request] : []);
  });

  it('stops serving and reading while its client does not read', async () => {
    let served = 0;
    const { socket, unwritten, receive } = connect((_message, responder) => {
      served++;
      responder.send(answer, false);
      return true;
    });
    await receive(get('kv/a').repeat(5000));
    expect([served, socket.isPaused()]).toEqual([1, true]);
    await expect.poll(() => unwritten.length).toBe(1);
    unwritten.shift()?.();
    await expect.poll(() => served).toBe(2);
  });

  it('is closed when it stays silent, but not while a request waits', async () => {
    const waiting: Responder[] = [];
    const { socket, timeouts, receive } = connect((_message, responder) => waiting.push(responder) > 0);
    await receive(get('kv/a?index=1'));
    socket.emit('timeout');
    expect(socket.destroyed).toBe(false);
    waiting[0]?.send(answer, false);
    socket.emit('timeout');
    expect([socket.destroyed, timeouts]).toEqual([true, [30, 120]]);
  });

  it('tells a waiting request that its client has left', async () => {
    const ended = Promise.withResolvers<boolean>();
    const { socket, receive } = connect((_message, responder) => {
      new BlockingRequests().signalFor(responder);
      responder.onEnd(ended.resolve);
      return true;
    });
    await receive(get('kv/a?index=1'));
    socket.push(null);
    expect(await ended.promise).toBe(false);
  });

  it('never writes a header with a line break', () => {
    expect(() => new Answer(200, ['A', 'b\r\nC: d'], '').head).toThrow(/Invalid character/);
  });
});
