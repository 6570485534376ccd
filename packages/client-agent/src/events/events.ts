import type { AgentPool, PoolEvent, UserEvent, UserEvents } from '@lictor/api/internal';
import { type Clock, type Logger, maybeParseJson, messageOf, type Random, randomUuid } from '@lictor/base';
import { compileRegex, indexOfEvents, type Regex } from '@lictor/mesh/internal';
import { type CallOptions, EXEC_EVENT, type FiredEvent, LictorError, type NodeService, type ServerRpc } from '@lictor/protocol/internal';

const UUID = /^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;
/** The line end between head and payload. JSON always escapes it. */
const LINE_END = 0x0a;

/** The number of events that are kept. */
const RING_SIZE = 256;
/** The largest event of one gossip message. A node without gossip has the same limit. */
const MAX_EVENT_BYTES = 512;
const VERSION = 1;
/** The gossip name of all user events; the payload contains their filters. */
const POOL_EVENT = 'user';

export interface EventDeps {
  /** The gossip pool; without one, events stay on this node. */
  readonly pool: AgentPool | undefined;
  /** Sends events to other datacenters. */
  readonly server: ServerRpc;
  readonly datacenter: string;
  readonly logger: Logger;
  readonly clock: Clock;
  readonly random: Random;
  readonly nodeName: () => string;
  readonly services: () => Iterable<NodeService>;
  /** Gets the events of `exec`, which are not listed. Default: they are dropped. */
  readonly onExec?: (event: UserEvent) => void;
}

type FireRequest = Parameters<UserEvents['fire']>[0];

/** Sends an event to all members. @throws Error when it is too large */
export function fireInPool(pool: Pick<AgentPool, 'sendUserEvent'>, event: FiredEvent): void {
  pool.sendUserEvent(POOL_EVENT, encodeEvent(event));
}

/** The user events of the LAN pool whose filters match this node. */
export class AgentUserEvents implements UserEvents {
  readonly #deps: EventDeps;
  #ring: UserEvent[] = [];
  /** Serf's Lamport clock, with which the first event has time 2. */
  #lamportTime = 1;
  readonly #waiting = new Set<() => void>();

