import { seededRandom, silentLogger, silentMetrics, sleep } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { tokenNotFound } from '@lictor/mesh/internal';
import { type CallOptions, LictorError, retryLater, type ServerRpc } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { createScriptedConsensus, type ScriptedConsensus } from '../testing/consensus.ts';
import { Forwarder } from './forwarder.ts';

const HOLD_MS = 7000;

interface RemoteCall {
  readonly address: string;
  readonly options: CallOptions;
}

class Harness {
  readonly clock = new FakeClock();
  readonly consensus: ScriptedConsensus & { leaderId: string; leaderAddress: string; lastContactMs: number; isCatchingUp: boolean };
  readonly remotes: RemoteCall[] = [];
  readonly forwarder: Forwarder;
  locals = 0;
  lastLocal: CallOptions | undefined;
  answer: (attempt: number) => Promise<unknown> = () => Promise.resolve('remote');
  answerLocally: () => Promise<unknown> = () => Promise.resolve('local');

  constructor() {
    this.consensus = createScriptedConsensus() as Harness['consensus'];
    const local = {
      call: (_method: string, _request: unknown, options: CallOptions) => {
        this.locals++;
        this.lastLocal = options;
        return this.answerLocally();
      },
    } as unknown as ServerRpc;
    this.forwarder = new Forwarder(
      { datacenter: 'dc1', nodeId: 'self', holdMs: HOLD_MS, defaultWaitMs: 300_000, maxWaitMs: 600_000 },
      {
        clock: this.clock,
        random: seededRandom(1),
        logger: silentLogger,
        metrics: silentMetrics,
        consensus: this.consensus,
        local,
        otherAddresses: () => ['b:8300', 'c:8300'],
        remote: {
          call: (address, _method, _request, options) => {
            this.remotes.push({ address, options });
            return this.answer(this.remotes.length);
          },
        },
        datacenters: {
          call: (datacenter) => Promise.resolve(`answer of ${datacenter}`),
        },
      },
    );
  }

  follow(id: string, address: string): void {
    this.consensus.leaderId = id;
    this.consensus.leaderAddress = address;
  }

  get(options: CallOptions = {}): Promise<unknown> {
    return this.forwarder.call('KVS.Get', { key: 'k' }, options);
  }

  put(): Promise<unknown> {
    const entry = { Key: 'k', Value: new Uint8Array(0), Flags: 0, Session: '', ModifyIndex: 0 };
    return this.forwarder.call('KVS.Apply', { operation: 'set', entry });
  }
}

function fail(code: ConstructorParameters<typeof LictorError>[0]): () => Promise<never> {
  return () => Promise.reject(new LictorError(code, code));
}

describe('on the leader', () => {
  it('every call is answered locally', async () => {
    const harness = new Harness();
    harness.consensus.lead(true);
    expect([await harness.get(), await harness.put()]).toEqual(['local', 'local']);
    expect(harness.remotes).toEqual([]);
  });

  it('a call during which leadership is lost is forwarded to the next leader', async () => {
    const harness = new Harness();
    harness.consensus.lead(true);
    harness.answerLocally = () => {
      harness.consensus.lead(false);
      harness.follow('b', 'b:8300');
      return fail('no-leader')();
    };
    expect(await harness.put()).toBe('remote');
  });
});

