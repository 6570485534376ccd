import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { FairQueue, type FairQueueLimits, type Permit } from './fair-queue.ts';
import { FakeClock } from './testing/index.ts';

const LIMITS: FairQueueLimits = {
  sharedBytes: 100,
  maxBytes: 200,
  smallBytes: 10,
  holdMs: Infinity,
  waitMs: 30_000,
  maxWaitingPerCaller: 50,
};

function createQueue(limits: Partial<FairQueueLimits> = {}) {
  const clock = new FakeClock();
  const queue = new FairQueue({ ...LIMITS, ...limits }, clock);
  /** The requests in the order of their admission. */
  const admitted: { readonly caller: string; readonly bytes: number; readonly permit: Permit }[] = [];
  const shed: string[] = [];
  const ask = async (caller: string, bytes: number, count = 1): Promise<void> => {
    for (let left = count; left > 0; left--) {
      void Promise.resolve(queue.admit(caller, bytes)).then((permit) =>
        permit ? admitted.push({ caller, bytes, permit }) : shed.push(caller),
      );
    }
    await clock.advance(0);
  };
  const releaseOldest = async (): Promise<string | undefined> => {
    const oldest = admitted.shift();
    oldest?.permit.release();
    await clock.advance(0);
    return oldest?.caller;
  };
  return { clock, admitted, shed, ask, releaseOldest, callers: () => admitted.map(({ caller }) => caller) };
}

describe('a fair queue', () => {
  it('lets a caller start slowly, which holds up no other, and anew after a pause', async () => {
    const { ask, callers, releaseOldest } = createQueue({ initialBytes: 20 });
    await ask('busy', 10, 40);
    await ask('other', 10, 2);
    expect(callers()).toEqual(['busy', 'busy', 'other', 'other']);
    for (let ended = 0; ended < 34; ended++) await releaseOldest();
    expect(callers()).toHaveLength(4);
    while (callers().length > 0) await releaseOldest();
    await ask('busy', 10, 40);
    expect(callers()).toHaveLength(2);
  });

  it('makes a busy caller wait, and admits a quiet one at once', async () => {
    const { ask, callers } = createQueue();
    await ask('storm', 50, 40);
    await ask('quiet', 50);
    expect(callers()).toEqual(['storm', 'storm', 'quiet']);
  });

  it('lets busy callers take turns', async () => {
    const { ask, releaseOldest } = createQueue();
    await ask('first', 25, 40);
    await ask('second', 25, 40);
    const order: unknown[] = [];
    for (let count = 0; count < 45; count++) order.push(await releaseOldest());
    expect(order.slice(5).filter((caller) => caller === 'second')).toHaveLength(20);
  });

  it('bounds a storm with a new name for each request, and still admits small requests', async () => {
    const { ask, callers } = createQueue();
    for (let name = 0; name < 40; name++) await ask(`storm-${name}`, 50);
    await ask('quiet', 10);
    expect(callers()).toEqual(['storm-0', 'storm-1', 'storm-2', 'storm-3', 'quiet']);
  });

  it('counts the real size in place of the estimate', async () => {
    const { ask, admitted } = createQueue();
    await ask('reader', 10);
    admitted[0]?.permit.resize(95);
    await ask('reader', 10);
    expect(admitted).toHaveLength(1);
  });

  it('stops counting a request that is held for long', async () => {
    const { ask, admitted, clock } = createQueue({ holdMs: 1000 });
    await ask('slow', 100, 3);
    await clock.advance(1000);
    expect(admitted).toHaveLength(2);
    admitted[0]?.permit.release();
    await clock.advance(0);
    expect(admitted).toHaveLength(2);
  });

  it('sheds what has waited too long, and what finds too many waiting', async () => {
    const { ask, shed, clock } = createQueue();
    await ask('storm', 100, 54);
    expect(shed).toHaveLength(3);
    await clock.advance(29_000);
    expect(shed).toHaveLength(3);
    await clock.advance(1000);
    expect(shed).toHaveLength(53);
  });

  it('admits every request in the end, those of one caller in their order', async () => {
    const requests = fc.array(fc.tuple(fc.constantFrom('a', 'b', 'c'), fc.integer({ min: 1, max: 300 })), { maxLength: 40 });
    await fc.assert(
      fc.asyncProperty(requests, async (asked) => {
        const { ask, admitted, releaseOldest } = createQueue();
        for (const [caller, bytes] of asked) await ask(caller, bytes);
        const served: [string, number][] = [];
        for (let [next] = admitted; next !== undefined; [next] = admitted) {
          served.push([next.caller, next.bytes]);
          await releaseOldest();
        }
        const byCaller = (all: readonly [string, number][]) => all.toSorted(([one], [other]) => one.localeCompare(other));
        expect(byCaller(served)).toEqual(byCaller(asked));
      }),
    );
  });
});
