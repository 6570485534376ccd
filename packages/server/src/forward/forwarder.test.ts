import { type CallOptions, LictorError, type ServerRpc, silentLogger, silentMetrics } from '@lictor/protocol';
import { FakeClock, seededRandom } from '@lictor/protocol/testing';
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
  readonly consensus: ScriptedConsensus & { leaderId: string; leaderAddress: string; lastContactMs: number };
  readonly remotes: RemoteCall[] = [];
  readonly forwarder: Forwarder;
  locals = 0;
  answer: (attempt: number) => Promise<unknown> = () => Promise.resolve('remote');
  answerLocally: () => Promise<unknown> = () => Promise.resolve('local');

  constructor() {
    this.consensus = createScriptedConsensus() as Harness['consensus'];
    const local = { call: () => (this.locals++, this.answerLocally()) } as unknown as ServerRpc;
    this.forwarder = new Forwarder(
      { datacenter: 'dc1', nodeId: 'self', holdMs: HOLD_MS, defaultWaitMs: 300_000, maxWaitMs: 600_000 },
      {
        clock: this.clock,
        random: seededRandom(1),
        logger: silentLogger,
        metrics: silentMetrics,
        consensus: this.consensus,
        local,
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
