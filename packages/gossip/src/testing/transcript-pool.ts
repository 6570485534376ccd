import type { Random } from '@lictor/base';
import { type Address, type Message, type StreamMessage, Swim, type SwimEffects, type SwimOptions } from '../swim/index.ts';
import { sizeOfPart } from '../wire/index.ts';
import { aliveOf, hostAddress } from './driven-swim.ts';
import { swimOptions } from './sim-cluster.ts';
import { TranscriptFormat } from './transcript-format.ts';

/**
 * Always returns the highest value. Members are then probed and picked in alphabetical order, and everything starts one interval after the
 * start.
 */
const FIXED_RANDOM: Random = { float: () => 1 - 2 ** -53, bytes: (length) => new Uint8Array(length) };

/** A message that has not been delivered yet. */
export interface Delivery {
  readonly from: string;
  readonly to: string;
  readonly text: string;
  readonly types: readonly string[];
  readonly arrive: (core: Swim, nowMs: number) => void;
  /** For streams: tells the sender that the message did not arrive. */
  readonly fail?: () => void;
}

/** Cores that a transcript controls. Messages are delivered only by a command. */
export class TranscriptPool {
  readonly #hosts = new Map<string, Swim>();
  readonly #format = new TranscriptFormat((address) => this.#hostAt(address));
  #deliveries: Delivery[] = [];
  readonly #lines: string[] = [];
  #nowMs = 0;
  #exchange = 0;
  readonly #replies = new Map<number, (answer: StreamMessage) => void>();

  get hosts(): string[] {
    return [...this.#hosts.keys()];
  }

  takeLines(): string[] {
    return this.#lines.splice(0);
  }

  /** `host` is a letter that gives the address. It is also the member's name unless `options` has another one. */
  add(host: string, options: Partial<SwimOptions>, known: readonly string[]): void {
    const name = options.name ?? host;
    const complete = swimOptions({ name, id: `id-${name}`, address: hostAddress(host), ...options });
    const core = new Swim(complete, { random: FIXED_RANDOM, sizeOf: sizeOfPart }, this.#nowMs);
    this.#hosts.set(host, core);
    core.receive(
      hostAddress(host),
      known.filter((other) => other !== host).map((other) => aliveOf(other)),
      this.#nowMs,
    );
    core.takeEffects();
  }

  /** Transmits the initial broadcasts until their limit is reached. */
  discardRumours(): void {
    for (const core of this.#hosts.values()) {
      for (let round = 0; round < 50 && core.queued > 0; round++) {
        core.receive(hostAddress('z'), [{ type: 'ping', seq: 0, node: core.self.name, from: 'z' }], this.#nowMs);
        core.takeEffects();
      }
    }
  }

  act(host: string, act: (core: Swim, nowMs: number) => void): void {
    act(this.#core(host), this.#nowMs);
    this.#take(host);
  }

  /** With `settles`, all messages are delivered at once. */
  wait(ms: number, hosts: readonly string[], settles = false): void {
    const endMs = this.#nowMs + ms;
    for (;;) {
      const next = hosts
        .map((host) => ({ host, dueMs: Math.max(this.#nowMs, this.#core(host).dueMs) }))
        .reduce((one, other) => (other.dueMs < one.dueMs ? other : one));
      if (next.dueMs > endMs) break;
      this.#nowMs = next.dueMs;
      this.act(next.host, (core, nowMs) => core.tick(nowMs));
      if (settles) this.settle();
    }
    this.#nowMs = endMs;
  }

  deliver(isMeant: (delivery: Delivery) => boolean): void {
    const [now, later] = [this.#deliveries.filter(isMeant), this.#deliveries.filter((delivery) => !isMeant(delivery))];
    this.#deliveries = later;
    for (const delivery of now) this.#arrive(delivery);
  }

  lose(isMeant: (delivery: Delivery) => boolean): void {
    const lost = this.#deliveries.filter(isMeant);
    this.#deliveries = this.#deliveries.filter((delivery) => !isMeant(delivery));
    for (const { from, to, text, fail } of lost) {
      this.#lines.push(`${from}->${to} is lost: ${text}`);
      fail?.();
    }
  }

  settle(): void {
    for (let round = 0; round < 1000 && this.#deliveries.length > 0; round++) {
      const [delivery] = this.#deliveries.splice(0, 1);
      if (delivery !== undefined) this.#arrive(delivery);
    }
  }

  crash(host: string): void {
    this.#hosts.delete(host);
  }

  status(hosts: readonly string[]): void {
    for (const host of hosts) {
      const core = this.#core(host);
      const members = core.members().map(({ name, incarnation, state }) => `${name}.${incarnation} ${state}`);
      this.#lines.push(`${host}: ${members.toSorted().join(', ')}; health ${core.health}`);
    }
  }

  #arrive({ from, to, text, arrive, fail }: Delivery): void {
    this.#lines.push(`${from}->${to} ${text}`);
    const found = this.#hosts.get(to);
    if (found !== undefined) return this.act(to, arrive);
    this.#lines.push(`  ${to} is down`);
    fail?.();
  }

  #take(host: string): void {
    const effects = this.#core(host).takeEffects();
    for (const notice of effects.notices) this.#note(host, this.#format.notice(notice));
    for (const event of effects.events) this.#note(host, this.#format.event(event));
    for (const { to, messages } of effects.datagrams) this.#post(host, to, messages);
    for (const { exchange, message } of effects.replies) this.#replies.get(exchange)?.(message);
    for (const stream of effects.streams) this.#open(host, stream);
  }

  #note(host: string, line: string | undefined): void {
    if (line !== undefined) this.#lines.push(`  ${host} ${line}`);
  }

  #post(from: string, address: Address, messages: readonly Message[]): void {
    const to = this.#hostAt(address);
    const text = messages.map((message) => this.#format.message(message)).join(', ');
    this.#lines.push(`  ${from} sends ${to} ${text}`);
    const arrive = (core: Swim, nowMs: number): void => core.receive(hostAddress(from), messages, nowMs);
    this.#deliveries.push({ from, to, text, types: messages.map(({ type }) => type), arrive });
  }

  #open(from: string, { id, to: address, message }: SwimEffects['streams'][number]): void {
    const to = this.#hostAt(address);
    const text = this.#format.stream(message);
    this.#lines.push(`  ${from} asks ${to} ${text}`);
    const fail = (): void => {
      if (this.#hosts.has(from)) this.act(from, (core, nowMs) => core.streamFailed(id, nowMs));
    };
    const arrive = (core: Swim, nowMs: number): void => {
      const exchange = ++this.#exchange;
      this.#replies.set(exchange, (answer) => this.#answer(to, from, id, answer));
      core.receiveStream(exchange, message, nowMs);
    };
    this.#deliveries.push({ from, to, text, types: [message.type, 'stream'], arrive, fail });
  }

  #answer(from: string, to: string, id: number, answer: StreamMessage): void {
    const text = this.#format.stream(answer);
    this.#lines.push(`  ${from} answers ${to} ${text}`);
    const arrive = (core: Swim, nowMs: number): void => {
      const reason = core.streamAnswered(id, answer, nowMs);
      if (reason !== undefined) this.#lines.push(`  ${to} does not join: ${reason}`);
    };
    this.#deliveries.push({ from, to, text, types: [answer.type, 'stream'], arrive });
  }

  #hostAt(address: Address): string {
    return String.fromCharCode(Number(/\.(\d+):/.exec(address)?.[1] ?? '63'));
  }

  #core(host: string): Swim {
    const found = this.#hosts.get(host);
    if (found === undefined) throw new Error(`no member at ${host}`);
    return found;
  }
}
