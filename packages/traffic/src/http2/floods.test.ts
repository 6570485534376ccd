import { setImmediate } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { STALL_MS } from '../http/deadline.ts';
import type { HttpRequest, ResponseSink } from '../http/exchange.ts';
import {
  ACK_FLAG,
  CANCEL,
  CONTINUATION,
  DATA,
  END_STREAM_FLAG,
  ENHANCE_YOUR_CALM,
  FLOW_CONTROL_ERROR,
  HEADERS,
  MAX_WINDOW_BYTES,
  NO_ERROR,
  PADDED_FLAG,
  PING,
  PRIORITY,
  REFUSED_STREAM,
  RST_STREAM,
  SETTINGS,
  WINDOW_UPDATE,
} from './core/frame.ts';
import { INITIAL_WINDOW_SIZE } from './core/settings.ts';
import { callFramePeer, serveFramePeer } from './testing/frame-peer.ts';
import { frame, GET, HEAD_ONLY, headersFrame, settingFrame, streamIds, uint32, WHOLE_MESSAGE } from './testing/frames.ts';

const KIB = 1024;
const FULL = Buffer.alloc(16 * KIB);
const PING_FRAME = frame(PING, 0, 0, Buffer.alloc(8));
const WIDE_OPEN = [settingFrame(INITIAL_WINDOW_SIZE, 2 ** 30), frame(WINDOW_UPDATE, 0, 0, uint32(2 ** 30))];

const get = (id: number): Buffer => frame(HEADERS, WHOLE_MESSAGE, id, GET);
const upload = (id: number): Buffer => frame(HEADERS, HEAD_ONLY, id, GET);
const times = (count: number, bytes: Buffer): Buffer[] => Array.from({ length: count }, () => bytes);
const answerEmpty = (_request: HttpRequest, response: ResponseSink): void => response.head(200, [], false);

describe('a flood of frames without a message', () => {
  const FLOODS: [string, Buffer][] = [
    ['PING', PING_FRAME],
    ['answers to PING', frame(PING, ACK_FLAG, 0, Buffer.alloc(8))],
    ['SETTINGS', frame(SETTINGS, 0, 0, [])],
    ['answers to SETTINGS', frame(SETTINGS, ACK_FLAG, 0, [])],
    ['PRIORITY', frame(PRIORITY, 0, 1, [0, 0, 0, 0, 1])],
    ['WINDOW_UPDATE', frame(WINDOW_UPDATE, 0, 1, uint32(1))],
    ['empty DATA', frame(DATA, 0, 1, [])],
    ['padding', frame(DATA, PADDED_FLAG, 1, [1, 0])],
    ['RST_STREAM', frame(RST_STREAM, 0, 1, uint32(CANCEL))],
    ['HEADERS', headersFrame(HEAD_ONLY, 1, [':status', '103'])],
    ['an unknown type', frame(0xee, 0, 0, [])],
  ];

  it.each(FLOODS)("ends a client's connection (CVE-2019-9512, CVE-2019-9513, CVE-2019-9515, CVE-2019-9518): %s", async (_name, bytes) => {
    const { client, clock } = await serveFramePeer();
    await client.send([upload(1), ...times(5000, bytes)]);
    await clock.advance(1000);
    expect([client.goaways, client.socket.destroyed, clock.pendingTimers]).toEqual([[ENHANCE_YOUR_CALM], true, 0]);
  });

  it.each(FLOODS)("ends a server's connection: %s", async (name, bytes) => {
    const { server, response } = await callFramePeer();
    await server.send([headersFrame(HEAD_ONLY, 1, [':status', name === 'HEADERS' ? '103' : '200']), ...times(5000, bytes)]);
    expect([server.goaways, await response.outcome]).toEqual([[ENHANCE_YOUR_CALM], 'reset']);
  });

  it('is not seen in frames that come slowly, or that answer a body', async () => {
    const { client, clock, calls } = await serveFramePeer();
    for (let second = 0; second < 6; second++) await Promise.all([clock.advance(1000), client.send(times(1000, PING_FRAME))]);
    await client.send([...WIDE_OPEN, get(1)]);
    calls[0]?.response.head(200, [], true);
    for (let count = 0; count < 5000; count++) calls[0]?.response.write(Buffer.of(1));
    await client.send(times(5000, Buffer.concat([PING_FRAME, ...[0, 1].map((id) => frame(WINDOW_UPDATE, 0, id, uint32(1)))])));
    expect([client.goaways, client.framesOf(PING).length]).toEqual([[], 11_000]);
  });

  it.each([
    ['too many settings', [frame(SETTINGS, 0, 0, Buffer.alloc(33 * 6))]],
    ['full CONTINUATION frames', [frame(HEADERS, 0, 1, GET), ...times(9, frame(CONTINUATION, 0, 1, FULL))]],
  ])('is seen in %s (CVE-2020-11080, CVE-2024-30255)', async (_name, frames) => {
    const { client } = await serveFramePeer();
    await client.send(frames);
    expect(client.goaways).toEqual([ENHANCE_YOUR_CALM]);
  });
});

