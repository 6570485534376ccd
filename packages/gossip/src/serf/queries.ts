import { randomInteger } from '@lictor/base';
import { GossipError } from '../errors.ts';
import { NO_BYTES, type NodeView, type Swim } from '../swim/index.ts';
import type { QueryRequest, QueryResponse } from '../types.ts';
import { decodeSerfMessage, encodeSerfMessage } from '../wire/serf-codec.ts';
import type { QueryMessage, QueryResponseMessage, RelayMessage } from '../wire/serf-message.ts';
import type { SerfEvent } from './effects.ts';
import { EventRing } from './event-ring.ts';
import { LamportClock } from './lamport.ts';
import { NameConflicts } from './name-conflicts.ts';
import type { SerfDeps, SerfOptions } from './options.ts';

export interface SerfQuery extends QueryRequest {
  /** Ask each member to acknowledge the query at once. */
  readonly wantsAck?: boolean;
  /** The number of members that also relay each answer, for networks with much loss. */
  readonly relays?: number;
}

interface OutgoingQuery {
  readonly message: QueryMessage;
  readonly endsAtMs: number;
  readonly acks: Set<string>;
  readonly answered: Set<string>;
}

const MAX_QUERIES = 256;
/** The maximum number of answers to one query. */
const MAX_ANSWERS = 65_536;

interface OpenQuery {
  readonly query: QueryMessage;
  readonly deadlineMs: number;
}

const MAX_OPEN = 1024;

/** Sends this member's queries and answers those of others. */
export class Queries {
  readonly clock = new LamportClock();
  readonly #options: SerfOptions;
  readonly #deps: SerfDeps;
  readonly #swim: Swim;
  readonly #broadcast: (message: QueryMessage) => void;
  readonly #emit: (event: SerfEvent) => void;
  /** The ids of queries that were received. */
  readonly #seen: EventRing<number>;
  /** The queries that this member has sent, by their ids. */
  readonly #outgoing = new Map<number, OutgoingQuery>();
  /** The queries that this member may answer, by their tokens. */
  readonly #open = new Map<number, OpenQuery>();
  #token = 0;
  readonly #conflicts: NameConflicts;

  constructor(
    options: SerfOptions,
    deps: SerfDeps,
    swim: Swim,
    broadcast: (message: QueryMessage) => void,
    emit: (event: SerfEvent) => void,
  ) {
    this.#options = options;
    this.#deps = deps;
    this.#swim = swim;
    this.#broadcast = broadcast;
    this.#emit = emit;
    this.#seen = new EventRing(options.recentEvents, (one, other) => one === other);
    this.#conflicts = new NameConflicts(options.address, emit);
    this.clock.tick();
  }

