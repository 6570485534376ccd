import { seededRandom } from '@lictor/base';
import { allowAll } from '@lictor/mesh/internal';
import { LictorError, type QueryOptions, type ReadReply, Secret } from '@lictor/protocol/internal';
import { afterEach, describe, expect, it } from 'vitest';
import { kvTable } from '../state/tables/kv.ts';
import { createTestServer, type TestServer } from '../testing/index.ts';
import type { TokenAuthorizer, TokenResolver } from './tokens.ts';

/**
 * Tokens whose rules stand in the KV store: the key `token/a` has the key prefixes that the token `a` may read and write, separated by commas.
 * Callers without a token may do everything.
 */
function createKvTokens(): TokenResolver & { resolved: number } {
  const permissions = new Map<string, object>();
  const authorizers = new Map<string, TokenAuthorizer>();
  return {
    resolved: 0,
    resolve(token, reader) {
      const name = token.reveal();
      if (name === '') return allowAll;
      this.resolved++;
      const row = reader.get(kvTable, `token/${name}`);
      if (row === undefined) throw new LictorError('permission-denied', 'ACL not found');
      const rules = Buffer.from(row.Value).toString();
      const id = `${name} ${rules}`;
      const known = authorizers.get(id) ?? createAuthorizer(name, rules, permissions);
      authorizers.set(id, known);
      return known;
    },
  };
}

function createAuthorizer(accessorId: string, rules: string, permissions: Map<string, object>): TokenAuthorizer {
  const shared = permissions.get(rules) ?? {};
  permissions.set(rules, shared);
  const prefixes = rules.split(',');
  const allows = (_resource: string, segment: string): boolean => prefixes.some((prefix) => segment.startsWith(prefix));
  return { accessorId, permissions: shared, allows, allowsPrefix: allows, allowsAny: () => true };
}

const servers: TestServer[] = [];
afterEach(async () => {
  for (const server of servers.splice(0)) await server.stop();
});

async function start(tokens: TokenResolver = createKvTokens()): Promise<TestServer> {
  const server = await createTestServer({}, { tokens });
  servers.push(server);
  return server;
}

async function put(server: TestServer, key: string, text = '', token = ''): Promise<number> {
  const entry = { Key: key, Value: Buffer.from(text), Flags: 0, Session: '', ModifyIndex: 0 };
  return (await server.port.call('KVS.Apply', { operation: 'set', entry }, { token: new Secret(token) })).index;
}

async function remove(server: TestServer, key: string): Promise<void> {
  const entry = { Key: key, Value: Buffer.alloc(0), Flags: 0, Session: '', ModifyIndex: 0 };
  await server.port.call('KVS.Apply', { operation: 'delete', entry });
}

function list(server: TestServer, token: string, query: QueryOptions = {}, prefix = 'app/'): Promise<ReadReply<readonly string[]>> {
  return server.port.call('KVS.ListKeys', { prefix, separator: '' }, { token: new Secret(token), query });
}

/** Whether a call has been answered, once everything that waits for no timer has run. */
async function isAnswered(server: TestServer, call: Promise<unknown>): Promise<boolean> {
  let isSettled = false;
  const settle = (): void => {
    isSettled = true;
  };
  call.then(settle, settle);
  await server.clock.advance(10);
  return isSettled;
}