describe('a flood of streams', () => {
  it.each<[string, (id: number) => Buffer]>([
    ['RST_STREAM', (id) => frame(RST_STREAM, 0, id, uint32(CANCEL))],
    ['an empty window update', (id) => frame(WINDOW_UPDATE, 0, id, uint32(0))],
    ['a window that is too large', (id) => frame(WINDOW_UPDATE, 0, id, uint32(MAX_WINDOW_BYTES))],
    ['DATA after the end', (id) => frame(DATA, 0, id, [1])],
    ['HEADERS after the end', (id) => frame(HEADERS, WHOLE_MESSAGE, id, [])],
  ])('is stopped, and the open streams finish, when %s resets each (CVE-2023-44487, CVE-2025-8671)', async (_name, resetOf) => {
    const { client, calls } = await serveFramePeer();
    await client.send(streamIds(3000).flatMap((id) => (id === 1 ? [get(id)] : [get(id), resetOf(id)])));
    expect([calls.length, client.goaways, client.socket.writableEnded]).toEqual([2050, [NO_ERROR], false]);
    calls[0]?.response.head(200, [], false);
    expect([client.framesOf(HEADERS).length, client.socket.writableEnded]).toEqual([1, true]);
  });

  it('spares the open streams while cancellations that have crossed the GOAWAY arrive, up to a limit', async () => {
    const { client } = await serveFramePeer();
    const frames = streamIds(40_000).flatMap((id) => (id === 1 ? [get(id)] : [get(id), frame(RST_STREAM, 0, id, uint32(CANCEL))]));
    await client.send([Buffer.concat(frames.slice(0, 60_000))]);
    expect([client.goaways, client.socket.writableEnded]).toEqual([[NO_ERROR], false]);
    await client.send([Buffer.concat(frames.slice(60_000))]);
    expect(client.goaways).toEqual([NO_ERROR, ENHANCE_YOUR_CALM]);
  });

  it('is stopped when the streams are malformed (CVE-2019-9514)', async () => {
    const { client } = await serveFramePeer();
    await client.send(streamIds(3000).map((id) => frame(HEADERS, WHOLE_MESSAGE, id, [])));
    expect([client.resets.length, client.socket.writableEnded]).toEqual([2049, true]);
  });

  it('is refused beyond the limit, and stopped when it goes on', async () => {
    const { client, calls } = await serveFramePeer();
    await client.send(streamIds(8000).map(get));
    expect([calls.length, client.resets[0], client.goaways]).toEqual([1024, [2049, REFUSED_STREAM], [NO_ERROR, ENHANCE_YOUR_CALM]]);
  });

  it('is served over several turns of the event loop, with one write for each', async () => {
    const { client, calls } = await serveFramePeer(answerEmpty);
    const sent = client.send(streamIds(2000).map(get));
    await setImmediate();
    expect(calls.length).toBeLessThan(500);
    await sent;
    expect(client.framesOf(HEADERS)).toHaveLength(2000);
    expect(client.writes.length).toBeLessThan(15);
  });
});