  get dueMs(): number {
    let dueMs = Infinity;
    for (const { endsAtMs } of this.#outgoing.values()) dueMs = Math.min(dueMs, endsAtMs);
    return dueMs;
  }

  /** The default timeout of a query. */
  get timeoutMs(): number {
    return this.#options.gossipIntervalMs * this.#options.queryTimeoutMult * Math.ceil(Math.log10(this.#swim.live + 1));
  }

  /** @returns the query's id. @throws GossipError `too-large`, `invalid`, `overloaded` */
  send(request: SerfQuery, nowMs: number): number {
    if (this.#outgoing.size >= MAX_QUERIES) throw new GossipError('overloaded', 'too many queries at once');
    const message = this.#messageOf(request);
    validate(message, this.#options.queryBytes);
    this.#outgoing.set(message.id, { message, endsAtMs: nowMs + message.timeoutMs, acks: new Set(), answered: new Set() });
    this.receive(message, nowMs);
    return message.id;
  }

  close(id: number): void {
    if (this.#outgoing.delete(id)) this.#emitOutcome({ type: 'query-done', id });
  }

  receive(message: QueryMessage, nowMs: number): void {
    this.clock.witness(message.time);
    if (!this.#seen.add(message.time, message.id, this.clock.time)) return;
    this.#broadcast(message);
    this.#accept(message, nowMs);
  }

  /** Counts each member once, since an answer may also arrive through relays. */
  receiveResponse({ time, id, from, isAck, payload }: QueryResponseMessage): void {
    const query = this.#outgoing.get(id);
    if (query === undefined || query.message.time !== time) return;
    const seen = isAck ? query.acks : query.answered;
    if (seen.has(from) || seen.size >= MAX_ANSWERS) return;
    seen.add(from);
    const response: QueryResponse = { from, payload };
    this.#emitOutcome(isAck ? { type: 'ack', id, from } : { type: 'response', id, response });
  }

  relay({ node, response }: RelayMessage, nowMs: number): void {
    const target = this.#swim.member(node);
    if (target !== undefined) this.#swim.sendApp(target.address, encodeSerfMessage(response), nowMs);
  }

  /** @throws GossipError `invalid` (already answered, or past the deadline), `too-large` */
  respond(token: number, payload: Uint8Array, nowMs: number): void {
    const open = this.#open.get(token);
    if (open === undefined || open.deadlineMs <= nowMs) throw new GossipError('invalid', 'response is past the deadline');
    const limit = this.#options.queryResponseBytes;
    const { length } = encodeSerfMessage(this.#response(open.query, false, payload));
    if (length > limit) throw new GossipError('too-large', `response exceeds limit of ${limit} bytes`);
    this.#open.delete(token);
    this.#sendResponse(open.query, false, payload, nowMs);
  }

  /** Closes queries that have timed out. */
  tick(nowMs: number): void {
    for (const [id, { endsAtMs }] of this.#outgoing) if (nowMs >= endsAtMs) this.close(id);
  }

  /** Asks the other members who owns this member's name, because another member claims it. */
  resolveNameConflict(known: NodeView, nowMs: number): void {
    if (!this.#options.resolvesNameConflicts || known.name !== this.#options.name || this.#conflicts.isVoting) return;
    const payload = new TextEncoder().encode(known.name);
    this.#conflicts.begin(this.send({ name: NameConflicts.query, payload }, nowMs));
  }

  /**
   * Accepts a query that was not seen before. Answers go only to known members at their known addresses, so that no query can direct the
   * whole pool's answers at a third party.
   */
  #accept(query: QueryMessage, nowMs: number): void {
    const asker = this.#swim.member(query.from);
    if (asker === undefined || !this.#isAddressed(query)) return;
    // A query about a name conflict may come from a member that is known at another address. Its answer is a single small datagram.
    const isConflict = query.name === NameConflicts.query && !query.wantsAck && query.relays === 0;
    if (asker.address !== query.fromAddress && !isConflict) return;
    for (const [token, { deadlineMs }] of this.#open) if (deadlineMs <= nowMs) this.#open.delete(token);
    if (this.#open.size >= MAX_OPEN) return;
    if (query.wantsAck) this.#sendResponse(query, true, NO_BYTES, nowMs);
    const token = ++this.#token;
    const deadlineMs = nowMs + query.timeoutMs;
    this.#open.set(token, { query, deadlineMs });
    if (query.name === NameConflicts.query) return this.#answerConflict(token, query.payload, deadlineMs - 1);
    this.#emit({ type: 'query', query: { token, name: query.name, payload: query.payload, from: query.from, deadlineMs } });
  }

  #answerConflict(token: number, payload: Uint8Array, nowMs: number): void {
    const name = new TextDecoder().decode(payload);
    const address = name === this.#options.name ? undefined : this.#swim.member(name)?.address;
    if (address !== undefined) this.respond(token, new TextEncoder().encode(address), nowMs);
  }

  #isAddressed({ nodes, tags }: QueryMessage): boolean {
    const { name, tags: own } = this.#swim.self;
    if (nodes.length > 0 && !nodes.includes(name)) return false;
    return Object.entries(tags).every(([tag, pattern]) => this.#matches(pattern, own[tag] ?? ''));
  }

  /** An invalid pattern matches nothing. */
  #matches(pattern: string, value: string): boolean {
    const { matchesPattern } = this.#deps;
    if (matchesPattern === undefined) return pattern === value;
    try {
      return matchesPattern(pattern, value);
    } catch {
      return false;
    }
  }

  #response({ time, id }: QueryMessage, isAck: boolean, payload: Uint8Array): QueryResponseMessage {
    return { type: 'query-response', time, id, from: this.#options.name, isAck, payload };
  }

  #sendResponse(query: QueryMessage, isAck: boolean, payload: Uint8Array, nowMs: number): void {
    const response = this.#response(query, isAck, payload);
    if (query.from === this.#options.name) return this.receiveResponse(response);
    this.#swim.sendApp(query.fromAddress, encodeSerfMessage(response), nowMs);
    if (query.relays === 0) return;
    const relay: RelayMessage = { type: 'relay', node: query.from, response };
    const bytes = encodeSerfMessage(relay);
    for (const { address } of this.#swim.pick(query.relays, ({ name }) => name !== query.from)) this.#swim.sendApp(address, bytes, nowMs);
  }

  /** The application does not see the outcome of a vote on this member's name. */
  #emitOutcome(event: SerfEvent): void {
    if (!this.#conflicts.handle(event)) this.#emit(event);
  }

  #messageOf(request: SerfQuery): QueryMessage {
    let id: number;
    do id = randomInteger(this.#deps.random, 2 ** 32);
    while (this.#outgoing.has(id));
    return {
      type: 'query',
      time: this.clock.time,
      id,
      from: this.#options.name,
      fromAddress: this.#swim.self.address,
      name: request.name,
      payload: request.payload,
      nodes: request.nodes ?? [],
      tags: request.tags ?? {},
      wantsAck: request.wantsAck ?? false,
      relays: request.relays ?? 0,
      timeoutMs: Math.round(request.timeoutMs ?? this.timeoutMs),
    };
  }
}

/** Refuses a query here, with a clear error, that other members would drop. */
function validate(message: QueryMessage, maxBytes: number): void {
  const bytes = encodeSerfMessage(message);
  if (bytes.length > maxBytes) throw new GossipError('too-large', `query exceeds limit of ${maxBytes} bytes`);
  try {
    decodeSerfMessage(bytes);
  } catch (error) {
    throw new GossipError('invalid', 'query has too many nodes, tags or relays, lasts too long, or has control characters in a name', {
      cause: error,
    });
  }
}