describe('a blocked query', () => {
  it('answers anew when the rules of its token grow or shrink', async () => {
    const server = await start();
    for (const key of ['app/a', 'app/b']) await put(server, key);
    await put(server, 'token/t', 'app/a');
    const first = await list(server, 't');
    expect(first.value).toEqual(['app/a']);

    const grows = list(server, 't', { minIndex: first.meta.index });
    expect(await isAnswered(server, grows)).toBe(false);
    const grantedAt = await put(server, 'token/t', 'app/');
    const granted = await grows;
    expect(granted.value).toEqual(['app/a', 'app/b']);
    expect(granted.meta.index).toBeGreaterThanOrEqual(grantedAt);

    const shrinks = list(server, 't', { minIndex: granted.meta.index });
    await put(server, 'token/t', 'app/b');
    expect(await shrinks).toMatchObject({ value: ['app/b'], meta: { resultsFilteredByAcls: true } });
  });

  it('ends with the error of its token when that is deleted', async () => {
    const server = await start();
    await put(server, 'app/a');
    await put(server, 'token/t', 'app/');
    const { meta } = await list(server, 't');
    const timers = server.clock.pendingTimers;
    const blocked = list(server, 't', { minIndex: meta.index });
    const refused = expect(blocked).rejects.toMatchObject({ code: 'permission-denied', message: 'ACL not found' });
    await remove(server, 'token/t');
    await refused;
    expect(server.clock.pendingTimers).toBe(timers);
  });

  it('stays blocked when a change of its rules does not change the answer, and does not answer twice afterwards', async () => {
    const server = await start();
    await put(server, 'app/a');
    await put(server, 'token/t', 'app/');
    const { meta } = await list(server, 't');
    const blocked = list(server, 't', { minIndex: meta.index });
    for (const rules of ['app/,other/', 'app', 'app/']) await put(server, 'token/t', rules);
    expect(await isAnswered(server, blocked)).toBe(false);
    await put(server, 'app/b');
    const { value, meta: next } = await blocked;
    expect(value).toEqual(['app/a', 'app/b']);
    const again = list(server, 't', { minIndex: next.index });
    // A client that asks with the index of the answer is not answered at once for a change that came before it.
    expect(await isAnswered(server, again)).toBe(false);
    await put(server, 'app/c');
    await again;
  });

  it('answers a client at once whose rules changed between two calls, and then blocks again', async () => {
    const server = await start();
    for (const key of ['app/a', 'app/b']) await put(server, key);
    await put(server, 'token/t', 'app/a');
    const before = await list(server, 't');
    await put(server, 'token/t', 'app/');
    const after = await list(server, 't', { minIndex: before.meta.index });
    expect(after.value).toEqual(['app/a', 'app/b']);
    const next = list(server, 't', { minIndex: after.meta.index });
    expect(await isAnswered(server, next)).toBe(false);
    await put(server, 'app/c');
    await next;
  });

  it('uses the rules of the moment when rules and data change in one batch', async () => {
    const server = await start();
    await put(server, 'app/a');
    await put(server, 'token/t', 'app/');
    const { meta } = await list(server, 't');
    const blocked = list(server, 't', { minIndex: meta.index });
    await Promise.all([put(server, 'app/secret'), put(server, 'token/t', 'app/a')]);
    expect(await blocked).toMatchObject({ value: ['app/a'], meta: { resultsFilteredByAcls: true } });
  });
});

describe('callers with equal permissions', () => {
  it('share one answer, whichever tokens they use', async () => {
    const tokens = createKvTokens();
    const server = await start(tokens);
    await put(server, 'app/a');
    const names = Array.from({ length: 50 }, (_, at) => `t${at}`);
    for (const name of names) await put(server, `token/${name}`, 'app/');
    const { meta } = await list(server, 't0', { minIndex: 1 });
    const blocked = names.map((name) => list(server, name, { minIndex: server.consensus.appliedIndex }));
    expect(await isAnswered(server, Promise.race(blocked))).toBe(false);
    await put(server, 'app/b');
    const answers = await Promise.all(blocked);
    expect(new Set(answers.map(({ value }) => value)).size).toBe(1);
    expect(answers.every((answer) => answer.meta.index > meta.index)).toBe(true);
  });

  it('get refusals that name their own token', async () => {
    const server = await start();
    for (const name of ['x', 'y']) await put(server, `token/${name}`, 'app/');
    for (const name of ['x', 'y', 'x']) {
      const call = server.port.call('KVS.Get', { key: 'secret' }, { token: new Secret(name), query: { minIndex: 1 } });
      await expect(call).rejects.toThrow(`token with AccessorID '${name}' lacks permission 'key:read' on "secret"`);
    }
  });
});