describe('a client that does not read', () => {
  it('holds the writer back although its windows are open (CVE-2019-9517), until it reads again', async () => {
    const { client, calls } = await serveFramePeer((_request, response) => response.head(200, [], true));
    client.setReading(false);
    await client.send([...WIDE_OPEN, get(1), get(3)]);
    let chunks = 1;
    while (calls[0]?.response.write(FULL) === true && chunks < 1000) chunks++;
    expect([chunks < 100, calls[1]?.response.write(FULL)]).toEqual([true, false]);
    client.setReading(true);
    await expect.poll(() => calls.map(({ body }) => body.resumes)).toEqual([1, 1]);
    await expect.poll(() => client.framesOf(DATA).length).toBe(chunks + 1);
  });

  it('is dropped when the heads of its responses pile up', async () => {
    const { client, calls } = await serveFramePeer((_request, response) => response.head(200, ['etag', 'a'.repeat(60_000)], false));
    client.setReading(false);
    await client.send(streamIds(1000).map(get));
    expect([client.socket.destroyed, calls.length < 600]).toEqual([true, true]);
  });

  it('is dropped after five minutes, although no stream is open', async () => {
    const { client, clock } = await serveFramePeer((_request, response) => response.head(200, ['etag', 'a'.repeat(60_000)], false));
    client.setReading(false);
    await client.send(streamIds(30).map(get));
    await clock.advance(STALL_MS - 1);
    expect(client.socket.destroyed).toBe(false);
    await clock.advance(1);
    expect([client.socket.destroyed, clock.pendingTimers]).toEqual([true, 0]);
  });

  it('gains no time by opening its window byte by byte (CVE-2019-9511)', async () => {
    const { client, clock, calls } = await serveFramePeer((_request, response) => response.head(200, [], true));
    await client.send([settingFrame(INITIAL_WINDOW_SIZE, 0), get(1)]);
    calls[0]?.response.write(FULL);
    for (let step = 0; step < 5; step++) {
      await client.send([frame(WINDOW_UPDATE, 0, 1, uint32(1))]);
      await clock.advance(STALL_MS / 5);
    }
    expect([await calls[0]?.body.outcome, client.framesOf(DATA).length]).toEqual(['timeout', 5]);
  });
});

describe('a client that ignores the windows', () => {
  it('loses the stream that is beyond its window', async () => {
    const { client, calls } = await serveFramePeer();
    await client.send([upload(1)]);
    calls[0]!.body.isFull = true;
    await client.send(times(16, frame(DATA, 0, 1, FULL)));
    expect(client.resets).toEqual([]);
    await client.send([frame(DATA, END_STREAM_FLAG, 1, [1])]);
    expect([client.resets, await calls[0]?.body.outcome]).toEqual([[[1, FLOW_CONTROL_ERROR]], 'cancelled']);
  });

  it('loses the connection when it keeps to windows that have been narrowed', async () => {
    const { client, clock, calls } = await serveFramePeer();
    await clock.advance(200);
    await client.send([frame(SETTINGS, ACK_FLAG, 0, []), ...streamIds(7).map(upload)]);
    for (const { body } of calls) body.isFull = true;
    for (const id of streamIds(6)) await client.send(times(1024, frame(DATA, 0, id, FULL)));
    expect([client.resets, client.goaways]).toEqual([[], []]);
    await client.send(times(256, frame(DATA, 0, 13, FULL)));
    expect(client.goaways).toEqual([FLOW_CONTROL_ERROR]);
  });
});
