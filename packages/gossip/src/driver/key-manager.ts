import { maybeParseJson } from '@lictor/base';
import { Secret } from '@lictor/protocol/internal';
import { decodeKey, type Keyring } from '../keyring/keyring.ts';
import { INTERNAL_QUERY_PREFIX, type SerfQuery } from '../serf/index.ts';
import type { QueryResponse } from '../types.ts';
import type { PendingQueries } from './pending-queries.ts';

type Operation = 'list' | 'install' | 'use' | 'remove';
const PREFIX = `${INTERNAL_QUERY_PREFIX}keys_`;

/** The answers of the pool to a change or a list of keys. */
export interface KeyResult {
  /** The number of living members at the time of the query. */
  readonly members: number;
  readonly answered: number;
  /** Error messages by member name. */
  readonly errors: ReadonlyMap<string, string>;
  /** With `list`: the base64 keys, with the number of members that have each installed. */
  readonly keys: ReadonlyMap<string, number>;
  /** With `list`: the base64 keys, with the number of members that encrypt with each. */
  readonly primaryKeys: ReadonlyMap<string, number>;
}

export interface KeyOptions {
  /** The number of members that also relay each answer, for networks with much loss. */
  readonly relays?: number;
}

interface Answer {
  readonly error?: string;
  /** Base64 keys, the primary one first. */
  readonly keys?: readonly string[];
}

export interface KeyManagerDeps {
  /** Returns the name of this member. */
  readonly name: () => string;
  /** Returns the names of the living members, including this one. */
  readonly alive: () => readonly string[];
  readonly onChanged: ((keys: readonly Secret[]) => void) | undefined;
  /** Whether outgoing messages are encrypted when there are keys. */
  readonly encryptsOutgoing?: boolean;
}

/** The number of silent members that one repeated query names. No more names of 128 bytes fit into a query of 1024 bytes. */
const MAX_QUERIED_AGAIN = 5;

/** The messages of HashiCorp's Serf, which operators and scripts know. */
const NO_KEYS = 'Keyring is empty (encryption not enabled)';
const NO_KEYRING = 'No keyring to modify (encryption not enabled)';
/** A key that was sent in plain text must count as leaked. */
const NOT_ENCRYPTED = 'keys are not sent in plain text: this member does not encrypt what it sends (encrypt_verify_outgoing)';

/** Manages the keys of the whole pool by queries that all members answer. */
export class KeyManager {
  readonly #ring: Keyring;
  readonly #queries: Pick<PendingQueries, 'ask'>;
  readonly #deps: KeyManagerDeps;

  constructor(ring: Keyring, queries: Pick<PendingQueries, 'ask'>, deps: KeyManagerDeps) {
    this.#ring = ring;
    this.#queries = queries;
    this.#deps = deps;
  }

  get isEncrypted(): boolean {
    return !this.#ring.isEmpty;
  }

  /** This member's keys, the primary one first. */
  own(): Secret[] {
    return this.#ring.keys();
  }

  /** Members without encryption appear among the errors. @throws GossipError `overloaded`, `stopped` */
  list(options: KeyOptions = {}): Promise<KeyResult> {
    return this.#ask('list', new Uint8Array(0), options);
  }

  /** @throws GossipError `invalid` (not a key), `overloaded`, `stopped` */
  install(key: Secret, options: KeyOptions = {}): Promise<KeyResult> {
    return this.#change('install', key, options);
  }

  /** Makes all members encrypt with this key. @throws GossipError as `install` */
  use(key: Secret, options: KeyOptions = {}): Promise<KeyResult> {
    return this.#change('use', key, options);
  }

  /** @throws GossipError as `install` */
  remove(key: Secret, options: KeyOptions = {}): Promise<KeyResult> {
    return this.#change('remove', key, options);
  }