describe('on a follower', () => {
  it("a write above the leader's request limits is repeated a few times, and then fails as the leader has refused it", async () => {
    const harness = new Harness();
    harness.follow('b', 'b:8300');
    harness.answer = () => Promise.reject(retryLater());
    const failure = harness.put().catch((error: unknown) => error);
    await harness.clock.advance(HOLD_MS);
    expect(await failure).toEqual(retryLater());
    expect(harness.remotes.length).toBeOneOf([5, 6, 7]);
  });

  it('writes, default reads and consistent reads are forwarded to the leader', async () => {
    const harness = new Harness();
    harness.follow('b', 'b:8300');
    expect([await harness.get(), await harness.put(), await harness.get({ query: { consistency: 'consistent' } })]).toEqual(
      Array(3).fill('remote'),
    );
    expect(harness.remotes.map(({ address }) => address)).toEqual(Array(3).fill('b:8300'));
  });

  it('stale reads and methods that any server answers are answered locally', async () => {
    const harness = new Harness();
    harness.follow('b', 'b:8300');
    expect(await harness.get({ query: { consistency: 'stale' } })).toBe('local');
    expect(await harness.forwarder.call('Status.Leader', {})).toBe('local');
  });

  it('a stale read goes to the leader as a default one when the last contact is older than max_stale', async () => {
    const harness = new Harness();
    harness.follow('b', 'b:8300');
    harness.consensus.lastContactMs = 5000;
    expect(await harness.get({ query: { consistency: 'stale', maxStaleMs: 4999, minIndex: 7 } })).toBe('remote');
    expect(harness.remotes[0]?.options.query).toEqual({ minIndex: 7, maxWaitMs: 300_000 });
    expect(await harness.get({ query: { consistency: 'stale', maxStaleMs: 5000 } })).toBe('local');
  });

  it('a call for another datacenter is forwarded there, whichever server may answer it', async () => {
    const harness = new Harness();
    harness.consensus.lead(true);
    const options = { datacenter: 'dc2' };
    expect([await harness.get(options), await harness.forwarder.call('Status.Leader', {}, options)]).toEqual(
      Array(2).fill('answer of dc2'),
    );
    expect(await harness.get({ datacenter: 'dc1' })).toBe('local');
  });

  it('an unknown method is left to the local server, which refuses it', async () => {
    const harness = new Harness();
    harness.follow('b', 'b:8300');
    await harness.forwarder.call('No.Such' as never, {} as never);
    expect([harness.locals, harness.remotes.length]).toEqual([1, 0]);
  });
});

describe('without a leader (rpc_hold_timeout)', () => {
  it('a call waits for a leader, and is forwarded as soon as there is one', async () => {
    const harness = new Harness();
    const called = harness.put();
    await harness.clock.advance(HOLD_MS / 2);
    harness.follow('c', 'c:8300');
    await harness.clock.advance(100);
    expect(await called).toBe('remote');
  });

  it('a call fails with no-leader after rpc_hold_timeout', async () => {
    const harness = new Harness();
    const called = harness.put().catch((error: unknown) => error);
    await harness.clock.advance(HOLD_MS + 200);
    expect(await called).toMatchObject({ code: 'no-leader', message: 'No cluster leader' });
  });

  it('a call ends when its caller cancels it', async () => {
    const harness = new Harness();
    const caller = new AbortController();
    const called = harness.get({ signal: caller.signal }).catch((error: unknown) => error);
    await harness.clock.advance(10);
    caller.abort();
    expect(await called).toMatchObject({ code: 'cancelled' });
  });

  it('a server that is about to lead does not call itself', async () => {
    const harness = new Harness();
    harness.follow('self', 'self:8300');
    const called = harness.put();
    await harness.clock.advance(500);
    expect(harness.remotes).toEqual([]);
    harness.consensus.lead(true);
    await harness.clock.advance(200);
    expect(await called).toBe('local');
  });
});

describe('a blocking read', () => {
  it('continues at the next leader for the rest of its wait time when its leader is lost', async () => {
    const harness = new Harness();
    harness.follow('b', 'b:8300');
    harness.answer = (attempt) =>
      new Promise((resolve, reject) => {
        if (attempt > 1) return resolve('remote');
        harness.clock.setTimer(40_000, () => {
          harness.follow('', '');
          reject(new LictorError('outcome-unknown', 'gone'));
        });
      });
    const called = harness.get({ query: { minIndex: 7, maxWaitMs: 60_000 } });
    await harness.clock.advance(40_000 + HOLD_MS - 500);
    harness.follow('c', 'c:8300');
    await harness.clock.advance(100);
    expect(await called).toBe('remote');
    expect(harness.remotes.map(({ options }) => options.query?.minIndex)).toEqual([7, 7]);
    const rest = harness.remotes[1]?.options.query?.maxWaitMs ?? 0;
    expect(rest).toBeGreaterThan(13_000);
    expect(rest).toBeLessThan(14_000);
  });

  it('fails with no-leader as early as any other call', async () => {
    const harness = new Harness();
    const refused = expect(harness.get({ query: { minIndex: 7 } })).rejects.toMatchObject({ code: 'no-leader' });
    await harness.clock.advance(HOLD_MS + 100);
    await refused;
  });
});

