import { GossipError } from '../errors.ts';
import { type Address, BroadcastQueue, type Message, type NodeView, type StreamMessage, Swim, type SwimEvent } from '../swim/index.ts';
import type { Coordinate, Member } from '../types.ts';
import { sizeOfPart } from '../wire/packet.ts';
import {
  decodeCoordinate,
  decodeSerfMessage,
  decodeSerfState,
  encodeCoordinate,
  encodeSerfMessage,
  encodeSerfState,
} from '../wire/serf-codec.ts';
import type { Intent, QueryMessage, SerfMessage, UserEventMessage } from '../wire/serf-message.ts';
import { noSerfEffects, type PendingSerfEffects, type SerfEffects, type SerfEvent, type SerfStats } from './effects.ts';
import { GracefulLeave, type LeaveStep } from './graceful-leave.ts';
import { LamportClock } from './lamport.ts';
import { MemberList, memberToReconnect } from './member-list.ts';
import type { SerfDeps, SerfOptions } from './options.ts';
import { Queries, type SerfQuery } from './queries.ts';
import { UserEvents } from './user-events.ts';
import { Vivaldi } from './vivaldi.ts';

/**
 * A forced leave is dated this many Lamport ticks ahead. Its sender may have missed the member's last joins, and those who have heard them
 * would otherwise ignore the leave for good.
 */
const FORCE_LEAVE_LEAD = 16;

/** The prefix of queries that this package sends itself. Applications must not use it. */
export const INTERNAL_QUERY_PREFIX = '_lictor_';

/**
 * Serf's layer above SWIM, as a core without I/O: leave intents, user events, queries, coordinates, and the list of members that are gone.
 * It contains a `Swim` and is driven in the same way.
 */
export class Serf {
  readonly #options: SerfOptions;
  readonly #deps: SerfDeps;
  readonly #swim: Swim;
  readonly #members: MemberList;
  readonly #clock = new LamportClock();
  readonly #events: UserEvents;
  readonly #queries: Queries;
  readonly #vivaldi: Vivaldi;
  /** The coordinates that other members have sent with their acks. */
  readonly #coordinates = new Map<string, Coordinate>();
  readonly #leave: GracefulLeave;
  readonly #queues: Record<'intents' | 'queries' | 'events', BroadcastQueue>;
  #effects: PendingSerfEffects = noSerfEffects();
  #nowMs: number;
  #reapMs: number;
  #reconnectMs: number;
  #hasMerged = false;

