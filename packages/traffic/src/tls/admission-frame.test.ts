import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { TLSSocket } from 'node:tls';
import { FakeClock } from '@lictor/base/testing';
import { describe, expect, it } from 'vitest';
import { REFUSAL, type Refusal } from '../relay/end.ts';
import { readAdmission, ADMISSION_PROTOCOL } from './admission-frame.ts';

const frame = (code: number, payload: string): Buffer => Buffer.concat([Buffer.of(code, 0, payload.length), Buffer.from(payload)]);

function start() {
  const clock = new FakeClock();
  const socket = Object.assign(new PassThrough(), { alpnProtocol: ADMISSION_PROTOCOL }) as unknown as TLSSocket;
  return { clock, socket, outcome: new Promise<Refusal | undefined>((resolve) => readAdmission(socket, 5000, clock, resolve)) };
}

describe('an admission frame', () => {
  it.each([1, 4, 100])("that arrives in pieces of %i bytes leaves the application's bytes to the reader", async (size) => {
    const { socket, outcome, clock } = start();
    const bytes = Buffer.concat([frame(0, 'h2'), Buffer.from('hello')]);
    for (let at = 0; at < bytes.length; at += size) {
      socket.write(bytes.subarray(at, at + size));
      await clock.advance(0);
    }
    expect([await outcome, socket.alpnProtocol, await text(socket.end())]).toEqual([undefined, 'h2', 'hello']);
  });

  it.each([
    ['a denial, without its control characters', frame(1, 'no\nway'), { code: REFUSAL.denied, reason: 'no way' }],
    ['an unknown code', frame(99, 'later'), { code: REFUSAL.unavailable, reason: 'later' }],
    ['a text that is too long', Buffer.of(0, 0xff, 0xff), { code: REFUSAL.protocol }],
    ['half a head', Buffer.of(0), { code: REFUSAL.protocol }],
    ['half a text', frame(0, 'h2').subarray(0, 4), { code: REFUSAL.protocol }],
    ['nothing', Buffer.alloc(0), { code: REFUSAL.unavailable }],
  ])('closes the connection after %s', async (_, bytes, refusal) => {
    const { socket, outcome } = start();
    socket.end(bytes);
    expect([await outcome, socket.destroyed]).toMatchObject([refusal, true]);
  });

  it('has to arrive in time', async () => {
    const { clock, outcome } = start();
    await clock.advance(5000);
    expect(await outcome).toEqual({ code: REFUSAL.unavailable, reason: 'no answer within 5000 ms' });
  });
});
