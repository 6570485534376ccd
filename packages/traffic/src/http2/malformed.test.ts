import { describe, expect, it } from 'vitest';
import {
  ACK_FLAG,
  CANCEL,
  COMPRESSION_ERROR,
  CONTINUATION,
  DATA,
  END_HEADERS_FLAG,
  END_STREAM_FLAG,
  FLOW_CONTROL_ERROR,
  FRAME_SIZE_ERROR,
  GOAWAY,
  HEADERS,
  MAX_WINDOW_BYTES,
  NO_ERROR,
  PADDED_FLAG,
  PING,
  PREFACE,
  PRIORITY,
  PRIORITY_FLAG,
  PROTOCOL_ERROR,
  PUSH_PROMISE,
  RST_STREAM,
  SETTINGS,
  WINDOW_UPDATE,
} from './core/frame.ts';
import { ENABLE_PUSH, INITIAL_WINDOW_SIZE, MAX_FRAME_SIZE } from './core/settings.ts';
import { callFramePeer, serveFramePeer } from './testing/frame-peer.ts';
import { frame, GET, HEAD_ONLY, headersFrame, settingFrame, uint32, WHOLE_MESSAGE } from './testing/frames.ts';

const METHOD = [':method', 'POST'];
const SCHEME = [':scheme', 'http'];
const PATH = [':path', '/'];
const AUTHORITY = [':authority', 'api'];
const POST = [...METHOD, ...SCHEME, ...PATH, ...AUTHORITY];
const OK = [':status', '200'];

const data = (text: string, flags = 0): Buffer => frame(DATA, flags, 1, Buffer.from(text));