describe('a call that fails at the leader', () => {
  it.each(['no-leader', 'unavailable'] as const)('is repeated after %s, because it was not carried out', async (code) => {
    const harness = new Harness();
    harness.follow('b', 'b:8300');
    harness.answer = (attempt) => (attempt < 3 ? fail(code)() : Promise.resolve('remote'));
    const called = harness.put();
    await harness.clock.advance(1000);
    expect(await called).toBe('remote');
    expect(harness.remotes).toHaveLength(3);
  });

  it('is not repeated when it is a write that may have been carried out', async () => {
    const harness = new Harness();
    harness.follow('b', 'b:8300');
    harness.answer = fail('outcome-unknown');
    await expect(harness.put()).rejects.toMatchObject({ code: 'outcome-unknown' });
    expect(harness.remotes).toHaveLength(1);
  });

  it('is repeated when it is a read, even if it may have been carried out', async () => {
    const harness = new Harness();
    harness.follow('b', 'b:8300');
    harness.answer = (attempt) => (attempt < 2 ? fail('outcome-unknown')() : Promise.resolve('remote'));
    const called = harness.get();
    await harness.clock.advance(1000);
    expect(await called).toBe('remote');
  });

  it('is not repeated when the leader refuses it', async () => {
    const harness = new Harness();
    harness.follow('b', 'b:8300');
    harness.answer = fail('permission-denied');
    await expect(harness.put()).rejects.toMatchObject({ code: 'permission-denied' });
    expect(harness.remotes).toHaveLength(1);
  });
});

describe("a follower's refusal of a stale read", () => {
  const stale = { query: { consistency: 'stale' } } as const;

  it('is checked with the leader, and stands while there is none', async () => {
    const harness = new Harness();
    harness.answerLocally = fail('permission-denied');
    harness.follow('b', 'b:8300');
    expect(await harness.get(stale)).toBe('remote');
    harness.follow('', '');
    await expect(harness.get(stale)).rejects.toMatchObject({ code: 'permission-denied' });
  });

  it('never says that a token does not exist', async () => {
    const harness = new Harness();
    harness.answerLocally = () => Promise.reject(new LictorError('permission-denied', 'ACL not found'));
    harness.follow('', '');
    const outcome = harness.get(stale).catch((error: unknown) => error);
    await harness.clock.advance(0);
    await harness.clock.advance(2 * HOLD_MS);
    expect(await outcome).toMatchObject({ code: 'no-leader' });
  });
});

