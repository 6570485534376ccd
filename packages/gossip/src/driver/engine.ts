import { type BucketRate, type Timer, TokenBucket } from '@lictor/base';
import { GossipError } from '../errors.ts';
import { Envelope } from '../keyring/envelope.ts';
import type { Keyring } from '../keyring/keyring.ts';
import { Serf, type SerfEvent } from '../serf/index.ts';
import type { Address, StreamMessage, StreamRequest } from '../swim/index.ts';
import { isAddress } from '../wire/index.ts';
import { AllowList, parseAddress } from './address.ts';
import { PoolCodec } from './codec.ts';
import { coreDeps, coreOptions } from './core-config.ts';
import type { PoolDeps, PoolOptions } from './options.ts';
import { PoolMetrics } from './pool-metrics.ts';

/** When a timer fires later than this, the event loop was busy. Waiting messages are then read before the core may judge other members. */
const LATE_MS = 50;
/** The maximum number of turns that the event loop gets for reading. */
const MAX_LATE_TURNS = 16;
/** The number of IP addresses whose rate of datagrams is tracked. */
const MAX_SOURCES = 4096;

/** Drives a core: passes time, datagrams and streams to it, and sends its messages. */
export class Engine {
  readonly metrics: PoolMetrics;
  readonly #options: PoolOptions;
  readonly #deps: PoolDeps;
  readonly #codec: PoolCodec;
  readonly #overhead: number;
  readonly #allowed: AllowList;
  readonly #limit: SourceRateLimit;
  readonly #onEvent: (event: SerfEvent) => void;
  /** The functions that answer the open streams of peers, by the ID of their exchange. */
  readonly #replies = new Map<number, (answer: StreamMessage) => void>();
  /** Joins that this member has started. */
  readonly #joins = new Map<number, PromiseWithResolvers<void>>();
  readonly #events: SerfEvent[] = [];
  #isDelivering = false;
  #serf: Serf | undefined;
  #bound: Address = '';
  #isStopped = false;
  #exchange = 0;
  #packets = 0;
  #nextTick: { readonly atMs: number; readonly timer: Timer } | undefined;

  constructor(options: PoolOptions, deps: PoolDeps, keyring: Keyring, onEvent: (event: SerfEvent) => void) {
    this.#options = options;
    this.#deps = deps;
    this.#onEvent = onEvent;
    const { label = '', verifyIncoming = true, verifyOutgoing = true, profile } = options;
    const envelope = new Envelope({ label, verifyIncoming, verifyOutgoing }, keyring, deps.random);
    this.#overhead = envelope.overhead;
    this.#codec = new PoolCodec(envelope, profile.compress);
    this.#allowed = new AllowList(options.allowedNetworks);
    this.#limit = new SourceRateLimit({ perSecond: profile.packetsPerSecond, burst: profile.packetsBurst });
    this.metrics = new PoolMetrics(deps.metrics, deps.logger, options.metricLabels ?? {});
  }

