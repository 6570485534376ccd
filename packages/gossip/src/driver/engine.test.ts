import { type Clock, seededRandom, silentLogger, silentMetrics, type Timer } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { describe, expect, it } from 'vitest';
import { LAN_PROFILE } from './options.ts';
import { GossipPool } from './pool.ts';
import type { Transport, TransportHandlers } from './ports.ts';
import { MemoryNetwork } from './testing/memory-network.ts';

function poolOn(transport: Transport, clock: Clock, name: string): GossipPool {
  const deps = { transport, clock, random: seededRandom(name.charCodeAt(0)), logger: silentLogger, metrics: silentMetrics };
  return new GossipPool({ profile: { ...LAN_PROFILE, compress: false, streamPings: false }, name, id: name }, deps);
}

async function formed(clock: FakeClock, network: MemoryNetwork, names: readonly string[]): Promise<GossipPool[]> {
  const pools = names.map((name) => poolOn(network.transport(), clock, name));
  for (const pool of pools) await pool.start();
  const [first, ...others] = pools;
  for (const pool of others) await pool.join([first?.self.address ?? '']);
  await clock.advance(2000);
  return pools;
}

describe('a pool on a test clock', () => {
  it('detects an isolated member and accepts it again, without real waiting', async () => {
    const clock = new FakeClock();
    const network = new MemoryNetwork();
    const pools = await formed(clock, network, ['a', 'b', 'c']);
    const [a, , c] = pools;
    network.cut(c?.self.address ?? '');
    await clock.advance(60_000);
    expect(a?.member('c')?.status).toBe('failed');
    network.heal();
    await clock.advance(20 * 60_000);
    expect(a?.member('c')?.status).toBe('alive');
    await Promise.all(pools.map((pool) => pool.stop()));
  });

  it('cancels its timers when it stops', async () => {
    const clock = new FakeClock();
    const pools = await formed(clock, new MemoryNetwork(), ['a', 'b']);
    expect(clock.pendingTimers).toBe(2);
    await Promise.all(pools.map((pool) => pool.stop()));
    expect(clock.pendingTimers).toBe(0);
  });

  it('rejects waiting calls when it stops', async () => {
    const clock = new FakeClock();
    const [a] = await formed(clock, new MemoryNetwork(), ['a', 'b']);
    const answers = a?.query({ name: 'q', payload: new Uint8Array(0) });
    const ended = expect(answers).rejects.toMatchObject({ code: 'stopped' });
    await a?.stop();
    await ended;
    expect(() => a?.setTags({})).toThrow(expect.objectContaining({ code: 'stopped' }));
  });
});

/** A process whose timers fire and whose sockets are read on command, as in separate turns of an event loop. */
class SlowProcess implements Clock {
  nowMs = 0;
  #timers: { readonly atMs: number; readonly callback: () => void }[] = [];
  readonly #inbox: (() => void)[] = [];

  now(): number {
    return this.nowMs;
  }

  monotonic(): number {
    return this.nowMs;
  }

  setTimer(delayMs: number, callback: () => void): Timer {
    const timer = { atMs: this.nowMs + delayMs, callback };
    this.#timers.push(timer);
    return { cancel: () => void (this.#timers = this.#timers.filter((other) => other !== timer)) };
  }

  receive(read: () => void): void {
    this.#inbox.push(read);
  }

  get unread(): number {
    return this.#inbox.length;
  }

  fireTimers(): void {
    const due = this.#timers.filter(({ atMs }) => atMs <= this.nowMs);
    this.#timers = this.#timers.filter((timer) => !due.includes(timer));
    for (const { callback } of due) callback();
  }

  readSockets(): void {
    for (const read of this.#inbox.splice(0)) read();
  }
}

describe('a process that was paused', () => {
  it('reads waiting messages before it judges other members', async () => {
    const process = new SlowProcess();
    const network = new MemoryNetwork();
    const inner = network.transport();
    const queued = (handlers: TransportHandlers): TransportHandlers => ({
      ...handlers,
      onPacket: (from, packet) => process.receive(() => handlers.onPacket(from, packet)),
    });
    const sleeper = poolOn({ ...inner, start: (handlers) => inner.start(queued(handlers)) }, process, 'a');
    const other = poolOn(network.transport(), new FakeClock(), 'b');
    await sleeper.start();
    await other.start();
    await sleeper.join([other.self.address]);
    const turn = async (ms: number): Promise<void> => {
      process.nowMs += ms;
      process.fireTimers();
      await new Promise((resolve) => setImmediate(resolve));
    };
    // First let the broadcasts end. Then a ping is sent, and its ack waits in the kernel.
    for (let round = 0; round < 300 && (process.nowMs < 3000 || process.unread === 0); round++) {
      if (process.nowMs < 3000) process.readSockets();
      await turn(20);
    }
    expect(process.unread).toBe(1);
    await turn(5000);
    expect(sleeper.stats()['health_score']).toBe(0);
    process.readSockets();
    for (let round = 0; round < 5; round++) {
      await turn(0);
      process.readSockets();
    }
    expect(sleeper.stats()['health_score']).toBe(0);
    // Failures are still detected: the next ping stays unanswered as long, and this time no ack waits in the kernel.
    for (let round = 0; round < 200; round++) await turn(20);
    expect(sleeper.stats()['health_score']).toBeGreaterThan(0);
    await Promise.all([sleeper.stop(), other.stop()]);
  });
});
