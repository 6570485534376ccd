import { atMostAtATime, joinHostPort } from '@lictor/base';
import { GossipError } from '../errors.ts';
import { Keyring } from '../keyring/keyring.ts';
import { distance, INTERNAL_QUERY_PREFIX, type SerfEvent } from '../serf/index.ts';
import type { Coordinate, JoinResult, Member, MembershipEvent, QueryRequest, QueryResponse, UserEvent } from '../types.ts';
import { parseAddress } from './address.ts';
import { Engine } from './engine.ts';
import { KeyManager } from './key-manager.ts';
import { type PoolDeps, type PoolOptions, validateName, validateTags } from './options.ts';
import { PendingQueries } from './pending-queries.ts';

/** A query that this member may answer once, before its deadline. */
export interface ReceivedQuery {
  readonly name: string;
  readonly payload: Uint8Array;
  readonly from: string;
  /** @throws GossipError `invalid` (already answered, or past the deadline), `too-large` */
  respond(payload: Uint8Array): void;
}

export interface QueryOptions {
  /** Ends the query before its timeout, once this many members have answered. Default: it lasts until the timeout. */
  readonly enough?: number;
  /** Asks each member to acknowledge the query at once, whether or not it answers, and is called for each that does. Default: none. */
  readonly onAck?: (from: string) => void;
}

const DEFAULT_PORT = 8301;
const MAX_JOINS_AT_ONCE = 64;

/** A member of a gossip pool. */
export class GossipPool {
  /** The encryption keys; changes apply to all members. */
  readonly keyring: KeyManager;
  readonly #options: PoolOptions;
  readonly #deps: PoolDeps;
  readonly #engine: Engine;
  readonly #queries: PendingQueries;
  readonly #membership: Listeners<MembershipEvent>;
  readonly #userEvents: Listeners<UserEvent>;
  readonly #received: Listeners<ReceivedQuery>;
  readonly #left = Promise.withResolvers<void>();

