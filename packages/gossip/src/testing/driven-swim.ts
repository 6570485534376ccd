import { seededRandom } from '@lictor/base';
import {
  type Address,
  type AliveMessage,
  type Message,
  type NodeState,
  type Notice,
  PROTOCOL_VERSIONS,
  type PushPullMessage,
  type StreamMessage,
  type StreamReply,
  type StreamRequest,
  Swim,
  type SwimDeps,
  type SwimEvent,
  type SwimOptions,
} from '../swim/index.ts';
import { sizeOfPart } from '../wire/index.ts';
import { swimOptions } from './sim-cluster.ts';

export interface Sent {
  readonly to: Address;
  readonly message: Message;
  readonly atMs: number;
}

/** Maps a one-letter name to an address by its character code: `b` is 10.0.0.98:8301. */
export function hostAddress(name: string): Address {
  return `10.0.0.${name.charCodeAt(0)}:8301`;
}

export function aliveOf(name: string, more: Partial<AliveMessage> = {}): AliveMessage {
  return {
    type: 'alive',
    node: name,
    incarnation: 1,
    id: `id-${name}`,
    address: hostAddress(name),
    tags: {},
    versions: PROTOCOL_VERSIONS,
    ...more,
  };
}

/** Drives one core, `a`, while the test plays all other members. */
export class DrivenSwim {
  readonly core: Swim;
  nowMs = 0;
  sent: Sent[] = [];
  packets: { readonly to: Address; readonly messages: readonly Message[] }[] = [];
  events: SwimEvent[] = [];
  notices: Notice[] = [];
  streams: StreamRequest[] = [];
  replies: StreamReply[] = [];

  constructor(
    options: Partial<SwimOptions> & { readonly peers?: readonly string[]; readonly seed?: number } = {},
    deps: Partial<SwimDeps> = {},
  ) {
    const { peers = [], seed = 1, ...more } = options;
    const complete = swimOptions({ name: 'a', id: 'id-a', address: hostAddress('a'), ...more });
    this.core = new Swim(complete, { random: seededRandom(seed), sizeOf: sizeOfPart, ...deps }, 0);
    for (const peer of peers) this.receive(aliveOf(peer));
    this.forget();
  }

  /** Discards the effects so far. */
  forget(): this {
    this.#take();
    this.sent = [];
    this.packets = [];
    this.events = [];
    this.notices = [];
    this.streams = [];
    this.replies = [];
    return this;
  }

  receive(message: Message, from: Address = hostAddress('b')): this {
    this.core.receive(from, [message], this.nowMs);
    return this.#take();
  }

  /** Advances time and ticks the core whenever it is due. */
  pass(durationMs: number): this {
    const endMs = this.nowMs + durationMs;
    while (this.core.dueMs <= endMs) this.#tick();
    this.nowMs = endMs;
    return this;
  }

  /** Advances time until a message of this type was sent, and returns it. */
  passUntilSent(type: Message['type'], limitMs = 60_000): Sent {
    const endMs = this.nowMs + limitMs;
    for (;;) {
      const found = this.all(type)[0];
      if (found !== undefined) return found;
      if (this.core.dueMs > endMs) throw new Error(`no ${type} was sent`);
      this.#tick();
    }
  }

  join(address: Address): StreamRequest {
    this.core.join(address, this.nowMs);
    this.#take();
    const request = this.streams.at(-1);
    if (request === undefined) throw new Error('no stream');
    return request;
  }

  pushPull(message: Partial<PushPullMessage>): StreamMessage | undefined {
    this.core.receiveStream(1, { type: 'push-pull', from: 'b', join: false, members: [], app: new Uint8Array(0), ...message }, this.nowMs);
    this.#take();
    return this.replies.at(-1)?.message;
  }

  all<Type extends Message['type']>(type: Type): (Sent & { readonly message: Extract<Message, { type: Type }> })[] {
    return this.sent.filter((sent): sent is Sent & { readonly message: Extract<Message, { type: Type }> } => sent.message.type === type);
  }

  state(name: string): NodeState | undefined {
    return this.core.member(name)?.state;
  }

  happened(): string[] {
    return this.events.flatMap((event) => ('node' in event && event.type !== 'rtt' ? [`${event.type} ${event.node.name}`] : []));
  }

  #tick(): void {
    this.nowMs = Math.max(this.nowMs, this.core.dueMs);
    this.core.tick(this.nowMs);
    this.#take();
  }

  #take(): this {
    const { datagrams, streams, replies, events, notices } = this.core.takeEffects();
    for (const { to, messages } of datagrams) {
      this.packets.push({ to, messages });
      for (const message of messages) this.sent.push({ to, message, atMs: this.nowMs });
    }
    this.streams.push(...streams);
    this.replies.push(...replies);
    this.events.push(...events);
    this.notices.push(...notices);
    return this;
  }
}
