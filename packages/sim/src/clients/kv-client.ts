import { randomItem } from '@lictor/base';
import type { CallOptions, Consistency, KvEntry, KvOperation, KvWrite, ReadReply, WriteReply } from '@lictor/protocol/internal';
import type { ServerProcess } from '../cluster/process.ts';
import type { CallOutcome } from './caller.ts';
import { CALL_MS, type ClientWorld, kvWrite, think } from './world.ts';

export const KEYS = ['k/0', 'k/1', 'k/2', 'k/3', 'k/4', 'k/5'] as const;

const STALE: Consistency = 'stale';

/** A client of the key-value store that runs random operations on random servers, one at a time. */
export class KvClient {
  readonly #world: ClientWorld;
  /** The ModifyIndex that the client last saw for each key, for compare-and-set. */
  readonly #seen = new Map<string, number>();
  /** The client's last write, which it later wants to read. */
  #lastWrite: { readonly key: string; readonly index: number } | undefined;
  #server: ServerProcess | undefined;

  constructor(world: ClientWorld) {
    this.#world = world;
  }

  async run(): Promise<void> {
    const { random } = this.#world;
    while (!this.#world.isOver) {
      await think(this.#world);
      const server = this.#chooseServer();
      if (server === undefined) continue;
      this.#world.counts.operations++;
      const dice = random.float();
      const key = randomItem(random, KEYS);
      if (dice < 0.25) await this.#write(server, 'set', key);
      else if (dice < 0.35) await this.#write(server, 'cas', key);
      else if (dice < 0.4) await this.#write(server, 'delete', key);
      else if (dice < 0.44) await this.#write(server, 'delete-cas', key);
      else if (dice < 0.5) await this.#txn(server);
      else if (dice < 0.62 && this.#lastWrite !== undefined) await this.#readOwn(server, this.#lastWrite);
      else await this.read(server, key);
    }
  }

  #chooseServer(): ServerProcess | undefined {
    const { random, servers } = this.#world;
    if (this.#server?.isUp !== true || random.float() < 0.2) this.#server = randomItem(random, servers());
    return this.#server;
  }

  // Writes.

  async #write(server: ServerProcess, operation: KvOperation, key: string): Promise<void> {
    const { caller } = this.#world;
    const value = operation === 'set' || operation === 'cas' ? this.#world.nextValue() : '';
    const expected = this.#seen.get(key) ?? 0;
    const entry = kvWrite(key, value, { ModifyIndex: expected });
    const after = (answer: CallOutcome<WriteReply<boolean>>): void => {
      if (answer.kind === 'refused') this.#noteRefused(value);
      if (answer.kind === 'ok') this.#written(answer.reply, operation, entry, value);
    };
    await caller.call(server, 'KVS.Apply', { operation, entry }, {}, { after, withinMs: CALL_MS });
  }

  #written({ index, value: isDone }: WriteReply<boolean>, operation: KvOperation, { Key, ModifyIndex }: KvWrite, value: string): void {
    const { answers, reference, report, counts } = this.#world;
    const what = `${operation} of ${Key}`;
    counts.acknowledgedWrites++;
    answers.acknowledge(index, what);
    const { row } = reference.history.at(Key, index);
    const before = reference.history.at(Key, index - 1).row;
    if (
      operation.endsWith('cas') &&
      isDone !== ((before?.ModifyIndex ?? 0) === ModifyIndex || (operation === 'delete-cas' && before === null))
    ) {
      report(`cas: ${what} with ${ModifyIndex} answers ${String(isDone)}, but the key was at ${before?.ModifyIndex ?? 0}`);
    }
    if (!isDone) return;
    const shown = row === null ? '' : Buffer.from(row.Value).toString();
    if (shown !== value) report(`acknowledged write: ${what} at ${index} left ${shown} instead of ${value}`);
    this.#seen.set(Key, row?.ModifyIndex ?? 0);
    this.#lastWrite = { key: Key, index };
  }

