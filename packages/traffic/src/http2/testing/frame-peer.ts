import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { FakeClock } from '@lictor/base/testing';
import type { HttpHandler, HttpRequest, ResponseSink } from '../../http/exchange.ts';
import { Recorder, requestOf } from '../../http/testing/peers.ts';
import { FRAME_HEAD_BYTES, GOAWAY, PREFACE, RST_STREAM, SETTINGS } from '../core/frame.ts';
import { createHttp2Pool } from '../pool.ts';
import { serveHttp2 } from '../server.ts';
import { CLIENT_PREFACE, frame } from './frames.ts';

interface Frame {
  readonly type: number;
  readonly flags: number;
  readonly streamId: number;
  readonly payload: Buffer;
}

/** The other end of a connection in memory. A test sends any bytes from it, and reads the frames that the codec has written. */
export class FramePeer {
  readonly writes: Buffer[] = [];
  /** The codec's end. */
  readonly socket = new Duplex({
    read: () => undefined,
    write: (chunk: Buffer, _encoding, done) => {
      this.writes.push(Buffer.from(chunk));
      if (this.#isReading) done();
      else this.#finishWrite = done;
    },
  });
  #isReading = true;
  #finishWrite: (() => void) | undefined;

  /** The stream and the error code of each RST_STREAM. */
  get resets(): [number, number][] {
    return this.framesOf(RST_STREAM).map(({ streamId, payload }) => [streamId, payload.readUInt32BE(0)]);
  }

  /** The error code of each GOAWAY. */
  get goaways(): number[] {
    return this.framesOf(GOAWAY).map(({ payload }) => payload.readUInt32BE(4));
  }

  framesOf(type: number): Frame[] {
    const bytes = Buffer.concat(this.writes);
    const frames: Frame[] = [];
    let at = bytes.subarray(0, PREFACE.length).equals(PREFACE) ? PREFACE.length : 0;
    while (at < bytes.length) {
      const end = at + FRAME_HEAD_BYTES + bytes.readUIntBE(at, 3);
      const payload = bytes.subarray(at + FRAME_HEAD_BYTES, end);
      if (bytes[at + 3] === type) frames.push({ type, flags: bytes.readUInt8(at + 4), streamId: bytes.readUInt32BE(at + 5), payload });
      at = end;
    }
    return frames;
  }

  /** Resolves when the codec has handled the bytes, and has written its answers. */
  async send(frames: readonly Buffer[] = []): Promise<void> {
    if (frames.length > 0) this.socket.push(Buffer.concat(frames));
    do await setImmediate();
    while (this.socket.isPaused() && !this.socket.destroyed);
    await setImmediate();
  }

  setReading(isReading: boolean): void {
    this.#isReading = isReading;
    const finishWrite = this.#finishWrite;
    this.#finishWrite = undefined;
    finishWrite?.();
  }
}

/** A served connection after its preface. Without `answer`, the test answers the `calls` itself. */
export async function serveFramePeer(answer?: (...call: Parameters<HttpHandler>) => unknown, preface = CLIENT_PREFACE) {
  const client = new FramePeer();
  const clock = new FakeClock();
  const calls: { request: HttpRequest; response: ResponseSink; body: Recorder }[] = [];
  const handler: HttpHandler = (request, response) => {
    const body = new Recorder();
    calls.push({ request, response, body });
    answer?.(request, response);
    return body;
  };
  serveHttp2(client.socket, requestOf().caller, handler, { clock });
  await client.send([preface]);
  return { client, clock, calls };
}

/** A pool that has sent one request, as stream 1. */
export async function callFramePeer(request: Partial<HttpRequest> = {}) {
  const server = new FramePeer();
  const clock = new FakeClock();
  const pool = createHttp2Pool((done) => queueMicrotask(() => done(server.socket as Socket)), { clock, scheme: 'http' });
  const response = new Recorder();
  const body = pool.handle(requestOf(request), response);
  await server.send([frame(SETTINGS, 0, 0, [])]);
  return { server, clock, pool, response, body };
}
