import { FakeClock } from '@lictor/base/testing';
import { describe, expect, it } from 'vitest';
import type { PlannedInstance } from './plan.ts';
import { Supervisor } from './supervisor.ts';

const API: PlannedInstance = {
  id: 'api',
  launch: { command: 'run', folder: '', env: {} },
  port: 80,
  address: '127.0.0.1:80',
  isNative: false,
  mustListen: true,
  listeners: [81],
  awaited: ['db'],
};

function supervise(given: { hasListeners?: boolean; missing?: string[]; isPortFree?: boolean } = {}) {
  const clock = new FakeClock();
  const world = { hasListeners: true, missing: [] as string[], isPortFree: true, isListening: false, ...given };
  const said: string[] = [];
  const runs: { readonly end: (words: string) => void; isStopped: boolean }[] = [];
  const supervisor = new Supervisor(API, {
    clock,
    log: { notice: (_name, text) => void said.push(text) },
    launcher: {
      launch: async () => {
        const { promise: ended, resolve: end } = Promise.withResolvers<string>();
        const run = { end, isStopped: false };
        runs.push(run);
        return { ended, stop: async () => void (run.isStopped = true) };
      },
    },
    hasListeners: () => world.hasListeners,
    missingUpstreams: () => world.missing,
    isPortFree: async () => world.isPortFree,
    isListening: async () => world.isListening,
    onState: () => undefined,
  });
  supervisor.start();
  /** Moves the clock in steps, between which all promises settle. */
  const pass = async (totalMs: number): Promise<void> => {
    for (let passedMs = 0; passedMs <= totalMs; passedMs += 250) {
      await new Promise(setImmediate);
      if (passedMs < totalMs) await clock.advance(250);
    }
  };
  return { supervisor, world, said, runs, pass };
}

describe('a supervised program', () => {
  it('does not start without the listeners of its upstreams, however long they take', async () => {
    const { world, runs, said, pass } = supervise({ hasListeners: false });
    await pass(30_000);
    expect([runs, said]).toEqual([[], ['waits for its sidecar']]);
    world.hasListeners = true;
    await pass(250);
    expect(runs).toHaveLength(1);
  });

  it('waits for a healthy upstream for a limited time', async () => {
    const { runs, said, pass } = supervise({ missing: ['db'] });
    await pass(19_000);
    expect(runs).toEqual([]);
    await pass(2000);
    expect([runs.length, said]).toEqual([1, ['waits for db', 'starts without a healthy instance of db']]);
  });

  it('is up once it listens, and gets a hint when it does not', async () => {
    const { supervisor, world, said, pass } = supervise();
    await pass(8000);
    expect([supervisor.state.isUp, said]).toEqual([false, [expect.stringContaining('Does it use $PORT?')]]);
    world.isListening = true;
    await pass(1000);
    expect([supervisor.state.isUp, said.at(-1)]).toEqual([true, 'listens on 127.0.0.1:80']);
  });

  it('is restarted after growing pauses, and after the shortest one when it had run for long', async () => {
    const { runs, said, pass } = supervise();
    for (const runMs of [500, 1000, 2000, 15_000]) {
      await pass(runMs);
      runs.at(-1)?.end('ended');
    }
    await pass(0);
    expect(said.flatMap((text) => /^ended; next start in (.*)/.exec(text)?.[1] ?? [])).toEqual(['500ms', '1s', '2s', '500ms']);
    expect(runs.map(({ isStopped }) => isStopped)).toEqual([true, true, true, true]);
  });

  it('does not start while another program has its port', async () => {
    const { runs, said, pass } = supervise({ isPortFree: false });
    await pass(0);
    expect([runs, said]).toEqual([[], ['cannot start: another program listens on port 80; next start in 500ms']]);
  });

  it('is not restarted after a stop', async () => {
    const { supervisor, runs, said, pass } = supervise();
    await pass(0);
    await supervisor.stop();
    await pass(2000);
    expect([runs.map(({ isStopped }) => isStopped), said]).toEqual([[true], []]);
  });
});
