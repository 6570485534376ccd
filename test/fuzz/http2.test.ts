import { type HeaderList, replyLocally } from '@lictor/traffic/internal';
import {
  ACK_FLAG,
  callFramePeer,
  CANCEL,
  CONTINUATION,
  DATA,
  END_HEADERS_FLAG,
  END_STREAM_FLAG,
  frame,
  type FramePeer,
  GET,
  GOAWAY,
  HEAD_ONLY,
  HEADER_TABLE_SIZE,
  HEADERS,
  headersFrame,
  INITIAL_WINDOW_SIZE,
  PADDED_FLAG,
  PING,
  PRIORITY,
  type Recorder,
  RST_STREAM,
  serveFramePeer,
  settingFrame,
  SETTINGS,
  uint32,
  WHOLE_MESSAGE,
  WINDOW_UPDATE,
} from '@lictor/traffic/internal/testing';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { mutatedBytes } from './support/mutate.ts';

/** Valid frames of HTTP/2 arrive in any order, with mistakes in their payloads or anywhere, and in any pieces. */

const CONTROL = [
  settingFrame(INITIAL_WINDOW_SIZE, 1),
  settingFrame(HEADER_TABLE_SIZE, 0),
  frame(SETTINGS, ACK_FLAG, 0, []),
  frame(PING, 0, 0, Buffer.alloc(8)),
  frame(PRIORITY, 0, 1, [0, 0, 0, 0, 1]),
  frame(WINDOW_UPDATE, 0, 0, uint32(100)),
  frame(WINDOW_UPDATE, 0, 1, uint32(100)),
  frame(RST_STREAM, 0, 1, uint32(CANCEL)),
  frame(GOAWAY, 0, 0, [...uint32(1), ...uint32(0)]),
];
const BODY = [
  frame(DATA, 0, 1, Buffer.from('ab')),
  frame(DATA, PADDED_FLAG, 1, [1, 0x63, 0x64, 0]),
  frame(DATA, END_STREAM_FLAG, 1, []),
  headersFrame(WHOLE_MESSAGE, 1, ['sum', '1']),
];
/** `custom-key: custom-value` in Huffman's code enters the table, and is repeated from there. */
const CODED = [...Buffer.from('408825a849e95ba97d7f8925a849e95bb8e8b4bfbe', 'hex')];
const POST = [':method', 'POST', ':scheme', 'http', ':path', '/', ':authority', 'api', 'content-length', '4', 'cookie', 'a=1'];
const REQUESTS = [
  headersFrame(HEAD_ONLY, 1, POST),
  frame(HEADERS, WHOLE_MESSAGE, 3, [...GET, ...CODED]),
  Buffer.concat([frame(HEADERS, END_STREAM_FLAG, 5, GET), frame(CONTINUATION, END_HEADERS_FLAG, 5, CODED)]),
];
const RESPONSES = [headersFrame(HEAD_ONLY, 1, [':status', '200', 'content-length', '4']), frame(HEADERS, HEAD_ONLY, 1, [0x88, ...CODED])];

function conversations(heads: readonly Buffer[]): fc.Arbitrary<Buffer[]> {
  const all = [...heads, ...BODY, ...CONTROL];
  const withMutatedPayload = (frames: readonly Buffer[]) =>
    fc.oneof(...frames.map((valid) => mutatedBytes([valid.subarray(9)]).map((payload) => frame(valid[3]!, valid[4]!, valid[8]!, payload))));
  const first = fc.oneof(fc.constant(heads[0]!), withMutatedPayload(heads));
  const next = fc.oneof({ arbitrary: fc.constantFrom(...all, ...BODY), weight: 8 }, withMutatedPayload(all), mutatedBytes(all));
  return fc.tuple(first, fc.array(next), fc.nat(200)).map(([head, rest, cut]) => {
    const bytes = Buffer.concat([head, ...rest]);
    return [bytes.subarray(0, cut), bytes.subarray(cut)];
  });
}

async function sendAndLeave(peer: FramePeer, pieces: readonly Buffer[]): Promise<void> {
  for (const piece of pieces) await peer.send([piece]);
  peer.socket.push(null);
  await peer.send();
}

/** Checks what HTTP/1.1 relies on: no field can break a line or frame the message, and the body has its length. */
async function judge(headers: HeaderList, sink: Recorder): Promise<void> {
  const isComplete = (await sink.outcome) === 'complete';
  for (const [at, text] of [...headers, ...(sink.trailers ?? [])].entries()) {
    expect(text).toMatch(at % 2 === 0 ? /^(?!transfer-encoding$)[!-9;-@[-~]+$/ : /^[\t -~\x80-\xff]*$/);
  }
  const at = headers.indexOf('content-length');
  if (at % 2 !== 0) return;
  if (isComplete) expect(sink.body.length).toBe(Number(headers[at + 1]));
  else expect(sink.body.length).toBeLessThanOrEqual(Number(headers[at + 1]));
}

describe('mutated frames of HTTP/2', () => {
  it('bring only well-formed requests to a handler, and leave no exchange and no timer behind', async () => {
    const property = fc.asyncProperty(conversations(REQUESTS), fc.boolean(), async (pieces, answersAtOnce) => {
      const { client, clock, calls } = await serveFramePeer((request, response) => {
        if (answersAtOnce) replyLocally(request, response, { status: 200, reason: 'ok' });
      });
      await sendAndLeave(client, pieces);
      for (const { request, body } of calls) {
        expect(`${request.method} ${request.target} ${request.authority}`).toMatch(/^[!-~]+ [!-~\x80-\xff]+ [!-~]+$/);
        if (request.hasBody || !answersAtOnce) await judge(request.headers, body);
      }
      expect([client.socket.destroyed, clock.pendingTimers]).toEqual([true, 0]);
    });
    await fc.assert(property, { numRuns: 500 });
  });

  it('bring only well-formed responses to a caller, and leave no exchange and no timer behind', async () => {
    const property = fc.asyncProperty(conversations(RESPONSES), fc.boolean(), fc.boolean(), async (pieces, hasBody, isFull) => {
      const { server, clock, response } = await callFramePeer({ hasBody });
      response.isFull = isFull;
      await sendAndLeave(server, pieces);
      if (response.status !== 304) await judge(response.headers, response);
      expect([server.socket.destroyed, clock.pendingTimers]).toEqual([true, 0]);
    });
    await fc.assert(property, { numRuns: 500 });
  });
});