  get serf(): Serf {
    if (this.#serf === undefined) throw new GossipError('stopped', 'gossip has not started');
    return this.#serf;
  }

  /** Whether the address is the advertised or the local one of this member. */
  isSelf(address: Address): boolean {
    return address === this.serf.self.address || address === this.#bound;
  }

  get isRunning(): boolean {
    return this.#serf !== undefined && !this.#isStopped;
  }

  async start(): Promise<void> {
    if (this.#serf !== undefined || this.#isStopped) throw new GossipError('invalid', 'a pool can only be started once');
    this.#bound = await this.#deps.transport.start({
      isAllowed: (ip) => this.#allowed.allows(ip),
      onPacket: (from, packet) => this.#packet(from, packet),
      onRequest: (from, request) => this.#request(from, request),
      onTrouble: (what, from) => this.metrics.trouble(what, from),
    });
    try {
      const options = coreOptions(this.#options, this.#bound, this.#overhead);
      const deps = coreDeps(this.#options, this.#allowed, this.#deps.random);
      this.#serf = new Serf(options, deps, this.#deps.clock.monotonic());
    } catch (error) {
      await this.stop();
      throw error;
    }
    this.#applyEffects();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#nextTick?.timer.cancel();
    for (const { reject } of this.#joins.values()) reject(new GossipError('stopped', 'gossip has stopped'));
    this.#joins.clear();
    await this.#deps.transport.stop();
  }

  /** Runs an action on the core and carries out its effects. @throws GossipError `stopped` */
  run<T>(act: (serf: Serf, nowMs: number) => T): T {
    if (this.#isStopped) throw new GossipError('stopped', 'gossip has stopped');
    const result = act(this.serf, this.#deps.clock.monotonic());
    this.#applyEffects();
    return result;
  }

  /** @throws GossipError `unreachable`, `timeout`, `refused`, `foreign`, `stopped` */
  join(address: Address): Promise<void> {
    const wait = Promise.withResolvers<void>();
    this.run((serf, nowMs) => this.#joins.set(serf.join(address, nowMs), wait));
    return wait.promise;
  }

  #packet(from: Address, packet: Uint8Array): void {
    this.#packets++;
    this.metrics.count('memberlist.udp.received', packet.length);
    if (!this.isRunning) return;
    if (!this.#limit.take(parseAddress(from, 1).host, this.#deps.clock.monotonic())) return this.metrics.count('memberlist.udp.limited');
    try {
      const messages = this.#codec.openPacket(packet);
      this.metrics.received(messages);
      this.run((serf, nowMs) => serf.receive(from, messages, nowMs));
    } catch (error) {
      this.#unreadable(from, error);
    }
  }

  async #request(from: Address, request: Uint8Array): Promise<Uint8Array | undefined> {
    this.metrics.count('memberlist.tcp.accept');
    if (!this.isRunning) return undefined;
    try {
      const message = await this.#codec.openStream(request);
      return await this.#codec.stream(await this.#answer(message));
    } catch (error) {
      this.#unreadable(from, error);
      return error instanceof GossipError && error.code === 'foreign' ? this.#codec.refusal() : undefined;
    }
  }

  #answer(message: StreamMessage): Promise<StreamMessage> {
    const exchange = ++this.#exchange;
    const { promise, resolve } = Promise.withResolvers<StreamMessage>();
    this.#replies.set(exchange, resolve);
    try {
      this.run((serf, nowMs) => serf.receiveStream(exchange, message, nowMs));
    } finally {
      this.#replies.delete(exchange);
    }
    return promise;
  }

  /** @throws any error that is not a GossipError, since it is a bug and not bad input */
  #unreadable(from: Address, error: unknown): void {
    if (!(error instanceof GossipError)) throw error;
    if (error.code === 'stopped') return;
    this.metrics.count(error.code === 'foreign' ? 'memberlist.foreign' : 'memberlist.malformed');
    this.#deps.logger.debug('dropped an invalid message', { from, reason: error.message });
  }

  #applyEffects(): void {
    const { datagrams, streams, replies, notices, serf: events } = this.serf.takeEffects();
    for (const { to, messages } of datagrams) {
      this.metrics.sent(messages);
      this.#send(to, this.#codec.packet(messages));
    }
    for (const { exchange, message } of replies) this.#replies.get(exchange)?.(message);
    for (const stream of streams) void this.#exchangeWith(stream);
    for (const notice of notices) this.metrics.notice(notice);
    this.#scheduleTick();
    this.#events.push(...events);
    this.#deliver();
  }

  /** Delivers events in order, even when a listener causes new ones. */
  #deliver(): void {
    if (this.#isDelivering) return;
    this.#isDelivering = true;
    try {
      for (let event = this.#events.shift(); event !== undefined; event = this.#events.shift()) {
        this.metrics.serf(event);
        this.#onEvent(event);
      }
    } finally {
      this.#isDelivering = false;
    }
  }

  #send(to: Address, packet: Uint8Array): void {
    if (!isAddress(to)) return;
    this.metrics.count('memberlist.udp.sent', packet.length);
    this.#deps.transport.send(to, packet);
  }

  /** Never rejects. A failure is reported to the core, and to the caller of `join`. */
  async #exchangeWith({ id, to, message, timeoutMs }: StreamRequest): Promise<void> {
    const wait = this.#joins.get(id);
    this.#joins.delete(id);
    const startedMs = this.#deps.clock.monotonic();
    try {
      const frame = await this.#codec.stream(message);
      this.metrics.count('memberlist.tcp.connect');
      this.metrics.count('memberlist.tcp.sent', frame.length);
      if (message.type === 'push-pull') this.metrics.gauge('memberlist.size.local', frame.length);
      const answer = await this.#codec.openStream(await this.#deps.transport.exchange(to, frame, timeoutMs));
      const reason = this.run((serf, nowMs) => serf.streamAnswered(id, answer, nowMs));
      if (reason !== undefined) throw new GossipError('refused', reason);
      if (message.type === 'push-pull') this.metrics.sample('memberlist.pushPullNode', this.#deps.clock.monotonic() - startedMs);
      wait?.resolve();
    } catch (error) {
      const known = GossipError.from(error);
      if (this.isRunning) this.run((serf, nowMs) => serf.streamFailed(id, nowMs));
      this.#deps.logger.debug('stream failed', { to, type: message.type, reason: known.message });
      wait?.reject(known);
    }
  }

  #scheduleTick(): void {
    const { dueMs } = this.serf;
    if (this.#isStopped || this.#nextTick?.atMs === dueMs) return;
    this.#nextTick?.timer.cancel();
    this.#nextTick = undefined;
    if (dueMs === Infinity) return;
    const delayMs = Math.max(0, dueMs - this.#deps.clock.monotonic());
    this.#nextTick = { atMs: dueMs, timer: this.#deps.clock.setTimer(delayMs, () => this.#onTimer(dueMs, MAX_LATE_TURNS)) };
  }

  #onTimer(atMs: number, turns: number, packets = -1): void {
    if (!this.isRunning) return;
    const lateMs = this.#deps.clock.monotonic() - atMs;
    if (lateMs > LATE_MS && turns > 0 && packets !== this.#packets) {
      const seen = this.#packets;
      this.#nextTick = { atMs, timer: this.#deps.clock.setTimer(0, () => this.#onTimer(atMs, turns - 1, seen)) };
      return;
    }
    this.#nextTick = undefined;
    const startedMs = this.#deps.clock.monotonic();
    this.run((serf, nowMs) => serf.tick(nowMs));
    const nowMs = this.#deps.clock.monotonic();
    this.metrics.sample('memberlist.gossip', nowMs - startedMs);
    this.metrics.report(this.serf, nowMs);
  }
}

/** Limits the rate of datagrams of each source. The source that was seen first is forgotten when there are too many. */
class SourceRateLimit {
  readonly #rate: BucketRate;
  readonly #buckets = new Map<string, TokenBucket>();

  constructor(rate: BucketRate) {
    this.#rate = rate;
  }

  /** @returns whether the datagram may pass */
  take(source: string, nowMs: number): boolean {
    return (this.#buckets.get(source) ?? this.#add(source)).take(nowMs);
  }

  #add(source: string): TokenBucket {
    // A map keeps the order of insertion, so its first key is the oldest.
    const [oldest] = this.#buckets.keys();
    if (oldest !== undefined && this.#buckets.size >= MAX_SOURCES) this.#buckets.delete(oldest);
    const bucket = new TokenBucket(this.#rate);
    this.#buckets.set(source, bucket);
    return bucket;
  }
}