describe('answers under changing rules', () => {
  it('always show exactly what the token may read at that moment', async () => {
    const server = await start();
    const random = seededRandom(7);
    const pick = <Item>(items: readonly [Item, ...Item[]]): Item => items[Math.floor(random.float() * items.length)] ?? items[0];
    const names = ['a', 'b', 'c'] as const;
    const rules = ['app/1', 'app/2', 'app/', 'app/1,app/3', 'none/'] as const;
    for (const name of names) await put(server, `token/${name}`, 'app/');
    let answered = 0;
    let isOver = false;
    const watch = async (name: string): Promise<void> => {
      for (let minIndex = 0; !isOver; ) {
        const { value, meta } = await list(server, name, { minIndex });
        const prefixes = Buffer.from(server.store.reader().get(kvTable, `token/${name}`)?.Value ?? [])
          .toString()
          .split(',');
        const all = server.store.reader().scan(kvTable, 'app/');
        const visible = all.map((row) => row.Key).filter((key) => prefixes.some((prefix) => key.startsWith(prefix)));
        expect([name, value]).toEqual([name, visible]);
        expect(meta.index).toBeGreaterThanOrEqual(minIndex);
        minIndex = meta.index;
        answered++;
      }
    };
    const watchers = Promise.all(names.flatMap((name) => [watch(name), watch(name)]));
    for (let round = 0; round < 300; round++) {
      const change = random.float();
      if (change < 0.4) await put(server, `token/${pick(names)}`, pick(rules));
      else if (change < 0.8) await put(server, `app/${pick(['1', '2', '3', '4'])}${round % 7}`);
      else await remove(server, `app/${pick(['1', '2', '3', '4'])}${round % 7}`);
      if (round % 3 === 0) await server.clock.advance(1);
    }
    isOver = true;
    for (const name of names) await put(server, `token/${name}`, 'app/,last/');
    await put(server, 'app/last');
    await server.clock.advance(600_000);
    await watchers;
    expect(answered).toBeGreaterThan(300);
  });
});

describe('a token that another server has to resolve', () => {
  /** Tokens of another datacenter: `prepare` fetches the prefixes that they may read. */
  function createRemoteTokens(fetch: (name: string) => Promise<string>) {
    const fetched = new Map<string, TokenAuthorizer>();
    const listeners = new Set<() => void>();
    const tokens: TokenResolver = {
      prepare: (token) => {
        const name = token.reveal();
        if (name === '' || fetched.has(name)) return undefined;
        return fetch(name).then((rules) => void fetched.set(name, createAuthorizer(name, rules, new Map())));
      },
      resolve: (token) => (token.isEmpty ? allowAll : (fetched.get(token.reveal()) ?? fail())),
      watch: (_token, listener) => {
        listeners.add(listener);
        return () => void listeners.delete(listener);
      },
    };
    const forget = (name: string): void => {
      fetched.delete(name);
      for (const listener of listeners) listener();
    };
    return { tokens, forget, listeners };
  }

  function fail(): never {
    throw new Error('the token was not prepared');
  }

  it('is fetched before the first read, write and asynchronous read, and costs nothing afterwards', async () => {
    const asked: string[] = [];
    const { tokens } = createRemoteTokens(async (name) => {
      asked.push(name);
      return 'app/';
    });
    const server = await start(tokens);
    await put(server, 'app/a', '', 'writer');
    expect((await list(server, 'reader')).value).toEqual(['app/a']);
    await server.port.call('Operator.RaftGetConfiguration', {}, { token: new Secret('operator') }).catch(() => undefined);
    expect(asked).toEqual(['writer', 'reader', 'operator']);
    let isAnsweredAtOnce = false;
    void server.direct.call('KVS.Get', { key: 'app/a' }, { token: new Secret('reader') }).then(() => {
      isAnsweredAtOnce = true;
    });
    await Promise.resolve();
    expect(isAnsweredAtOnce).toBe(true);
  });

  it('fails the call with the error of that server', async () => {
    const { tokens } = createRemoteTokens(() => Promise.reject(new LictorError('permission-denied', 'ACL not found')));
    const server = await start(tokens);
    const refusal = { code: 'permission-denied', message: 'ACL not found' };
    await expect(list(server, 'x')).rejects.toMatchObject(refusal);
    await expect(list(server, 'x', { minIndex: 5 })).rejects.toMatchObject(refusal);
    await expect(put(server, 'app/a', '', 'x')).rejects.toMatchObject(refusal);
  });

  it('is fetched again for a blocked query when it has changed there', async () => {
    let rules = 'app/a';
    const { tokens, forget, listeners } = createRemoteTokens(async () => rules);
    const server = await start(tokens);
    for (const key of ['app/a', 'app/b']) await put(server, key);
    const blocked = list(server, 'x', { minIndex: server.consensus.appliedIndex });
    expect(await isAnswered(server, blocked)).toBe(false);
    rules = 'app/';
    forget('x');
    expect((await blocked).value).toEqual(['app/a', 'app/b']);
    expect(listeners.size).toBe(0);
  });
});