  constructor(deps: EventDeps) {
    this.#deps = deps;
    deps.pool?.onUserEvent((event) => this.#receive(event));
  }

  async fire(request: FireRequest, { datacenter = '', token }: Pick<CallOptions, 'token' | 'datacenter'> = {}): Promise<UserEvent> {
    const filters = compileFilters(request);
    const bytes = Buffer.byteLength(request.Name) + (request.Payload?.length ?? 0);
    if (bytes > MAX_EVENT_BYTES)
      throw new LictorError('rejected', `user event exceeds configured limit of ${MAX_EVENT_BYTES} bytes before encoding`);
    const event: FiredEvent = { ...request, ID: randomUuid(this.#deps.random), Version: VERSION };
    const { pool, server } = this.#deps;
    if (datacenter !== '' && datacenter !== this.#deps.datacenter)
      await server.call('Event.Fire', event, { ...(token !== undefined && { token }), datacenter, query: { consistency: 'stale' } });
    else if (pool === undefined) this.#deliver({ ...event, LTime: ++this.#lamportTime }, filters);
    else fireInPool(pool, event);
    return { ...event, LTime: 0 };
  }

  #receive({ name, payload, time }: PoolEvent): void {
    if (name !== POOL_EVENT) return;
    try {
      const event = decodeEvent(payload);
      if (event.Version === VERSION) this.#deliver({ ...event, LTime: time }, compileFilters(event));
      else this.#deps.logger.warn('unknown user event version', { version: event.Version });
    } catch (thrown) {
      this.#deps.logger.warn('dropped a user event', { error: LictorError.from(thrown) });
    }
  }

  #deliver(event: UserEvent, filters: Filters): void {
    if (!this.#concerns(filters)) return;
    if (event.Name === EXEC_EVENT) return this.#deps.onExec?.(event);
    // Events are deduplicated by ID, because a retried RPC fires the same event twice.
    if (this.#ring.some(({ ID }) => ID === event.ID)) return;
    this.#ring = [...this.#ring.slice(-(RING_SIZE - 1)), event];
    for (const wake of this.#waiting) wake();
  }

  list(name?: string): readonly UserEvent[] {
    return name === undefined ? this.#ring : this.#ring.filter((event) => event.Name === name);
  }

  index(name?: string): bigint {
    return indexOfEvents(this.list(name));
  }

  waitForChange(index: bigint, waitMs: number, name: string | undefined, signal?: AbortSignal): Promise<void> {
    if (this.index(name) !== index) return Promise.resolve();
    return new Promise((resolve) => {
      const finish = (): void => {
        timer.cancel();
        this.#waiting.delete(onEvent);
        signal?.removeEventListener('abort', finish);
        resolve();
      };
      const onEvent = (): void => {
        if (this.index(name) !== index) finish();
      };
      const timer = this.#deps.clock.setTimer(waitMs, finish);
      this.#waiting.add(onEvent);
      if (signal?.aborted) finish();
      else signal?.addEventListener('abort', finish, { once: true });
    });
  }

  #concerns({ node, service, tag }: Filters): boolean {
    if (node !== undefined && !node.matchesPart(this.#deps.nodeName())) return false;
    if (service === undefined) return true;
    for (const candidate of this.#deps.services()) {
      if (!service.matchesPart(candidate.Service)) continue;
      if (tag === undefined || candidate.Tags.some((value) => tag.matchesPart(value))) return true;
    }
    return false;
  }
}

interface Filters {
  readonly node: Regex | undefined;
  readonly service: Regex | undefined;
  readonly tag: Regex | undefined;
}

function compileFilters(request: Pick<UserEvent, 'NodeFilter' | 'ServiceFilter' | 'TagFilter'>): Filters {
  if (request.TagFilter !== '' && request.ServiceFilter === '') {
    throw new LictorError('rejected', 'Cannot provide tag filter without service filter');
  }
  return {
    node: compileFilter('node', request.NodeFilter),
    service: compileFilter('service', request.ServiceFilter),
    tag: compileFilter('tag', request.TagFilter),
  };
}

function compileFilter(name: string, pattern: string): Regex | undefined {
  if (pattern === '') return undefined;
  try {
    return compileRegex(pattern);
  } catch (error) {
    throw new LictorError('rejected', `Invalid ${name} filter: ${messageOf(error)}`);
  }
}

/**
 * Encodes a user event for gossip: a JSON list in one line, followed by the payload. It has no field names, because gossip messages are
 * short.
 */
export function encodeEvent({ Version, ID, Name, Payload, NodeFilter, ServiceFilter, TagFilter }: FiredEvent): Uint8Array {
  const hasPayload = Payload === null ? 0 : 1;
  const head = `${JSON.stringify([Version, ID, Name, hasPayload, NodeFilter, ServiceFilter, TagFilter])}\n`;
  return Buffer.concat([Buffer.from(head), Payload ?? new Uint8Array(0)]);
}

/** Decodes a user event. @throws LictorError `invalid-argument` for an invalid one */
export function decodeEvent(bytes: Uint8Array): FiredEvent {
  const end = bytes.indexOf(LINE_END);
  if (end < 0) throw malformed();
  const fields = maybeParseJson(Buffer.from(bytes.subarray(0, end)).toString());
  if (!Array.isArray(fields) || fields.length !== 7) throw malformed();
  const [version, id, name, hasPayload, ...filters] = fields as unknown[];
  if (typeof version !== 'number' || typeof id !== 'string' || !UUID.test(id) || typeof name !== 'string' || name === '') throw malformed();
  if (hasPayload !== 1 && (hasPayload !== 0 || end !== bytes.length - 1)) throw malformed();
  const [node = '', service = '', tag = ''] = filters.map((filter) => {
    if (typeof filter !== 'string') throw malformed();
    return filter;
  });
  const Payload = hasPayload === 1 ? Uint8Array.from(bytes.subarray(end + 1)) : null;
  return { Version: version, ID: id, Name: name, Payload, NodeFilter: node, ServiceFilter: service, TagFilter: tag };
}

function malformed(): LictorError {
  return new LictorError('invalid-argument', 'not a user event');
}
