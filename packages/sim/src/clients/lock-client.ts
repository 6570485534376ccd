import { randomItem } from '@lictor/base';
import type { KvEntry, KvWrite, WriteReply } from '@lictor/protocol/internal';
import type { ServerProcess } from '../cluster/process.ts';
import type { CallOutcome } from './caller.ts';
import { CALL_MS, type ClientWorld, kvWrite, think } from './world.ts';

export const LOCKS = ['lock/0', 'lock/1'] as const;
/** The catalog node that owns the sessions. */
export const CLIENT_NODE = 'client';

interface OwnSession {
  readonly id: string;
  /** 0 if the session has no TTL. */
  readonly ttlMs: number;
  /** When the last successful renewal was requested. */
  renewedMs: number;
}

/** The part of its TTL by which a session may end early, because clocks drift. */
const DRIFT = 0.25;

/** Creates a session, takes a lock, holds it for a while, and releases it or abandons the session. */
export class LockClient {
  readonly #world: ClientWorld;
  #session: OwnSession | undefined;

  constructor(world: ClientWorld) {
    this.#world = world;
  }

  async run(): Promise<void> {
    while (!this.#world.isOver) {
      await think(this.#world);
      const server = randomItem(this.#world.random, this.#world.servers());
      if (server === undefined) continue;
      this.#world.counts.operations++;
      this.#checkSession();
      if (this.#session === undefined) await this.#create(server);
      else await this.#use(server, this.#session);
    }
  }

  async #create(server: ServerProcess): Promise<void> {
    const { caller, random, counts, answers, scheduler } = this.#world;
    const ttlMs = randomItem(random, [0, 1000, 2000, 4000]);
    const request = {
      ID: '',
      Name: '',
      Node: CLIENT_NODE,
      LockDelay: randomItem(random, [0, 200, 1000]),
      Behavior: randomItem(random, ['release', 'delete']),
      TTL: ttlMs === 0 ? '' : `${ttlMs}ms`,
      NodeChecks: [],
    };
    const askedMs = scheduler.nowMs;
    const after = (answer: CallOutcome<WriteReply<string>>): void => {
      if (answer.kind !== 'ok') return;
      counts.sessions++;
      const { index, value: id } = answer.reply;
      answers.acknowledge(index, 'session create');
      if (this.#world.reference.history.sessions.get(id)?.createdIndex !== index)
        this.#world.report(`session: ${id} was not created at ${index}`);
      this.#session = { id, ttlMs, renewedMs: askedMs };
    };
    await caller.call(server, 'Session.Create', request, {}, { after, withinMs: CALL_MS });
  }

  async #use(server: ServerProcess, session: OwnSession): Promise<void> {
    const dice = this.#world.random.float();
    if (dice < 0.35) await this.#lock(server, session, 'lock');
    else if (dice < 0.55) await this.#lock(server, session, 'unlock');
    else if (dice < 0.85) await this.#renew(server, session);
    else if (dice < 0.93) await this.#destroy(server, session);
    // The client abandons the session, which then ends by its TTL.
    else if (session.ttlMs > 0) this.#session = undefined;
  }

  async #lock(server: ServerProcess, session: OwnSession, operation: 'lock' | 'unlock'): Promise<void> {
    const { caller, random, counts } = this.#world;
    const value = this.#world.nextValue();
    const entry = kvWrite(randomItem(random, LOCKS), value, { Session: session.id });
    const after = (answer: CallOutcome<WriteReply<boolean>>): void => {
      if (answer.kind === 'refused' && answer.code !== 'rejected') this.#world.refusedValues.add(value);
      if (answer.kind !== 'ok') return;
      counts.locks++;
      this.#locked(answer.reply, operation, entry);
    };
    await caller.call(server, 'KVS.Apply', { operation, entry }, {}, { after, withinMs: CALL_MS });
  }

  #locked({ index, value: isDone }: WriteReply<boolean>, operation: 'lock' | 'unlock', { Key, Session }: KvWrite): void {
    const { answers, reference, report, counts } = this.#world;
    answers.acknowledge(index, `${operation} of ${Key}`);
    counts.acknowledgedWrites++;
    if (!isDone) return;
    const row: KvEntry | null = reference.history.at(Key, index).row;
    const holder = row?.Session ?? '';
    if (holder !== (operation === 'lock' ? Session : ''))
      report(`lock: after ${operation} of ${Key} by ${Session} at ${index} the holder is ${holder}`);
  }

  async #renew(server: ServerProcess, session: OwnSession): Promise<void> {
    const askedMs = this.#world.scheduler.nowMs;
    const after = (answer: CallOutcome<WriteReply<object | null>>): void => {
      if (answer.kind === 'ok' && answer.reply.value !== null) session.renewedMs = askedMs;
    };
    await this.#world.caller.call(server, 'Session.Renew', { id: session.id }, {}, { after, withinMs: CALL_MS });
  }

  async #destroy(server: ServerProcess, session: OwnSession): Promise<void> {
    const { caller, answers, reference, report } = this.#world;
    this.#session = undefined;
    const after = (answer: CallOutcome<WriteReply<void>>): void => {
      if (answer.kind !== 'ok') return;
      answers.acknowledge(answer.reply.index, 'session destroy');
      const ended = reference.history.sessions.get(session.id)?.endedIndex;
      if (ended === undefined || ended > answer.reply.index)
        report(`session: ${session.id} still exists after it was destroyed at ${answer.reply.index}`);
    };
    await caller.call(server, 'Session.Destroy', { id: session.id }, {}, { after, withinMs: CALL_MS });
  }

  /** Checks that a session that has ended by itself existed for its whole TTL. */
  #checkSession(): void {
    const session = this.#session;
    if (session === undefined) return;
    const { history } = this.#world.reference;
    const life = history.sessions.get(session.id);
    if (life?.endedIndex === undefined || life.endedMs === undefined) return;
    this.#session = undefined;
    if (history.restores.some((index) => index > life.createdIndex)) return;
    const hadMs = life.endedMs - session.renewedMs;
    if (session.ttlMs === 0) this.#world.report(`session: ${session.id} ended although it has no TTL`);
    else if (hadMs < session.ttlMs * (1 - DRIFT))
      this.#world.report(`session: ${session.id} with TTL ${session.ttlMs} ms ended after ${hadMs} ms`);
  }
}

/** Registers the catalog node that sessions belong to. */
export async function registerClientNode(world: ClientWorld): Promise<void> {
  const request = {
    ID: '',
    Node: CLIENT_NODE,
    Address: '10.1.0.1',
    Datacenter: '',
    TaggedAddresses: null,
    NodeMeta: null,
    Checks: [],
    SkipNodeUpdate: false,
    Namespace: '',
    Partition: '',
    PeerName: '',
  };
  while (!world.isOver) {
    await think(world);
    const server = randomItem(world.random, world.servers());
    if (server === undefined) continue;
    const answer = await world.caller.call(server, 'Catalog.Register', request, {}, { withinMs: CALL_MS });
    if (answer.kind === 'ok') return;
  }
}