  /**
   * Makes `key` the only key of this member alone, which has missed a rotation and so cannot be told by the others. It does nothing on a member
   * without encryption.
   * @throws GossipError `invalid` (not a key)
   */
  replaceOwn(key: Secret): void {
    if (!this.isEncrypted) return;
    this.#ring.install(key);
    this.#ring.use(key);
    for (const other of this.#ring.keys().slice(1)) this.#ring.remove(other);
    this.#deps.onChanged?.(this.#ring.keys());
  }

  handles(name: string): boolean {
    return name.startsWith(PREFIX);
  }

  /** Answers a key query of another member. */
  answer(name: string, payload: Uint8Array): Uint8Array {
    return new TextEncoder().encode(JSON.stringify(this.#perform(name.slice(PREFIX.length), payload)));
  }

  #perform(operation: string, payload: Uint8Array): Answer {
    if (!this.isEncrypted) return { error: operation === 'list' ? NO_KEYS : NO_KEYRING };
    if (operation === 'list' && this.#deps.encryptsOutgoing === false) return { error: NOT_ENCRYPTED };
    try {
      const key = new Secret(new TextDecoder().decode(payload));
      if (operation === 'list') return { keys: this.#ring.keys().map((each) => each.reveal()) };
      if (operation === 'install') this.#ring.install(key);
      else if (operation === 'use') this.#ring.use(key);
      else if (operation === 'remove') this.#ring.remove(key);
      else return { error: `unknown key operation: ${operation}` };
      this.#deps.onChanged?.(this.#ring.keys());
      return {};
    } catch (error) {
      return { error: error instanceof Error ? error.message.slice(0, 200) : 'failed' };
    }
  }

  async #change(operation: Operation, key: Secret, options: KeyOptions): Promise<KeyResult> {
    decodeKey(key);
    if (!this.isEncrypted) return this.#refused(NO_KEYRING);
    if (this.#deps.encryptsOutgoing === false) return this.#refused(NOT_ENCRYPTED);
    return this.#ask(operation, new TextEncoder().encode(key.reveal()), options);
  }

  #refused(why: string): KeyResult {
    const { alive, name } = this.#deps;
    return { members: alive().length, answered: 1, errors: new Map([[name(), why]]), keys: new Map(), primaryKeys: new Map() };
  }

  async #ask(operation: Operation, payload: Uint8Array, { relays = 0 }: KeyOptions): Promise<KeyResult> {
    const members = this.#deps.alive();
    const responses = await this.#queryTwice(members, { name: `${PREFIX}${operation}`, payload, relays });
    const errors = new Map<string, string>();
    const keys = new Map<string, number>();
    const primaryKeys = new Map<string, number>();
    for (const { from, payload: bytes } of responses) {
      const answer = parseAnswer(bytes);
      if (answer.error !== undefined) errors.set(from, answer.error);
      answer.keys?.forEach((key, place) => {
        keys.set(key, (keys.get(key) ?? 0) + 1);
        if (place === 0) primaryKeys.set(key, (primaryKeys.get(key) ?? 0) + 1);
      });
    }
    return { members: members.length, answered: responses.length, errors, keys, primaryKeys };
  }

  /**
   * Asks silent members a second time. Since members rebroadcast a query only a few times, about one query in two hundred misses one of
   * five members, even on a perfect network. A member that lacks a key would be cut off from the others.
   */
  async #queryTwice(members: readonly string[], request: SerfQuery): Promise<readonly QueryResponse[]> {
    const first = await this.#queries.ask(request, { enough: members.length });
    const heard = new Set(first.map(({ from }) => from));
    const alive = new Set(this.#deps.alive());
    const silent = members.filter((name) => !heard.has(name) && alive.has(name));
    if (silent.length === 0 || silent.length > MAX_QUERIED_AGAIN) return first;
    const second = await this.#queries.ask({ ...request, nodes: silent }, { enough: silent.length });
    return [...first, ...second];
  }
}

function parseAnswer(bytes: Uint8Array): Answer {
  const value = maybeParseJson(new TextDecoder().decode(bytes));
  if (typeof value !== 'object' || value === null) return { error: 'invalid answer' };
  if ('error' in value && typeof value.error === 'string') return { error: value.error };
  return 'keys' in value && Array.isArray(value.keys) ? { keys: value.keys.filter((key) => typeof key === 'string') } : {};
}