describe('a request (RFC 9113, section 8)', () => {
  it.each<[string, string[]]>([
    ['no method', [...SCHEME, ...PATH, ...AUTHORITY]],
    ['no scheme', [...METHOD, ...PATH, ...AUTHORITY]],
    ['no path', [...METHOD, ...SCHEME, ...AUTHORITY]],
    ['no authority', [...METHOD, ...SCHEME, ...PATH]],
    ['two methods', [...POST, ...METHOD]],
    ['two paths', [...POST, ':path', '/admin']],
    ['two authorities', [...POST, ':authority', 'other']],
    ['two hosts', [...POST, 'host', 'a', 'host', 'b']],
    ['an empty path before another', [':path', '', ...POST]],
    ['a status', [...POST, ...OK]],
    ['an unknown pseudo-header', [...POST, ':protocol', 'websocket']],
    ['a pseudo-header after a header', [...METHOD, ...SCHEME, ...AUTHORITY, 'a', '1', ...PATH]],
    ['a blank in its method', [':method', 'GET /admin', ...SCHEME, ...PATH, ...AUTHORITY]],
    ['a blank in its path', [...METHOD, ...SCHEME, ':path', '/ HTTP/1.1', ...AUTHORITY]],
    ['a line feed after its path', [...METHOD, ...SCHEME, ':path', '/\n', ...AUTHORITY]],
    ['a URL as its scheme', [...METHOD, ':scheme', 'http://other/', ...PATH, ...AUTHORITY]],
    ['a line break in its authority', [...METHOD, ...SCHEME, ...PATH, ':authority', 'api\r\nx: 1']],
    ['a path in its authority', [...METHOD, ...SCHEME, ...PATH, ':authority', 'api/admin']],
    ['CONNECT and a path', [':method', 'CONNECT', ...PATH, ...AUTHORITY]],
    ['a name in upper case', [...POST, 'Transfer-Encoding', 'chunked']],
    ['transfer-encoding', [...POST, 'transfer-encoding', 'chunked']],
    ['connection', [...POST, 'connection', 'close']],
    ['upgrade', [...POST, 'upgrade', 'h2c']],
    ['te other than trailers', [...POST, 'te', 'chunked']],
    ['two lengths', [...POST, 'content-length', '0', 'content-length', '0']],
    ['a signed length', [...POST, 'content-length', '+0']],
    ['a length without a body', [...POST, 'content-length', '5']],
  ])('is reset and reaches no handler when it has %s', async (_name, fields) => {
    const { client, calls } = await serveFramePeer();
    await client.send([headersFrame(WHOLE_MESSAGE, 1, fields), frame(HEADERS, WHOLE_MESSAGE, 3, GET)]);
    expect([client.resets, calls.map(({ request }) => request.method)]).toEqual([[[1, PROTOCOL_ERROR]], ['GET']]);
  });

  it.each([
    ['x', 'a\r\ntransfer-encoding: chunked'],
    ['x', 'a\n'],
    ['x', 'a\0b'],
    ['x: 1\r\ny', '2'],
    ['transfer-encoding ', 'chunked'],
    ['', 'a'],
  ])('is passed on without the field %j: %j', async (name, value) => {
    const { client, calls } = await serveFramePeer();
    await client.send([headersFrame(WHOLE_MESSAGE, 1, [...POST, name, value, 'kept', '1'])]);
    expect(calls[0]?.request.headers).toEqual(['kept', '1']);
  });

  it('has one authority, and values without blanks around them', async () => {
    const { client, calls } = await serveFramePeer();
    await client.send([headersFrame(WHOLE_MESSAGE, 1, [...POST, 'host', 'other', 'x', ' a b\t'])]);
    await client.send([headersFrame(WHOLE_MESSAGE, 3, [...METHOD, ...SCHEME, ...PATH, 'host', 'other'])]);
    expect(calls.map(({ request }) => [request.authority, ...request.headers])).toEqual([['api', 'x', 'a b'], ['other']]);
  });

  it('may be padded, have a priority, and span frames and reads', async () => {
    const { client, calls } = await serveFramePeer();
    const bytes = Buffer.concat([
      frame(HEADERS, PADDED_FLAG | PRIORITY_FLAG, 1, [2, 0, 0, 0, 0, 9, ...GET.slice(0, 4), 0, 0]),
      frame(CONTINUATION, END_HEADERS_FLAG, 1, GET.slice(4)),
      frame(DATA, PADDED_FLAG, 1, [1, 0x61, 0]),
      data('', END_STREAM_FLAG),
    ]);
    for (const byte of bytes) await client.send([Buffer.of(byte)]);
    expect([calls[0]?.request.authority, await calls[0]?.body.outcome, calls[0]?.body.body]).toEqual(['a', 'complete', 'a']);
  });

  it('may bring trailers that cross the reset of its stream', async () => {
    const { client, calls } = await serveFramePeer((_request, response) => response.abort({ kind: 'reset', reason: '' }));
    await client.send([headersFrame(HEAD_ONLY, 1, POST), data('a'), headersFrame(WHOLE_MESSAGE, 1, ['sum', '1'])]);
    expect([client.goaways, calls[0]?.body.body]).toEqual([[], '']);
  });
});

describe('the body of a message (CVE-2026-48743)', () => {
  const BODIES: [string, Buffer[]][] = [
    ['is longer than its length', [data('ab'), data('cdGET /admin')]],
    ['is shorter than its length', [data('ab'), data('c', END_STREAM_FLAG)]],
    ['is cut short by trailers', [data('ab'), headersFrame(WHOLE_MESSAGE, 1, ['sum', '1'])]],
  ];

  it.each(BODIES)('resets a request when it %s', async (_name, frames) => {
    const { client, calls } = await serveFramePeer();
    await client.send([headersFrame(HEAD_ONLY, 1, [...POST, 'content-length', '4']), ...frames]);
    expect([client.resets, await calls[0]?.body.outcome, calls[0]?.body.body]).toEqual([[[1, PROTOCOL_ERROR]], 'cancelled', 'ab']);
  });

  it.each(BODIES)('resets a response when it %s', async (_name, frames) => {
    const { server, response } = await callFramePeer();
    await server.send([headersFrame(HEAD_ONLY, 1, [...OK, 'content-length', '4']), ...frames]);
    expect([server.resets, await response.outcome, response.body]).toEqual([[[1, PROTOCOL_ERROR]], 'reset', 'ab']);
  });

  it.each([
    ['do not end the stream', HEAD_ONLY, ['sum', '1']],
    ['have a pseudo-header', WHOLE_MESSAGE, PATH],
    ['have transfer-encoding', WHOLE_MESSAGE, ['transfer-encoding', 'chunked']],
  ])('is not complete when its trailers %s', async (_name, flags, fields) => {
    const { client, calls } = await serveFramePeer();
    await client.send([headersFrame(HEAD_ONLY, 1, POST), headersFrame(flags, 1, fields)]);
    expect([client.resets, await calls[0]?.body.outcome]).toEqual([[[1, PROTOCOL_ERROR]], 'cancelled']);
  });
});

