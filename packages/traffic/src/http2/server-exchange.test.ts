import { connect } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { STALL_MS } from '../http/deadline.ts';
import type { HeaderList } from '../http/headers.ts';
import { Recorder } from '../http/testing/peers.ts';
import { END_STREAM_FLAG } from './core/frame.ts';
import { CLIENT_PREFACE, DATA, frame, GET, HEADERS, RST_STREAM, SETTINGS, WHOLE_MESSAGE } from './testing/frames.ts';
import { ignoreError, serveForTest } from './testing/peers.ts';

const NAMES: Readonly<Record<number, string>> = { [DATA]: 'DATA', [HEADERS]: 'HEADERS', [RST_STREAM]: 'RST_STREAM' };
const CLOSED_WINDOW = frame(SETTINGS, 0, 0, [0, 4, 0, 0, 0, 0]);

/** Requests a response that is complete at once. `frames` lists what has arrived on its stream, with `!` for END_STREAM. */
async function requestWholeResponse(trailers: HeaderList | undefined, ...beforeRequest: readonly Buffer[]) {
  const { port, clock } = await serveForTest((_request, response) => {
    response.head(200, [], true);
    response.write(Buffer.from('hello'));
    response.end(trailers);
    return new Recorder();
  });
  const socket = connect(port, '127.0.0.1').on('error', ignoreError);
  onTestFinished(() => void socket.destroy());
  const chunks: Buffer[] = [];
  socket.on('data', (chunk: Buffer) => chunks.push(chunk));
  socket.write(Buffer.concat([CLIENT_PREFACE, ...beforeRequest, frame(HEADERS, WHOLE_MESSAGE, 1, GET)]));
  const frames = (): string[] => {
    const found: string[] = [];
    for (let rest = Buffer.concat(chunks); rest.length >= 9; rest = rest.subarray(9 + rest.readUIntBE(0, 3))) {
      if (rest.readUInt32BE(5) === 1) found.push(`${NAMES[rest.readUInt8(3)]}${rest.readUInt8(4) & END_STREAM_FLAG ? '!' : ''}`);
    }
    return found;
  };
  return { clock, frames };
}

describe('a small response that is complete at once', () => {
  it('ends with its only DATA frame', async () => {
    const { frames } = await requestWholeResponse(undefined);
    await expect.poll(frames).toEqual(['HEADERS', 'DATA!']);
  });

  it('ends with its trailers when it has some', async () => {
    const { frames } = await requestWholeResponse(['grpc-status', '0']);
    await expect.poll(frames).toEqual(['HEADERS', 'DATA', 'HEADERS!']);
  });

  it('is reset, and never looks complete, when the client does not open its window', async () => {
    const { clock, frames } = await requestWholeResponse(undefined, CLOSED_WINDOW);
    await expect.poll(frames).toEqual(['HEADERS']);
    await clock.advance(STALL_MS);
    await expect.poll(frames).toEqual(['HEADERS', 'RST_STREAM']);
  });
});