  constructor(options: SerfOptions, deps: SerfDeps, nowMs: number) {
    this.#options = options;
    this.#deps = deps;
    this.#nowMs = nowMs;
    this.#reapMs = nowMs + options.reapIntervalMs;
    this.#reconnectMs = nowMs + options.reconnectIntervalMs;
    const emit = (event: SerfEvent): void => void this.#effects.serf.push(event);
    const queue = (): BroadcastQueue => new BroadcastQueue(options.maxQueued);
    // The queues stand in the order of their priority.
    this.#queues = { intents: queue(), queries: queue(), events: queue() };
    this.#vivaldi = new Vivaldi(deps.random);
    const swimDeps = { ...deps, appState: () => this.#state(), ackPayload: () => encodeCoordinate(this.coordinate) };
    this.#swim = new Swim(options, swimDeps, nowMs, Object.values(this.#queues));
    this.#members = new MemberList((event) => {
      if (event.type === 'reap') this.#forget(event.member.name);
      emit({ type: 'membership', event });
    });
    this.#members.setSelf(this.#swim.self, 'alive', this.#clock.tick());
    this.#events = new UserEvents(options, (event) => emit({ type: 'user-event', event }));
    this.#queries = new Queries(options, deps, this.#swim, (message) => this.#broadcast(message), emit);
    this.#leave = new GracefulLeave(options.broadcastTimeoutMs, options.leavePropagateMs, {
      isIntentSent: () => !this.#queues.intents.has(options.name),
      isLeaveSent: () => this.#swim.isLeaveSent,
      broadcastLeave: (atMs) => {
        this.#swim.leave(atMs);
        this.#members.setSelf(this.#swim.self, 'left', this.#clock.time);
      },
      hasOtherMembers: () => this.#members.members().some(({ name, status }) => name !== options.name && status === 'alive'),
    });
  }

  get self(): Member {
    return this.#members.member(this.#options.name) ?? unreachable();
  }

  get leaveStep(): LeaveStep {
    return this.#leave.step;
  }

  get coordinate(): Coordinate {
    return this.#vivaldi.coordinate;
  }

  coordinateOf(name: string): Coordinate | undefined {
    return name === this.#options.name ? this.coordinate : this.#coordinates.get(name);
  }

  members(): Member[] {
    return this.#members.members();
  }

  member(name: string): Member | undefined {
    return this.#members.member(name);
  }

  /** The members as SWIM knows them, with suspicions and incarnations. */
  get nodes(): NodeView[] {
    return this.#swim.members();
  }

  stats(): SerfStats {
    const { intents, queries, events } = this.#queues;
    const statuses = ['alive', 'leaving', 'left', 'failed'] as const;
    return {
      health: this.#swim.health,
      members: Object.fromEntries(statuses.map((status) => [status, this.#members.count(status)])),
      times: { member: this.#clock.time, event: this.#events.clock.time, query: this.#queries.clock.time },
      queues: { members: this.#swim.queued, intents: intents.size, queries: queries.size, events: events.size },
      coordinateResets: this.#vivaldi.resets,
    };
  }

  get dueMs(): number {
    const own = [this.#reapMs, this.#events.dueMs, this.#queries.dueMs, this.#leave.dueMs];
    if (this.#members.count('failed') > 0) own.push(this.#reconnectMs);
    return Math.min(this.#swim.dueMs, ...own);
  }

  takeEffects(): SerfEffects {
    const effects = this.#effects;
    this.#effects = noSerfEffects();
    return effects;
  }

  tick(nowMs: number): void {
    this.#run(nowMs, () => {
      this.#swim.tick(this.#nowMs);
      this.#events.tick(this.#nowMs);
      this.#queries.tick(this.#nowMs);
      if (this.#nowMs >= this.#reapMs) this.#reap();
      if (this.#nowMs >= this.#reconnectMs) this.#reconnect();
    });
  }

  receive(from: Address, messages: readonly Message[], nowMs: number): void {
    this.#run(nowMs, () => this.#swim.receive(from, messages, this.#nowMs));
  }

  receiveStream(exchange: number, request: StreamMessage, nowMs: number): void {
    this.#run(nowMs, () => this.#swim.receiveStream(exchange, request, this.#nowMs));
  }

  streamAnswered(id: number, answer: StreamMessage, nowMs: number): string | undefined {
    return this.#run(nowMs, () => this.#swim.streamAnswered(id, answer, this.#nowMs));
  }

  streamFailed(id: number, nowMs: number): void {
    this.#run(nowMs, () => this.#swim.streamFailed(id, this.#nowMs));
  }

  join(address: Address, nowMs: number): number {
    return this.#run(nowMs, () => this.#swim.join(address, this.#nowMs));
  }

  /** Call this after `streamAnswered` has reported a successful join. It overrides older leave intents about this member. */
  announceJoin(nowMs: number): void {
    this.#run(nowMs, () => this.#broadcastJoin());
  }

  leave(nowMs: number): void {
    this.#run(nowMs, () => {
      if (this.#leave.step !== 'present') return;
      const intent: Intent = { type: 'leave-intent', time: this.#clock.tick(), node: this.#options.name, prune: false };
      this.#members.setSelf(this.#swim.self, 'leaving', intent.time);
      this.#broadcast(intent);
      this.#leave.begin(this.#nowMs);
    });
  }

  /** Marks a failed member as left, or removes it with `prune`. A living member contradicts this and stays. */
  forceLeave(name: string, prune: boolean, nowMs: number): void {
    this.#clock.witness(this.#clock.time + FORCE_LEAVE_LEAD);
    this.#run(nowMs, () => this.#handleIntent({ type: 'leave-intent', time: this.#clock.tick(), node: name, prune }));
  }

  setTags(tags: Readonly<Record<string, string>>, nowMs: number): void {
    this.#run(nowMs, () => {
      this.#swim.setTags(tags, this.#nowMs);
      this.#members.setSelf(this.#swim.self, this.self.status, this.#clock.time);
      this.#effects.serf.push({ type: 'membership', event: { type: 'update', member: this.self } });
    });
  }

  /** @throws GossipError `too-large` */
  userEvent(name: string, payload: Uint8Array, coalesce: boolean, nowMs: number): void {
    this.#run(nowMs, () => this.#handleMessage({ type: 'user-event', ...this.#events.make(name, payload, coalesce) }));
  }

  /**
   * @returns the id that the `response`, `ack` and final `query-done` events carry
   * @throws GossipError `too-large`, `overloaded`
   */
  query(request: SerfQuery, nowMs: number): number {
    return this.#run(nowMs, () => this.#queries.send(request, this.#nowMs));
  }

  /** Ends the query without waiting for more answers. */
  closeQuery(id: number): void {
    this.#queries.close(id);
  }

  get queryTimeoutMs(): number {
    return this.#queries.timeoutMs;
  }

  /** @throws GossipError `invalid` (already answered, or past the deadline), `too-large` */
  respond(token: number, payload: Uint8Array, nowMs: number): void {
    this.#run(nowMs, () => this.#queries.respond(token, payload, this.#nowMs));
  }

  /** Runs an action and handles all SWIM events that follow from it. */
  #run<T>(nowMs: number, act: () => T): T {
    this.#nowMs = Math.max(this.#nowMs, nowMs);
    const result = act();
    this.#processSwimEffects();
    if (this.#leave.advance(this.#nowMs)) this.#effects.serf.push({ type: 'departed' });
    this.#processSwimEffects();
    return result;
  }

  #processSwimEffects(): void {
    for (;;) {
      const { datagrams, streams, replies, notices, events } = this.#swim.takeEffects();
      this.#effects.datagrams.push(...datagrams);
      this.#effects.streams.push(...streams);
      this.#effects.replies.push(...replies);
      this.#effects.notices.push(...notices);
      if (events.length === 0) return;
      for (const event of events) this.#handleSwimEvent(event);
    }
  }

  #handleSwimEvent(event: SwimEvent): void {
    switch (event.type) {
      case 'join':
        this.#effects.events.push(event);
        return this.#members.joined(event.node);
      case 'update':
        this.#effects.events.push(event);
        return this.#members.updated(event.node);
      case 'leave':
      case 'failed':
        this.#effects.events.push(event);
        return this.#members.gone(event.node, event.type === 'leave', this.#nowMs);
      case 'conflict':
        this.#effects.events.push(event);
        return this.#conflict(event);
      case 'rtt':
        return this.#updateCoordinate(event.node.name, event.rttMs, event.payload);
      case 'app':
        return this.#decoded(() => {
          const message = decodeSerfMessage(event.payload);
          if (message !== undefined) this.#handleMessage(message);
        });
      case 'app-state':
        return this.#decoded(() => this.#merge(event.payload, event.join && event.isReconnect !== true));
    }
  }

  /** Drops application data of a peer that cannot be decoded. */
  #decoded(read: () => void): void {
    try {
      read();
    } catch (error) {
      if (!(error instanceof GossipError) || error.code !== 'malformed') throw error;
      this.#effects.notices.push({ type: 'malformed-app' });
    }
  }

  #handleMessage(message: SerfMessage): void {
    switch (message.type) {
      case 'join-intent':
      case 'leave-intent':
        return this.#handleIntent(message);
      case 'user-event':
        if (this.#events.take(message, this.#nowMs)) this.#broadcast(message);
        return;
      case 'query':
        return this.#queries.receive(message, this.#nowMs);
      case 'query-response':
        return this.#queries.receiveResponse(message);
      case 'relay':
        return this.#queries.relay(message, this.#nowMs);
    }
  }

  #handleIntent(intent: Intent): void {
    this.#clock.witness(intent.time);
    if (intent.node === this.#options.name) return this.#handleOwnIntent(intent);
    if (this.#members.intent(intent, this.#nowMs)) this.#broadcast(intent);
  }

  /**
   * A member remembers an earlier run of this one, or an operator has forced it to leave by mistake. Announce that this member is present.
   */
  #handleOwnIntent({ type, time }: Intent): void {
    const ownTime = this.#members.statusTimeOf(this.#options.name);
    if (type === 'leave-intent' ? time >= ownTime : time > ownTime) this.#broadcastJoin();
  }

  #broadcastJoin(): void {
    if (this.#leave.step !== 'present') return;
    const time = this.#clock.tick();
    this.#members.setSelf(this.#swim.self, 'alive', time);
    this.#broadcast({ type: 'join-intent', time, node: this.#options.name });
  }

  /** A newer intent about a member replaces the older one. */
  #broadcast(message: Intent | QueryMessage | UserEventMessage): void {
    const app: Message = { type: 'app', payload: encodeSerfMessage(message) };
    const bytes = sizeOfPart(app);
    if (message.type === 'query') this.#queues.queries.push(app, bytes);
    else if (message.type === 'user-event') this.#queues.events.push(app, bytes);
    else this.#queues.intents.push(app, bytes, message.node);
  }

  #state(): Uint8Array {
    return encodeSerfState({
      memberTime: this.#clock.time,
      eventTime: this.#events.clock.time,
      queryTime: this.#queries.clock.time,
      statusTimes: this.#members.statusTimes(),
      left: [...this.#members.withStatus('left'), ...this.#members.withStatus('leaving')].map(({ name }) => name),
      events: this.#events.recent(),
    });
  }

  #merge(payload: Uint8Array, join: boolean): void {
    const { memberTime, eventTime, queryTime, statusTimes, left, events } = decodeSerfState(payload);
    // The clocks in the state already show the next time.
    if (memberTime > 0) this.#clock.witness(memberTime - 1);
    if (queryTime > 0) this.#queries.clock.witness(queryTime - 1);
    const leftMembers = new Set(left);
    for (const [node, time] of statusTimes)
      this.#handleIntent(leftMembers.has(node) ? { type: 'leave-intent', time, node, prune: false } : { type: 'join-intent', time, node });
    // The first exchange counts as a join, because the pool may contact a restarted member before that member joins.
    if ((join || !this.#hasMerged) && this.#options.ignoresOldEvents) this.#events.ignoreBefore(eventTime);
    this.#hasMerged = true;
    if (eventTime > 0) this.#events.clock.witness(eventTime - 1);
    for (const event of events) this.#events.take(event, this.#nowMs);
  }

  #reap(): void {
    this.#reapMs = this.#nowMs + this.#options.reapIntervalMs;
    this.#members.reap(this.#nowMs, this.#options);
  }

  #reconnect(): void {
    this.#reconnectMs = this.#nowMs + this.#options.reconnectIntervalMs;
    if (this.#leave.step !== 'present') return;
    const address = memberToReconnect(this.#members, this.#deps.random);
    if (address !== undefined) this.#swim.join(address, this.#nowMs);
  }

  #updateCoordinate(name: string, rttMs: number, payload: Uint8Array): void {
    const other = payload.length === 0 ? undefined : decodeCoordinate(payload);
    if (other !== undefined && this.#vivaldi.update(name, other, rttMs / 1000)) this.#coordinates.set(name, other);
  }

  #forget(name: string): void {
    this.#swim.forget(name);
    this.#coordinates.delete(name);
    this.#vivaldi.forget(name);
  }

  #conflict(event: Extract<SwimEvent, { type: 'conflict' }>): void {
    const { known, claim, what } = event;
    const member = this.#members.member(known.name);
    if (member === undefined) return;
    this.#effects.serf.push({ type: 'membership', event: { type: 'conflict', known: member, claimedBy: claim.address, what } });
    if (what === 'name') this.#queries.resolveNameConflict(known, this.#nowMs);
  }
}

function unreachable(): never {
  throw new GossipError('stopped', 'this member is missing from its own list');
}