describe('a response', () => {
  it.each<[string, Buffer]>([
    ['no status', headersFrame(WHOLE_MESSAGE, 1, ['a', '1'])],
    ['two statuses', headersFrame(WHOLE_MESSAGE, 1, [...OK, ...OK])],
    ['a status of four digits', headersFrame(WHOLE_MESSAGE, 1, [':status', '2000'])],
    ['the status 101', headersFrame(HEAD_ONLY, 1, [':status', '101'])],
    ['only an interim status', headersFrame(WHOLE_MESSAGE, 1, [':status', '103'])],
    ['a path', headersFrame(WHOLE_MESSAGE, 1, [...OK, ...PATH])],
    ['transfer-encoding', headersFrame(HEAD_ONLY, 1, [...OK, 'transfer-encoding', 'chunked'])],
    ['a length without a body', headersFrame(WHOLE_MESSAGE, 1, [...OK, 'content-length', '5'])],
    ['a length and the status 204', headersFrame(WHOLE_MESSAGE, 1, [':status', '204', 'content-length', '5'])],
    ['a body before its head', data('a')],
  ])('is not passed on when it has %s', async (_name, bytes) => {
    const { server, response } = await callFramePeer();
    await server.send([bytes]);
    expect([server.resets, await response.outcome, response.status]).toEqual([[[1, PROTOCOL_ERROR]], 'reset', 0]);
  });

  it('to HEAD keeps its length, follows interim responses, and frees a stream that the server leaves open', async () => {
    const { server, response, clock } = await callFramePeer({ method: 'HEAD' });
    await server.send([headersFrame(HEAD_ONLY, 1, [':status', '103']), headersFrame(HEAD_ONLY, 1, [...OK, 'content-length', '5'])]);
    expect([await response.outcome, response.status, response.headers]).toEqual(['complete', 200, ['content-length', '5']]);
    await clock.advance(1000);
    await server.send();
    expect(server.resets).toEqual([[1, CANCEL]]);
  });

  it('that is complete reaches a slow reader although the server resets the stream', async () => {
    const { server, response } = await callFramePeer({ method: 'POST', hasBody: true });
    response.isFull = true;
    await server.send([headersFrame(HEAD_ONLY, 1, OK), data('a'), data('b', END_STREAM_FLAG), frame(RST_STREAM, 0, 1, uint32(NO_ERROR))]);
    expect([await response.outcome, response.body, server.resets]).toEqual(['complete', 'ab', []]);
  });
});