  async #txn(server: ServerProcess): Promise<void> {
    const { caller, random, answers, reference, report, counts } = this.#world;
    const keys = [...new Set([randomItem(random, KEYS), randomItem(random, KEYS)])];
    const values = keys.map(() => this.#world.nextValue());
    const operations = keys.map((Key, position) => ({ KV: { Verb: 'set' as const, ...kvWrite(Key, values[position] ?? '') } }));
    // Half of the transactions fail in their last operation and must have no effect.
    const guard = { KV: { Verb: 'check-not-exists' as const, ...kvWrite(randomItem(random, KEYS), '') } };
    const request = { operations: random.float() < 0.5 ? operations : [guard, ...operations] };
    const after = (answer: CallOutcome<WriteReply<{ readonly Errors: readonly unknown[] }>>): void => {
      if (answer.kind === 'refused') for (const value of values) this.#noteRefused(value);
      if (answer.kind !== 'ok') return;
      const { index, value } = answer.reply;
      answers.acknowledge(index, 'a transaction');
      counts.acknowledgedWrites++;
      for (const [position, key] of keys.entries()) {
        const { row } = reference.history.at(key, index);
        const isThere = row !== null && Buffer.from(row.Value).toString() === values[position];
        if (isThere !== (value.Errors.length === 0)) report(`transaction: at ${index} ${key} ${isThere ? 'has' : 'lacks'} its value`);
      }
    };
    await caller.call(server, 'Txn.Apply', request, {}, { after, withinMs: CALL_MS });
  }

  #noteRefused(value: string): void {
    if (value !== '') this.#world.refusedValues.add(value);
  }

  // Reads.

  /** Reads a key with random consistency. */
  async read(server: ServerProcess, key: string): Promise<void> {
    const consistency = randomItem(this.#world.random, ['default', 'default', 'consistent', STALE]);
    const query = { consistency, ...(consistency === STALE && this.#world.random.float() < 0.3 ? { maxStaleMs: 1000 } : {}) };
    await this.#get(server, key, { query }, 0);
  }

  /** Reads the client's own write from any server, which must return it. */
  async #readOwn(server: ServerProcess, { key, index }: { readonly key: string; readonly index: number }): Promise<void> {
    const consistency = randomItem(this.#world.random, [STALE, STALE, 'default']);
    await this.#get(server, key, { query: { consistency, appliedIndex: index, maxWaitMs: 3000 } }, index);
  }

  async #get(server: ServerProcess, key: string, options: CallOptions, ownIndex: number): Promise<void> {
    const { caller, answers, counts, report, heardLeaderAgoMs } = this.#world;
    const { consistency = 'default', maxStaleMs } = options.query ?? {};
    let floor = 0;
    let sinceMs = 0;
    // A server that is catching up forwards stale reads, whose answers then describe its leader.
    let isBehind = false;
    const before = (): void => {
      sinceMs = this.#world.scheduler.nowMs;
      isBehind = server.server.consensus.isCatchingUp === true;
      const applied = isBehind ? 0 : server.server.store.appliedIndex;
      floor = Math.max(ownIndex, consistency === STALE ? applied : answers.acknowledged);
    };
    const after = (answer: CallOutcome<ReadReply<KvEntry | null>>): void => {
      if (answer.kind !== 'ok') return;
      counts.reads++;
      const { reply } = answer;
      if (consistency === STALE && server.wasOutdatedSince(sinceMs)) {
        isBehind = true;
        floor = Math.max(ownIndex, answers.floorAfterFailure(server, sinceMs));
      }
      const shown = answers.read(reply, { key, floor, describe: `${consistency} read at ${server.machine.name}` });
      this.#seen.set(key, reply.value?.ModifyIndex ?? 0);
      if (consistency !== STALE) {
        if (shown !== undefined) answers.acknowledged = Math.max(answers.acknowledged, shown.index);
        if (reply.meta.consistency === STALE) report(`label: a ${consistency} read is answered as stale`);
        return;
      }
      if (maxStaleMs === undefined && reply.meta.consistency !== STALE)
        report(`label: a stale read is answered as ${reply.meta.consistency}`);
      if (reply.meta.consistency !== STALE || isBehind || server.server.consensus.stats().state === 'Leader') return;
      const agoMs = heardLeaderAgoMs(server);
      if (reply.meta.lastContactMs < agoMs - CONTACT_SLACK_MS) {
        report(
          `label: ${server.machine.name} reports that it heard from its leader ${reply.meta.lastContactMs} ms ago, but it was ${agoMs} ms`,
        );
      }
    };
    await caller.call(server, 'KVS.Get', { key }, options, { before, after, withinMs: CALL_MS });
  }
}

/** The allowance for the time between the creation of an answer and its arrival. */
const CONTACT_SLACK_MS = 50;