describe('on a follower that is catching up', () => {
  const STALE = { query: { consistency: 'stale' } } as const;
  const BLOCKING = { query: { consistency: 'stale', minIndex: 7, maxWaitMs: 2500 } } as const;
  const replyAt = (index: number): object => ({ value: 'remote', meta: { index } });

  /** Its leader is at index 7, and answers when the wait of a query has run out. */
  function behind(): Harness {
    const harness = new Harness();
    harness.follow('b', 'b:8300');
    harness.consensus.isCatchingUp = true;
    harness.answer = async () => {
      const { query, signal } = harness.remotes.at(-1)?.options ?? {};
      if (query?.maxWaitMs !== undefined) await sleep(harness.clock, query.maxWaitMs, signal);
      return replyAt(7);
    };
    return harness;
  }

  it('stale reads are answered by the leader until the follower is current', async () => {
    const harness = behind();
    expect(await harness.get(STALE)).toEqual(replyAt(7));
    harness.consensus.isCatchingUp = false;
    expect(await harness.get(STALE)).toBe('local');
  });

  it('a stale read waits for a leader that is not known yet', async () => {
    const harness = behind();
    harness.follow('', '');
    const answer = harness.get(STALE);
    await harness.clock.advance(100);
    harness.follow('b', 'b:8300');
    await harness.clock.advance(900);
    expect([await answer, harness.locals]).toEqual([replyAt(7), 0]);
  });

  it('stale reads are answered locally when no leader is found in a second, and later ones do not wait', async () => {
    const harness = behind();
    harness.follow('', '');
    const first = harness.get(STALE);
    await harness.clock.advance(600);
    const second = harness.get(STALE);
    await harness.clock.advance(400);
    expect([await first, await second, await harness.get(STALE), harness.remotes]).toEqual(['local', 'local', 'local', []]);
  });

  it.each(['unavailable', 'outcome-unknown', 'no-leader'] as const)('after %s the leader is not asked for a while', async (code) => {
    const harness = behind();
    harness.answer = fail(code);
    expect([await harness.get(STALE), await harness.get(STALE), harness.remotes.length]).toEqual(['local', 'local', 1]);
    await harness.clock.advance(5000);
    expect([await harness.get(STALE), harness.remotes.length]).toEqual(['local', 2]);
  });

  it('a stale read is answered locally when the leader is silent for a second', async () => {
    const harness = behind();
    harness.answer = () => sleep(harness.clock, 60_000, harness.remotes[0]?.options.signal);
    const answer = harness.get(STALE);
    await harness.clock.advance(1000);
    expect(await answer).toBe('local');
  });

  it("the leader's denial is final, although the old state might allow the read", async () => {
    const harness = behind();
    harness.answer = fail('permission-denied');
    await expect(harness.get(STALE)).rejects.toMatchObject({ code: 'permission-denied' });
    expect(harness.locals).toBe(0);
  });

  it("a blocking query waits for its whole time, and ends with the leader's answer", async () => {
    const harness = behind();
    const answer = harness.get(BLOCKING);
    await harness.clock.advance(2500);
    expect(await answer).toEqual(replyAt(7));
    expect(harness.remotes.map(({ options }) => options.query)).toEqual(
      [1000, 1000, 500].map((maxWaitMs) => ({ ...BLOCKING.query, maxWaitMs })),
    );
  });

  it('a blocking query is woken by a change at the leader', async () => {
    const harness = behind();
    const answer = harness.get(BLOCKING);
    harness.answer = () => Promise.resolve(replyAt(8));
    await harness.clock.advance(1000);
    expect(await answer).toEqual(replyAt(8));
  });

  it('a blocking query goes on locally, for the rest of its time, once the follower is current', async () => {
    const harness = behind();
    const answer = harness.get(BLOCKING);
    harness.consensus.isCatchingUp = false;
    await harness.clock.advance(1000);
    expect([await answer, harness.lastLocal?.query]).toEqual(['local', { ...BLOCKING.query, maxWaitMs: 1500 }]);
  });

  it('a blocking query ends when its caller goes away', async () => {
    const harness = behind();
    const caller = new AbortController();
    const answer = harness.get({ ...BLOCKING, signal: caller.signal });
    caller.abort();
    await expect(answer).rejects.toBeInstanceOf(Error);
    expect([harness.locals, harness.remotes.length]).toEqual([0, 1]);
  });
});

describe('on a server whose log has failed', () => {
  const STALE = { query: { consistency: 'stale' } } as const;

  function failLog(harness: Harness): Harness {
    Object.assign(harness.consensus, { logFault: 'ENOSPC', isOutdated: true });
    return harness;
  }

  it('a write finds the leader among the others, and the next one goes there at once', async () => {
    const harness = failLog(new Harness());
    harness.answer = (attempt) => (attempt === 1 ? fail('no-leader')() : Promise.resolve('remote'));
    expect([await harness.put(), await harness.put()]).toEqual(['remote', 'remote']);
    expect(harness.remotes.map(({ address }) => address)).toEqual(['b:8300', 'c:8300', 'c:8300']);
  });

  it('a write with an unknown outcome goes to no second server', async () => {
    const harness = failLog(new Harness());
    harness.answer = fail('outcome-unknown');
    await expect(harness.put()).rejects.toMatchObject({ code: 'outcome-unknown' });
    expect(harness.remotes).toHaveLength(1);
  });

  it('a call that no other server takes fails with the fault of the disk', async () => {
    const harness = failLog(new Harness());
    harness.answer = fail('no-leader');
    await Promise.all([expect(harness.get()).rejects.toThrow('cannot write its Raft log'), harness.clock.advance(HOLD_MS)]);
  });

  it('a stale read that the failure interrupts goes on elsewhere', async () => {
    const harness = new Harness();
    harness.answerLocally = () => {
      failLog(harness);
      return fail('unavailable')();
    };
    expect(await harness.get(STALE)).toBe('remote');
  });

  it('only the leader decides that the token of a stale read does not exist', async () => {
    const harness = failLog(new Harness());
    harness.answer = (attempt) => (attempt === 1 ? Promise.reject(tokenNotFound()) : Promise.resolve('remote'));
    expect(await harness.get(STALE)).toBe('remote');
    expect(harness.remotes.map(({ options }) => options.query?.consistency)).toEqual(['stale', undefined]);
  });
});
