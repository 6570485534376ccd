import { type Clock, sleep } from '@lictor/base';
import { LictorError, type PeeringActivity } from '@lictor/protocol/internal';
import { encodeMsgpack } from '../msgpack/codec.ts';
import type { PeerChannel } from './context.ts';
import {
  HANDSHAKE_TIMEOUT_MS,
  MAX_BYTES_PER_SECOND,
  MAX_HANDSHAKE_VALUES,
  MAX_MESSAGE_VALUES,
  MAX_MESSAGES_PER_SECOND,
  SILENCE_TIMEOUT_MS,
} from './limits.ts';
import { parsePeeringMessage, type PeeringMessage } from './messages.ts';

/** How many ms of its rate limit a peer may use in advance before reading pauses. */
const BURST_MS = 100;

/** Sends and receives typed messages on a channel, and enforces the limits of their size, rate and time. */
export class PeeringStream {
  readonly #channel: PeerChannel;
  readonly #incoming: AsyncIterator<Uint8Array>;
  readonly #clock: Clock;
  readonly #closed = new AbortController();
  readonly #lastMs: { heartbeat?: number; receive?: number; send?: number } = {};
  /** The monotonic time at which the messages received so far would have arrived at the allowed rate. */
  #paidUntilMs = 0;

  /** @param signal closes the stream */
  constructor(channel: PeerChannel, clock: Clock, signal: AbortSignal) {
    this.#channel = channel;
    this.#incoming = channel.incoming[Symbol.asyncIterator]();
    this.#clock = clock;
    if (signal.aborted) this.close();
    else signal.addEventListener('abort', () => this.close(), { signal: this.closed });
  }

  get closed(): AbortSignal {
    return this.#closed.signal;
  }

  get activity(): PeeringActivity {
    const { heartbeat, receive, send } = this.#lastMs;
    return { LastHeartbeat: timeOf(heartbeat), LastReceive: timeOf(receive), LastSend: timeOf(send) };
  }

  /** @throws when the stream is closed, or the peer has not read for `SILENCE_TIMEOUT_MS` */
  async send(message: PeeringMessage): Promise<void> {
    await this.#within(SILENCE_TIMEOUT_MS, () => this.#channel.send(encodeMsgpack(message)));
    this.#lastMs.send = this.#clock.now();
  }

  /** @throws when the stream ends, the peer is silent, or its message is malformed */
  async receive(): Promise<PeeringMessage> {
    const clock = this.#clock;
    const aheadMs = this.#paidUntilMs - clock.monotonic();
    if (aheadMs > BURST_MS) await sleep(clock, aheadMs, this.closed);
    const isFirst = this.#lastMs.receive === undefined;
    const next = await this.#within(isFirst ? HANDSHAKE_TIMEOUT_MS : SILENCE_TIMEOUT_MS, () => this.#incoming.next());
    if (next.done === true) throw new LictorError('unavailable', 'the peer has closed the stream');
    const costMs = 1000 * Math.max(1 / MAX_MESSAGES_PER_SECOND, next.value.length / MAX_BYTES_PER_SECOND);
    this.#paidUntilMs = Math.max(this.#paidUntilMs, clock.monotonic()) + costMs;
    const message = parsePeeringMessage(next.value, isFirst ? MAX_HANDSHAKE_VALUES : MAX_MESSAGE_VALUES);
    this.#lastMs[message.type === 'heartbeat' ? 'heartbeat' : 'receive'] = clock.now();
    return message;
  }

  /** Sends a last message without waiting for it, and closes. */
  end(message: PeeringMessage): void {
    this.send(message).catch(() => undefined);
    this.close();
  }

  /** Closes the stream; later calls have no effect. Pending sends and receives reject with `reason`. */
  close(reason: unknown = new LictorError('cancelled', 'the stream was closed')): void {
    if (this.closed.aborted) return;
    this.#closed.abort(reason);
    this.#channel.close();
  }

  async #within<Value>(timeoutMs: number, begin: () => Promise<Value>): Promise<Value> {
    this.closed.throwIfAborted();
    const { promise: ended, reject } = Promise.withResolvers<never>();
    const onClose = (): void => reject(this.closed.reason);
    const onTimeout = (): void => this.close(new LictorError('deadline-exceeded', `the peer has not answered for ${timeoutMs / 1000} s`));
    const timer = this.#clock.setTimer(timeoutMs, onTimeout);
    this.closed.addEventListener('abort', onClose);
    try {
      return await Promise.race([begin(), ended]);
    } finally {
      timer.cancel();
      this.closed.removeEventListener('abort', onClose);
    }
  }
}

function timeOf(atMs: number | undefined): string | null {
  return atMs === undefined ? null : new Date(atMs).toISOString();
}
