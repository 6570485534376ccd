import { randomBytes } from 'node:crypto';
import type { Socket } from 'node:net';
import { resetSocket } from '@lictor/base/system';
import { until } from '@lictor/test-kit';
import fc from 'fast-check';
import { expect } from 'vitest';

export interface Step {
  readonly side: 'client' | 'server';
  /** A number sends that many bytes. `close` is close(2), after which the kernel answers further data with a reset. */
  readonly action: number | 'fin' | 'reset' | 'close';
  /** Whether the next step waits until all that was sent has arrived. Otherwise the two steps race. */
  readonly settles: boolean;
}

/** The sizes are those at which a relay changes its way: a small write, a full TLS record, and more than its buffers hold. */
const sizes = fc.constantFrom(1, 100, 5000, 16_384, 70_000, 700_000);
const steps = fc.record<Step>({
  side: fc.constantFrom('client', 'server'),
  action: fc.oneof({ arbitrary: sizes, weight: 5 }, { arbitrary: fc.constantFrom('fin', 'fin', 'reset', 'close'), weight: 4 }),
  settles: fc.boolean(),
});
export const scenarios = fc.array(steps, { maxLength: 7, size: 'max' });

/** Bytes that are sent just before a reset arrive when the kernel can send them at once, which its initial window of ten segments allows. */
const LAST_WORDS_BYTES = 10_000;

/** One application's end of a connection, with all that it has sent and seen. */
export class Endpoint {
  readonly socket: Socket;
  readonly sent: Buffer[] = [];
  readonly received: Buffer[] = [];
  /** How the peer's direction has ended first. */
  ending: 'fin' | 'error' | undefined;
  #wake = (): void => undefined;

  constructor(socket: Socket) {
    this.socket = socket.setNoDelay();
    socket.on('data', (chunk: Buffer) => this.received.push(chunk));
    socket.on('end', () => (this.ending ??= 'fin')).on('error', () => (this.ending ??= 'error'));
    for (const event of ['data', 'end', 'error', 'close']) socket.on(event, () => this.#wake());
    socket.resume();
  }

  act(action: Step['action']): void {
    if (action === 'reset') resetSocket(this.socket);
    else if (action === 'close') this.socket.destroy();
    else if (action === 'fin') this.socket.end();
    else if (this.socket.writable) this.socket.write(this.sent[this.sent.push(randomBytes(action)) - 1]!);
  }

  /** Waits for a condition, which is checked after every event of the socket. */
  async when(condition: () => boolean, what: string): Promise<void> {
    await Promise.race([until(condition, what), new Promise<void>((resolve) => (this.#wake = () => condition() && resolve()))]);
  }

  /** Waits until all that the peer has sent is here, with its FIN if it has sent one. */
  async catchUp(peer: Endpoint): Promise<void> {
    const hasFin = peer.socket.writableEnded;
    await this.when(() => this.ending !== undefined || (!hasFin && bytesOf(this.received) >= bytesOf(peer.sent)), 'the bytes arrive');
    expect([bytesOf(this.received), this.ending]).toEqual([bytesOf(peer.sent), hasFin ? 'fin' : undefined]);
  }

  /** Whether the received bytes are the beginning of what the peer has sent. */
  follows(peer: Endpoint): boolean {
    return Buffer.concat(this.received).equals(Buffer.concat(peer.sent).subarray(0, bytesOf(this.received)));
  }
}

export interface Connection {
  readonly client: Endpoint;
  readonly server: Promise<Endpoint>;
  /** Set when a Unix socket is on the way, which cannot tell a reset from a close. */
  readonly hidesResets?: boolean | undefined;
}

/**
 * Plays a scenario, and checks what TCP promises for it. The same checks run on a direct connection, which shows that they demand no more.
 * The client's first steps do not wait for the server, so they happen while the proxies still dial.
 */
export async function play(scenario: readonly Step[], { client, server: accepted, hidesResets }: Connection): Promise<void> {
  const settle = async (): Promise<unknown> => Promise.all([client.catchUp(await accepted), (await accepted).catchUp(client)]);
  const abortAt = scenario.findIndex(isAbort);
  const [abort, ...late] = abortAt < 0 ? [] : scenario.slice(abortAt);
  for (const { side, action, settles } of abortAt < 0 ? scenario : scenario.slice(0, abortAt)) {
    (side === 'client' ? client : await accepted).act(action);
    if (settles) await settle();
  }
  const server = await accepted;
  if (abort === undefined) {
    for (const endpoint of [client, server]) endpoint.act('fin');
    await settle();
  } else {
    const [leaver, stayer] = abort.side === 'client' ? [client, server] : [server, client];
    const answers = late.filter(({ side }) => side !== abort.side);
    // A connection whose dial is aborted counts as refused, which is a normal close. One that has carried a byte is past that.
    const isEstablished = bytesOf(client.received) > 0;
    // A write can take the socket's error away from the reader, and makes Node drop what it has not read yet.
    const isQuiet =
      isEstablished && answers.length === 0 && bytesOf(leaver.received) === bytesOf(stayer.sent) && !stayer.socket.writableEnded;
    const isSent = leaver.socket.writableLength === 0 && bytesOf(leaver.sent) - bytesOf(stayer.received) <= LAST_WORDS_BYTES;
    const isTruncated = abort.action === 'reset' && !leaver.socket.writableEnded;
    leaver.act(abort.action);
    for (const { action } of answers) stayer.act(action);
    await stayer.when(() => stayer.ending !== undefined || stayer.socket.destroyed, 'the other side learns of the end');
    if (isQuiet && isSent) expect(bytesOf(stayer.received), 'the bytes before the end').toBe(bytesOf(leaver.sent));
    if (isQuiet && isTruncated && hidesResets !== true) expect(stayer.ending, 'how a reset arrives').toBe('error');
    stayer.act('fin');
  }
  for (const endpoint of [client, server]) await endpoint.when(() => endpoint.socket.closed, 'both sockets close');
  expect([client.follows(server), server.follows(client)], 'the bytes are those that were sent').toEqual([true, true]);
}

function isAbort({ action }: Step): boolean {
  return action === 'reset' || action === 'close';
}

function bytesOf(chunks: readonly Buffer[]): number {
  return chunks.reduce((sum, { length }) => sum + length, 0);
}
