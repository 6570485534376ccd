import { Buffer } from 'node:buffer';
import { type Backoff, type BlockingQuery, type Clock, followQuery, longestBackoffMs } from '@lictor/base';
import type { KvEntry } from '@lictor/protocol/internal';
import { type Answer, eventIndex, type LictorClient, type QueryOptions, type UserEvent } from '@lictor/sdk';
import { indexCursorOf, stringifyJson } from '@lictor/sdk/internal';
import { CommandFailure } from '../framework/command.ts';
import { sortMaps } from '../text/go-maps.ts';
import { withoutLeadingSlash } from '../text/key.ts';

/** The flags of `watch`, or the keys of a watch in an agent's configuration. */
export interface WatchParameters {
  readonly type: string;
  readonly key: string;
  readonly prefix: string;
  readonly service: string;
  readonly serviceId: string;
  readonly tags: readonly string[];
  readonly passingOnly: boolean;
  readonly state: string;
  readonly name: string;
  readonly filter: string;
}

/** Runs one blocking query. `lastIndex` is the index of the previous answer. */
export type WatchQuery = (options: QueryOptions, lastIndex: string) => Promise<Answer<unknown>>;

type Parameter = Exclude<keyof WatchParameters, 'type'>;

/** The flags that each type accepts; others are refused, as in Consul. */
const TYPES: Readonly<Record<string, readonly Parameter[]>> = {
  key: ['key'],
  keyprefix: ['prefix'],
  services: ['filter'],
  nodes: ['filter'],
  service: ['service', 'tags', 'passingOnly', 'filter'],
  checks: ['service', 'state', 'filter'],
  event: ['name'],
  agent_service: ['serviceId'],
  connect_roots: [],
  connect_leaf: ['service'],
};
/** The names that users write, where they are not the parameter's own in lower case. */
const WRITTEN_NAMES: Readonly<Partial<Record<keyof WatchParameters, string>>> = { tags: 'tag', serviceId: 'service_id' };

export interface WatchLoopOptions {
  /** The value of -type. */
  readonly type: string;
  /** The options of every query. */
  readonly query: QueryOptions;
  readonly signal: AbortSignal;
  readonly clock: Clock;
  /** Called after each failure; the watch continues after `retryMs`. */
  readonly onError: (error: unknown, retryMs: number) => void;
}

/** Consul defines the pauses of a watch exactly and prints them, so they have no jitter. */
const RETRY_BACKOFF: Backoff = { firstMs: 5_000, maxMs: 180_000, growth: 'square' };
/** The shortest time between two queries that return the same index. A query that returned sooner did not block. */
const IDLE_INTERVAL_MS = 1_000;

/** Checks the parameters and creates the query. @throws CommandFailure with Consul's text */
export function createWatchQuery(parameters: WatchParameters, client: () => LictorClient): WatchQuery {
  const { type } = parameters;
  const taken = Object.hasOwn(TYPES, type) ? TYPES[type] : undefined;
  if (taken === undefined) throw new CommandFailure(`Unsupported watch type: ${type}`);
  const query = queryFor(parameters, client);
  const refused = (Object.keys(parameters) as (keyof WatchParameters)[]).filter(
    (name) => name !== 'type' && !taken.includes(name) && isSet(parameters[name]),
  );
  if (refused.length > 0)
    throw new CommandFailure(`Invalid parameters: [${refused.map((name) => WRITTEN_NAMES[name] ?? name.toLowerCase()).join(' ')}]`);
  return query;
}

/**
 * Yields the first answer of a blocking query, and then each answer with another value, until the signal aborts. Unlike the SDK's `watch`, it
 * compares the values, because a handler must not run when only the index has changed.
 */
