import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import type { Steps } from '../steps.ts';
import { SliceQueue, turnBudgetOf } from './time-slicer.ts';

/** A process whose clock advances only by the work that is logged. */
class Process {
  readonly #log: string[] = [];
  #nowMs = 0;

  monotonic(): number {
    return this.#nowMs;
  }

  work(name: string, durationMs = 1): void {
    this.#log.push(name);
    this.#nowMs += durationMs;
  }

  *job(name: string, steps: number, stepMs = 1): Steps<string> {
    for (let step = 1; step <= steps; step++) {
      this.work(`${name}${step}`, stepMs);
      yield;
    }
    return name;
  }

  takeLog(): string {
    return this.#log.splice(0).join(' ');
  }

  /** Returns the work that is done in each of the next turns of the event loop. */
  async turns(count: number): Promise<string[]> {
    const turns: string[] = [];
    while (turns.length < count) turns.push(await nextTurn().then(() => this.takeLog()));
    return turns;
  }
}

describe('SliceQueue', () => {
  it('takes one step in each turn when a whole slice passes between two readings of the clock', async () => {
    const process = new Process();
    let nowMs = 0;
    void new SliceQueue({ monotonic: () => (nowMs += 1000) }).run(process.job('a', 2));
    expect(await process.turns(2)).toEqual(['a1', 'a2']);
  });

  it('runs one slice in each turn, and one job after the other', async () => {
    const host = new Process();
    const queue = new SliceQueue(host);
    const results = Promise.all(['a', 'b'].map((name) => queue.run(host.job(name, 4))));
    expect(host.takeLog()).toBe('');
    expect(await host.turns(3)).toEqual(['a1 a2 a3', 'a4 b1 b2', 'b3 b4']);
    expect(await results).toEqual(['a', 'b']);
  });

  it('lets short jobs pass a long one in round-robin mode', async () => {
    const host = new Process();
    const queue = new SliceQueue(host, { isRoundRobin: true });
    const results = Promise.all([host.job('long', 7), host.job('a', 2), host.job('b', 1)].map((job) => queue.run(job)));
    expect(await host.turns(4)).toEqual(['long1 long2 long3', 'a1 a2 b1', 'long4 long5 long6', 'long7']);
    expect(await results).toEqual(['long', 'a', 'b']);
  });

  it('shares the slice with all other queues of the process, in rotation', async () => {
    const host = new Process();
    for (const name of ['a', 'b', 'c', 'd']) void new SliceQueue(host).run(host.job(name, 2));
    expect(await host.turns(3)).toEqual(['a1 b1 c1', 'd1 a2 b2', 'c2 d2']);
  });

  it('runs no other step in the turn of a long one', async () => {
    const host = new Process();
    void new SliceQueue(host).run(host.job('a', 2, 50));
    expect(await host.turns(2)).toEqual(['a1', 'a2']);
  });

  it('counts the work of callers that wait for a turn', async () => {
    const host = new Process();
    const queue = new SliceQueue(host);
    for (const name of ['x', 'y', 'z']) void queue.turn().then(async () => host.work(await Promise.resolve(name), 2));
    void new SliceQueue(host).run(host.job('a', 2));
    expect(await host.turns(3)).toEqual(['x a1', 'y a2', 'z']);
  });

  it('gives all that runs at once in a turn one slice together', async () => {
    const host = new Process();
    for (const name of ['a', 'b', 'c']) void new SliceQueue(host).runNow(host.job(name, 2));
    expect(host.takeLog()).toBe('a1 a2 b1');
    expect(await host.turns(1)).toEqual(['b2 c1 c2']);
    void new SliceQueue(host).runNow(host.job('d', 1));
    expect(host.takeLog()).toBe('d1');
  });

  it('gets only the time that other long work has left in a turn', async () => {
    const host = new Process();
    const budget = turnBudgetOf(host);
    void new SliceQueue(host).run(host.job('a', 5));
    budget.charge(6);
    expect(budget.restMs).toBe(2);
    expect(await host.turns(2)).toEqual(['a1 a2', 'a3 a4 a5']);
    expect(budget.restMs).toBe(8);
  });

  it('goes on after a job that fails', async () => {
    const host = new Process();
    const queue = new SliceQueue(host);
    function* failing(): Steps {
      yield;
      throw new RangeError('odd');
    }
    const [failed, fine] = await Promise.allSettled([queue.run(failing()), queue.run(host.job('fine', 1))]);
    expect([failed, fine]).toMatchObject([{ reason: { message: 'odd' } }, { value: 'fine' }]);
  });

  it('drops a job whose signal was aborted', async () => {
    const host = new Process();
    const controller = new AbortController();
    const result = new SliceQueue(host).run(host.job('a', 100), controller.signal);
    await nextTurn();
    controller.abort(new RangeError('gone'));
    await expect(result).rejects.toThrow('gone');
    expect(host.takeLog()).toBe('a1 a2 a3');
  });
});