describe('a connection (RFC 9113, sections 3 to 6)', () => {
  it.each<[string, number, ...Buffer[]]>([
    ['a frame that is too large', FRAME_SIZE_ERROR, frame(DATA, 0, 3, Buffer.alloc(16_385))],
    ['a short PING', FRAME_SIZE_ERROR, frame(PING, 0, 0, [0])],
    ['a short RST_STREAM', FRAME_SIZE_ERROR, frame(RST_STREAM, 0, 3, [0])],
    ['a short GOAWAY', FRAME_SIZE_ERROR, frame(GOAWAY, 0, 0, [0])],
    ['a short WINDOW_UPDATE', FRAME_SIZE_ERROR, frame(WINDOW_UPDATE, 0, 0, [1])],
    ['a short PRIORITY', FRAME_SIZE_ERROR, frame(PRIORITY, 0, 3, [0])],
    ['half a setting', FRAME_SIZE_ERROR, frame(SETTINGS, 0, 0, [0])],
    ['an acknowledgement with settings', FRAME_SIZE_ERROR, frame(SETTINGS, ACK_FLAG, 0, Buffer.alloc(6))],
    ['no room for the length of padding', FRAME_SIZE_ERROR, frame(DATA, PADDED_FLAG, 3, [])],
    ['too much padding', PROTOCOL_ERROR, frame(DATA, PADDED_FLAG, 3, [2, 0])],
    ['DATA for the connection', PROTOCOL_ERROR, frame(DATA, 0, 0, [1])],
    ['PING for a stream', PROTOCOL_ERROR, frame(PING, 0, 3, Buffer.alloc(8))],
    ['DATA for an idle stream', PROTOCOL_ERROR, frame(DATA, 0, 5, [1])],
    ['an even stream id', PROTOCOL_ERROR, frame(HEADERS, WHOLE_MESSAGE, 4, GET)],
    ['a lower stream id', PROTOCOL_ERROR, frame(HEADERS, WHOLE_MESSAGE, 1, GET)],
    ['a stream that depends on itself', PROTOCOL_ERROR, frame(PRIORITY, 0, 3, [0, 0, 0, 3, 1])],
    ['PUSH_PROMISE', PROTOCOL_ERROR, frame(PUSH_PROMISE, END_HEADERS_FLAG, 3, [0, 0, 0, 2, ...GET])],
    ['CONTINUATION without HEADERS', PROTOCOL_ERROR, frame(CONTINUATION, END_HEADERS_FLAG, 3, [])],
    ['a frame within a header block', PROTOCOL_ERROR, frame(HEADERS, 0, 5, GET), frame(DATA, 0, 3, [1])],
    ['a frame size that is too small', PROTOCOL_ERROR, settingFrame(MAX_FRAME_SIZE, 1)],
    ['a third state of pushing', PROTOCOL_ERROR, settingFrame(ENABLE_PUSH, 2)],
    ['an empty window update', PROTOCOL_ERROR, frame(WINDOW_UPDATE, 0, 0, uint32(0))],
    ['a window that is too large', FLOW_CONTROL_ERROR, frame(WINDOW_UPDATE, 0, 0, uint32(MAX_WINDOW_BYTES))],
    ['a first window that is too large', FLOW_CONTROL_ERROR, settingFrame(INITIAL_WINDOW_SIZE, 2 ** 31)],
    ['invalid HPACK', COMPRESSION_ERROR, frame(HEADERS, WHOLE_MESSAGE, 5, [0x80])],
  ])('ends with its requests at %s', async (_name, code, ...frames) => {
    const { client, calls } = await serveFramePeer();
    await client.send([frame(HEADERS, HEAD_ONLY, 3, GET), ...frames, frame(HEADERS, WHOLE_MESSAGE, 7, GET)]);
    expect([client.goaways, calls.length, await calls[0]?.body.outcome]).toEqual([[code], 1, 'cancelled']);
  });

  it.each([Buffer.from('GET / HTTP/1.1\r\n\r\n'), PREFACE])('ends without the preface and its settings: %#', async (preface) => {
    const { client, calls } = await serveFramePeer(undefined, preface);
    await client.send([frame(HEADERS, WHOLE_MESSAGE, 1, GET)]);
    expect([client.goaways, calls]).toEqual([[PROTOCOL_ERROR], []]);
  });

  it('ends when a server that has sent a GOAWAY stops answering', async () => {
    const { server, response, clock } = await callFramePeer();
    await server.send([frame(SETTINGS, ACK_FLAG, 0, []), frame(GOAWAY, 0, 0, [...uint32(1), ...uint32(NO_ERROR)])]);
    await clock.advance(60_000);
    expect([await response.outcome, clock.pendingTimers]).toEqual(['reset', 0]);
  });
});