  /** @throws GossipError `invalid` for the name, id, tags, keys or networks */
  constructor(options: PoolOptions, deps: PoolDeps) {
    validateName(options.name, options.id);
    validateTags(options.tags ?? {});
    this.#options = options;
    this.#deps = deps;
    const onError = (error: unknown): void => deps.logger.error('a listener of gossip events failed', { error });
    this.#membership = new Listeners(onError);
    this.#userEvents = new Listeners(onError);
    this.#received = new Listeners(onError);
    const ring = new Keyring(options.keys);
    this.#engine = new Engine(options, deps, ring, (event) => this.#dispatch(event));
    this.#queries = new PendingQueries(this.#engine);
    this.keyring = new KeyManager(ring, this.#queries, {
      name: () => options.name,
      alive: () => this.#alive(),
      onChanged: options.onKeysChanged,
      encryptsOutgoing: options.verifyOutgoing ?? true,
    });
  }

  /**
   * Starts to listen, as the only member of its own pool. @throws GossipError `unreachable` (cannot bind), `invalid` (advertised address)
   */
  start(): Promise<void> {
    return this.#engine.start();
  }

  get self(): Member {
    return this.#engine.serf.self;
  }

  /** All known members including this one. Failed members and those that left stay listed until they are reaped. */
  members(): Member[] {
    return this.#engine.serf.members();
  }

  member(name: string): Member | undefined {
    return this.#engine.serf.member(name);
  }

  /** Calls the listener for joins, leaves, failures, updates (also of this member) and conflicts. @returns a function that removes it */
  onEvent(listener: (event: MembershipEvent) => void): () => void {
    return this.#membership.add(listener);
  }

  /**
   * Calls the listener after each change of the members, with the name of a member that was removed from the list.
   * @returns a function that removes it
   */
  onChange(listener: (removed?: string) => void): () => void {
    return this.#membership.add((event) => {
      if (event.type !== 'conflict') listener(event.type === 'reap' ? event.member.name : undefined);
    });
  }

  /** @returns a function that removes the listener */
  onUserEvent(listener: (event: UserEvent) => void): () => void {
    return this.#userEvents.add(listener);
  }

  /** @returns a function that removes the listener */
  onQuery(listener: (query: ReceivedQuery) => void): () => void {
    return this.#received.add(listener);
  }

  /**
   * Contacts all addresses (`ip` or `host`, with or without port), 64 at a time. One answer is enough to join the pool. This member's own
   * address may be in the list and counts neither as joined nor as a failure.
   * @throws GossipError `invalid` (no addresses), `stopped`
   */
  async join(addresses: readonly string[]): Promise<JoinResult> {
    if (addresses.length === 0) throw new GossipError('invalid', 'no addresses to join');
    const inTurn = atMostAtATime(MAX_JOINS_AT_ONCE);
    const failures: { address: string; error: Error }[] = [];
    const counts = await Promise.all(
      addresses.map((address) =>
        inTurn(() => this.#joinOne(address)).catch((error: unknown) => {
          failures.push({ address, error: GossipError.from(error) });
          return 0;
        }),
      ),
    );
    const joined = counts.reduce((sum, count) => sum + count, 0);
    if (joined > 0 && this.#engine.isRunning) this.#engine.run((serf, nowMs) => serf.announceJoin(nowMs));
    return { joined, failures };
  }

  /** Announces the leave. Resolves when the others know it, or after some seconds. Call `stop` afterwards. */
  leave(): Promise<void> {
    this.#engine.run((serf, nowMs) => serf.leave(nowMs));
    return this.#left.promise;
  }

  /** Stops at once. To the others this member has failed, unless it left before. Idempotent. */
  async stop(): Promise<void> {
    this.#queries.stop();
    this.#left.resolve();
    await this.#engine.stop();
  }

  /** @throws GossipError `invalid` */
  setTags(tags: Readonly<Record<string, string>>): void {
    validateTags(tags);
    this.#engine.run((serf, nowMs) => serf.setTags({ ...tags }, nowMs));
  }

  /** Marks a failed member as left, or removes it at once with `prune`. @throws GossipError `invalid` for an invalid name */
  forceLeave(name: string, { prune = false }: { readonly prune?: boolean } = {}): void {
    validateName(name, '');
    this.#engine.run((serf, nowMs) => serf.forceLeave(name, prune, nowMs));
  }

  /** @throws GossipError `too-large`, `invalid` */
  sendUserEvent(name: string, payload: Uint8Array, { coalesce = false }: { readonly coalesce?: boolean } = {}): void {
    this.#engine.run((serf, nowMs) => serf.userEvent(name, payload, coalesce, nowMs));
  }

  /**
   * Asks all members, or those that are named or whose tags match. Resolves with their answers after the timeout.
   * @throws GossipError `too-large`, `overloaded`, `invalid`
   */
  query(
    request: QueryRequest,
    onResponse?: (response: QueryResponse) => void,
    options: QueryOptions = {},
  ): Promise<readonly QueryResponse[]> {
    if (request.name.startsWith(INTERNAL_QUERY_PREFIX))
      throw new GossipError('invalid', `Queries cannot contain the '${INTERNAL_QUERY_PREFIX}' prefix`);
    return this.#queries.ask({ ...request, wantsAck: options.onAck !== undefined }, { ...options, ...(onResponse && { onResponse }) });
  }

  /** The timeout of a query that names none, in ms. It grows with the pool. */
  get queryTimeoutMs(): number {
    return this.#engine.serf.queryTimeoutMs;
  }

  /** This member's network coordinate. */
  coordinate(): Coordinate {
    return this.#engine.serf.coordinate;
  }

  /** Undefined while no coordinate of this member is known. */
  coordinateOf(name: string): Coordinate | undefined {
    return this.#engine.serf.coordinateOf(name);
  }

  /** The estimated round-trip time between two members in seconds; undefined while a coordinate is missing. */
  distance(one: string, other: string): number | undefined {
    const [from, to] = [this.coordinateOf(one), this.coordinateOf(other)];
    return from === undefined || to === undefined ? undefined : distance(from, to);
  }

  /** Statistics as the `info` command shows them. */
  stats(): Readonly<Record<string, number>> {
    const { health, members, times, queues, coordinateResets } = this.#engine.serf.stats();
    return {
      members: this.members().length,
      failed: members['failed'] ?? 0,
      left: members['left'] ?? 0,
      health_score: health,
      member_time: times.member,
      event_time: times.event,
      query_time: times.query,
      intent_queue: queues.intents,
      event_queue: queues.events,
      query_queue: queues.queries,
      member_queue: queues.members,
      coordinate_resets: coordinateResets,
      encrypted: this.keyring.isEncrypted ? 1 : 0,
    };
  }

  async #joinOne(text: string): Promise<number> {
    const { host, port } = parseAddress(text, this.#options.defaultPort ?? DEFAULT_PORT);
    const hosts = await this.#deps.transport.resolve(host);
    const others = hosts.map((ip) => joinHostPort(ip, port)).filter((address) => !this.#engine.isSelf(address));
    if (others.length === 0 && hosts.length > 0) return 0;
    const results = await Promise.allSettled(others.map((address) => this.#engine.join(address)));
    const joined = results.filter(({ status }) => status === 'fulfilled').length;
    const failed = results.find((result) => result.status === 'rejected');
    if (joined === 0) throw failed?.reason ?? new GossipError('unreachable', `${host} has no address`);
    return joined;
  }

  #alive(): string[] {
    return this.members().flatMap(({ name, status }) => (status === 'alive' || status === 'leaving' ? [name] : []));
  }

  #dispatch(event: SerfEvent): void {
    switch (event.type) {
      case 'membership':
        return this.#membership.emit(event.event);
      case 'user-event':
        return this.#userEvents.emit(event.event);
      case 'query': {
        const { token, name, payload, from } = event.query;
        const respond = (answer: Uint8Array): void => this.#engine.run((serf, nowMs) => serf.respond(token, answer, nowMs));
        if (this.keyring.handles(name)) return respond(this.keyring.answer(name, payload));
        return this.#received.emit({ name, payload, from, respond });
      }
      case 'response':
      case 'ack':
      case 'query-done':
        return this.#queries.handle(event);
      case 'departed':
        return this.#left.resolve();
      case 'name-lost':
        return undefined;
    }
  }
}

/** A list of listeners. If one throws, the others are still called. */
class Listeners<T> {
  readonly #listeners = new Set<(value: T) => void>();
  readonly #onError: (error: unknown) => void;

  constructor(onError: (error: unknown) => void) {
    this.#onError = onError;
  }

  /** @returns a function that removes the listener */
  add(listener: (value: T) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  emit(value: T): void {
    for (const listener of this.#listeners) {
      try {
        listener(value);
      } catch (error) {
        this.#onError(error);
      }
    }
  }
}
