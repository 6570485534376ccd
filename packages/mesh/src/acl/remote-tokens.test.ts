import { setImmediate as settled } from 'node:timers/promises';
import { silentLogger, sleep } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { type AclSettings, type CallOptions, LictorError, type ResolvedToken, Secret } from '@lictor/protocol/internal';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { tokenNotFound } from './denial.ts';
import { RemoteTokens } from './remote-tokens.ts';

const A = new Secret('a');
const B = new Secret('b');

/** Tokens behind servers that answer blocking queries, fail, or stay silent, as the test says. */
function start(downPolicy: AclSettings['downPolicy'] = 'extend-cache', maxTokens = 10) {
  const clock = new FakeClock();
  const known = new Map<string, ResolvedToken>();
  let changed = Promise.withResolvers<void>();
  let index = 1;
  let failure: LictorError | 'silence' | undefined;
  async function resolve({ token, query, signal }: CallOptions) {
    if (query?.minIndex === index) await Promise.race([changed.promise, sleep(clock, query.maxWaitMs ?? 0, signal)]);
    if (failure === 'silence') await sleep(clock, 1e12, signal);
    if (failure instanceof LictorError) throw failure;
    const value = known.get(token?.reveal() ?? '');
    if (value === undefined) throw tokenNotFound();
    return {
      value: { ...value },
      meta: { index, knownLeader: true, lastContactMs: 0, consistency: 'default', resultsFilteredByAcls: false } as const,
    };
  }
  const tokens = new RemoteTokens({ downPolicy, tokenTtlMs: 30_000, maxTokens }, { clock, logger: silentLogger, resolve });
  onTestFinished(() => tokens.stop());
  async function change(apply: () => unknown): Promise<void> {
    apply();
    index++;
    changed.resolve();
    changed = Promise.withResolvers();
    await settled();
  }
  return {
    tokens,
    clock,
    write: (token: Secret, accessorId: string, expiresAtMs = 0) =>
      change(() => known.set(token.reveal(), { accessorId, expiresAtMs, sources: [], isLearning: false, recordedSince: 0 })),
    remove: (token: Secret) => change(() => known.delete(token.reveal())),
    fail: (how: typeof failure) => change(() => (failure = how)),
    pass: async (seconds: number) => {
      for (let second = 0; second < seconds; second++) {
        await clock.advance(1000);
        await settled();
      }
    },
    /** The accessor that counts for the token, or the code of the error. */
    use: async (token: Secret) => {
      try {
        return (tokens.peek(token) ?? (await tokens.refresh(token)))?.accessorId;
      } catch (error) {
        return LictorError.from(error).code;
      }
    },
  };
}

const NO_LEADER = new LictorError('no-leader', 'No cluster leader');

describe('a remote token', () => {
  it('follows its creation, its change and its deletion while no time passes', async () => {
    const { tokens, use, write, remove } = start();
    expect(await use(A)).toBe('permission-denied');
    await write(A, 'first');
    expect(await use(A)).toBe('first');
    const listener = vi.fn();
    tokens.watch(A, listener);
    await write(A, 'second');
    expect(tokens.peek(A)?.accessorId).toBe('second');
    await remove(A);
    expect(await use(A)).toBe('permission-denied');
    expect(listener).toHaveBeenCalledTimes(2);
  });

  it('stays the same object beyond its TTL while the servers answer', async () => {
    const { tokens, write, pass } = start('deny');
    await write(A, 'own');
    const first = await tokens.refresh(A);
    await pass(100);
    expect(tokens.peek(A)).toBe(first);
  });

  it('expires without servers', async () => {
    const { tokens, clock, use, write, fail, pass } = start();
    await write(A, 'own', clock.now() + 10_000);
    await use(A);
    const listener = vi.fn();
    tokens.watch(A, listener);
    await fail(NO_LEADER);
    await pass(10);
    expect([await use(A), listener.mock.calls.length]).toEqual(['permission-denied', 1]);
  });

  it('makes room for another one, unless it has a listener', async () => {
    const { tokens, use, write } = start('extend-cache', 1);
    await write(A, 'a');
    await write(B, 'b');
    await use(A);
    const unsubscribe = tokens.watch(A, () => undefined);
    await use(B);
    expect([A, B].map((token) => tokens.peek(token)?.accessorId)).toEqual(['a', 'b']);
    unsubscribe();
    expect([A, B].map((token) => tokens.peek(token)?.accessorId)).toEqual(['a', undefined]);
  });
});

describe('the down policy', () => {
  it.each([
    ['extend-cache', 'own', 'no-leader'],
    ['async-cache', 'own', 'no-leader'],
    ['deny', 'permission-denied', 'permission-denied'],
    ['allow', 'acl-down-policy', 'acl-down-policy'],
  ] as const)('%s gives a cached token %s and another one %s, from the TTL to the return of the servers', async (policy, cached, other) => {
    const { use, write, fail, pass } = start(policy);
    await write(A, 'own');
    await use(A);
    await fail(NO_LEADER);
    await pass(29);
    expect(await use(A)).toBe('own');
    await pass(1);
    expect([await use(A), await use(B)]).toEqual([cached, other]);
    await fail(undefined);
    await pass(1);
    expect([await use(A), await use(B)]).toEqual(['own', 'permission-denied']);
  });

  it.each([
    ['extend-cache', undefined],
    ['async-cache', 'own'],
  ] as const)('%s has %s at hand until silent servers count as down', async (policy, atHand) => {
    const { tokens, use, write, fail, pass } = start(policy);
    await write(A, 'own');
    await use(A);
    await fail('silence');
    await pass(30);
    expect(tokens.peek(A)?.accessorId).toBe(atHand);
    await pass(10);
    expect(tokens.peek(A)?.accessorId).toBe('own');
  });

  it('is not switched on by exceeding a rate limit', async () => {
    const { use, fail } = start('allow');
    await fail(new LictorError('rate-limited', 'RPC rate limit exceeded'));
    expect(await use(A)).toBe('rate-limited');
  });
});