describe('a write and an asynchronous read', () => {
  it('are refused when the token lost its rules while the call waited', async () => {
    const tokens = createKvTokens();
    const waiting: (() => void)[] = [];
    const prepare = (token: Secret): Promise<void> | undefined => {
      return token.isEmpty ? undefined : new Promise((resolve) => waiting.push(resolve));
    };
    const server = await start({ prepare, resolve: (token, reader) => tokens.resolve(token, reader) });
    // The empty prefix allows everything.
    await put(server, 'token/t', '');
    const calls = [put(server, 'app/a', '', 't'), server.port.call('Snapshot.Save', {}, { token: new Secret('t') })];
    await server.clock.advance(1);
    expect(waiting).toHaveLength(2);
    await put(server, 'token/t', 'none/');
    for (const go of waiting) go();
    for (const call of calls) await expect(call).rejects.toMatchObject({ code: 'permission-denied' });
    expect(server.store.reader().get(kvTable, 'app/a')).toBeUndefined();
  });
});

describe('a transaction', () => {
  it('answers with its results, also when it has deleted the token of its caller', async () => {
    const server = await start();
    await put(server, 'token/t', '');
    const kv = { Value: Buffer.from('x'), Flags: 0, Session: '', ModifyIndex: 0 };
    const operations = [{ KV: { Verb: 'delete', Key: 'token/t', ...kv } }, { KV: { Verb: 'set', Key: 'app/a', ...kv } }] as const;
    const { value } = await server.port.call('Txn.Apply', { operations }, { token: new Secret('t') });
    expect(value).toMatchObject({ Results: [{ KV: { Key: 'app/a' } }], Errors: [] });
    await expect(list(server, 't')).rejects.toMatchObject({ message: 'ACL not found' });
  });
});

describe('a resolver that does not read the state', () => {
  it('decides by the token alone, also with a new object for each call', async () => {
    const resolveToken = (token: Secret): TokenAuthorizer => createAuthorizer(token.reveal(), token.reveal(), new Map());
    const server = await createTestServer({}, { tokens: { resolve: resolveToken } });
    servers.push(server);
    await put(server, 'app/a');
    const blocked = list(server, 'app/', { minIndex: server.consensus.appliedIndex });
    await put(server, 'app/b');
    expect((await blocked).value).toEqual(['app/a', 'app/b']);
    expect((await list(server, 'none/')).value).toEqual([]);
    const ends = list(server, 'app/', { minIndex: server.consensus.appliedIndex, maxWaitMs: 1000 });
    await server.clock.advance(2000);
    expect((await ends).value).toEqual(['app/a', 'app/b']);
  });
});

describe('a blocked read of one key', () => {
  it("has the row's index when the key and the caller's permissions change in one batch", async () => {
    const server = await start();
    await put(server, 'token/a', 'app/');
    const minIndex = (await put(server, 'app/key', 'old')) + 100;
    const blocked = server.port.call('KVS.Get', { key: 'app/key' }, { token: new Secret('a'), query: { minIndex } });
    expect(await isAnswered(server, blocked)).toBe(false);
    await Promise.all([put(server, 'other'), put(server, 'app/key', 'new'), put(server, 'token/a', 'app/,more/')]);
    await server.clock.advance(600_000);
    const { meta, value } = await blocked;
    expect(meta.index).toBe(value?.ModifyIndex);
  });
});