export async function* watchChanges(ask: WatchQuery, options: WatchLoopOptions): AsyncGenerator<Answer<unknown>, void, void> {
  const { type, query, signal, clock, onError } = options;
  // A service of the agent is no replicated state, so it has a hash and no index.
  const isByHash = type === 'agent_service';
  let lastIndex = '';
  let lastText: string | undefined;
  const blockingQuery: BlockingQuery<Answer<unknown>> = {
    ask: (cursor) =>
      ask({ ...query, signal, ...(cursor !== undefined && (isByHash ? { hash: String(cursor) } : { index: cursor })) }, lastIndex),
    cursorOf: ({ meta }) => (isByHash ? meta.contentHash : indexCursorOf(meta)),
    onFailure(error, failures) {
      const retryMs = longestBackoffMs(RETRY_BACKOFF, failures);
      onError(error, retryMs);
      return retryMs;
    },
    idleIntervalMs: IDLE_INTERVAL_MS,
  };
  for await (const { answer } of followQuery(blockingQuery, clock, signal)) {
    lastIndex = answer.meta.indexText;
    const value = sortMaps(answer.value, type === 'services');
    const text = stringifyJson(value);
    const hasNoNewEvent = type === 'event' && lastText !== undefined && text === '[]';
    if (text === lastText || hasNoNewEvent) continue;
    lastText = text;
    yield { ...answer, value };
  }
}

function queryFor(
  { type, key, prefix, service, serviceId, tags, passingOnly, state, name, filter }: WatchParameters,
  client: () => LictorClient,
): WatchQuery {
  switch (type) {
    case 'key':
      if (key === '') throw new CommandFailure('Must specify a single key to watch');
      return async (options) =>
        mapped(await client().kv.get(withoutLeadingSlash(key), options), (entry) => (entry === undefined ? null : viewEntry(entry)));
    case 'keyprefix':
      if (prefix === '') throw new CommandFailure('Must specify a single prefix to watch');
      return async (options) =>
        mapped(await client().kv.list(withoutLeadingSlash(prefix), options), (entries) =>
          entries.length === 0 ? null : entries.map(viewEntry),
        );
    case 'services':
      return (options) => client().catalog.services({ ...options, filter });
    case 'nodes':
      return (options) => client().catalog.nodes({ ...options, filter });
    case 'service':
      if (service === '') throw new CommandFailure('Must specify a single service to watch');
      return (options) => client().health.service(service, { ...options, filter, tags, passingOnly });
    case 'checks':
      if (service !== '' && state !== '') throw new CommandFailure('Cannot specify service and state');
      return (options) =>
        service === ''
          ? client().health.state(state || 'any', { ...options, filter })
          : client().health.checks(service, { ...options, filter });
    case 'agent_service':
      if (serviceId === '') throw new CommandFailure('Must specify a single service_id to watch');
      return (options) => client().agent.service(serviceId, options);
    case 'connect_roots':
      return (options) => client().agent.connectRoots(options);
    case 'connect_leaf':
      if (service === '') throw new CommandFailure('Must specify a single service to watch');
      return (options) => client().agent.connectLeaf(service, options);
    default:
      return async (options, lastIndex) => mapped(await client().event.list(name, options), (events) => onlyNew(events, lastIndex));
  }
}

/** The events after the last one of the previous answer. */
function onlyNew(events: readonly UserEvent[], lastIndex: string): readonly UserEvent[] {
  if (lastIndex === '') return events;
  const seen = events.findIndex(({ ID }) => String(eventIndex(ID)) === lastIndex);
  return events.slice(seen + 1);
}

/** An entry in the form of Consul's Go client. */
function viewEntry(entry: KvEntry): unknown {
  const { Key, CreateIndex, ModifyIndex, LockIndex, Flags, Value, Session } = entry;
  return {
    Key,
    CreateIndex,
    ModifyIndex,
    LockIndex,
    Flags,
    Value: Value.length === 0 ? null : Buffer.from(Value).toString('base64'),
    Session,
  };
}

function mapped<T, U>({ value, meta }: Answer<T>, map: (value: T) => U): Answer<U> {
  return { value: map(value), meta };
}

function isSet(value: string | boolean | readonly string[]): boolean {
  return typeof value === 'boolean' ? value : value.length > 0;
}
