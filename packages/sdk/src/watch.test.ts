import { seededRandom } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { describe, expect, it } from 'vitest';
import { ApiError, TransportError } from './errors.ts';
import { type Answer, parseQueryMeta, type QueryOptions } from './query.ts';
import { watch, watchHash } from './watch.ts';

type Step = { readonly index: number | string; readonly value: string; readonly hash?: string } | Error;

/** Returns the steps one after another, then blocks until the watch ends. */
function scripted(steps: readonly Step[]): {
  readonly asked: QueryOptions[];
  readonly query: (options: QueryOptions) => Promise<Answer<string>>;
} {
  const asked: QueryOptions[] = [];
  const query = async (options: QueryOptions): Promise<Answer<string>> => {
    asked.push(options);
    const step = steps[asked.length - 1];
    if (step === undefined)
      return new Promise((_resolve, reject) => options.signal?.addEventListener('abort', () => reject(new Error('aborted'))));
    if (step instanceof Error) throw step;
    const headers: Readonly<Record<string, string>> = { 'x-consul-index': String(step.index), 'x-consul-contenthash': step.hash ?? '' };
    return { value: step.value, meta: parseQueryMeta((name) => headers[name] ?? '') };
  };
  return { asked, query };
}

async function collect(
  steps: readonly Step[],
  kind: typeof watch = watch,
): Promise<{ values: string[]; asked: readonly QueryOptions[]; pauses: number[] }> {
  const { asked, query } = scripted(steps);
  const clock = new FakeClock();
  const end = new AbortController();
  const values: string[] = [];
  const pauses: number[] = [];
  const options = { clock, random: seededRandom(1), signal: end.signal, onError: (_error: unknown, ms: number) => void pauses.push(ms) };
  const done = (async () => {
    for await (const { value } of kind(query, options)) values.push(value);
  })();
  for (let round = 0; round < 200 && asked.length <= steps.length; round++) await clock.advance(10_000);
  end.abort();
  await done;
  return { values, asked: asked.slice(0, steps.length + 1), pauses };
}

describe('a watch', () => {
  it('continues from the last index', async () => {
    const { values, asked } = await collect([
      { index: 5, value: 'a' },
      { index: 8, value: 'b' },
    ]);
    expect(values).toEqual(['a', 'b']);
    expect(asked.map(({ index }) => index)).toEqual([undefined, 5, 8]);
  });

  it('yields nothing when a query times out without a change', async () => {
    const { values } = await collect([
      { index: 5, value: 'a' },
      { index: 5, value: 'a' },
      { index: 6, value: 'b' },
    ]);
    expect(values).toEqual(['a', 'b']);
  });

  it('resets its index when the index goes backwards', async () => {
    const { values, asked } = await collect([
      { index: 50, value: 'old' },
      { index: 3, value: 'restored' },
      { index: 4, value: 'new' },
    ]);
    expect(values).toEqual(['old', 'restored', 'new']);
    expect(asked.map(({ index }) => index)).toEqual([undefined, 50, undefined, 4]);
  });

  it('retries after failures, with growing delays of at most three minutes', async () => {
    const failures = Array.from({ length: 20 }, () => new ApiError(500, 'No cluster leader'));
    const { values, pauses, asked } = await collect([{ index: 5, value: 'a' }, ...failures, { index: 9, value: 'b' }]);
    expect(values).toEqual(['a', 'b']);
    expect(pauses).toHaveLength(20);
    expect(pauses[0]).toBeLessThanOrEqual(1000);
    expect(pauses[4]).toBeGreaterThan(pauses[0] ?? 0);
    expect(Math.max(...pauses)).toBeLessThanOrEqual(180_000);
    expect(asked[2]?.index).toBeUndefined();
  });

  it('keeps its index when only the connection has failed', async () => {
    const { values, asked } = await collect([{ index: 5, value: 'a' }, new TransportError('broken', 'EOF'), { index: 5, value: 'a' }]);
    expect(values).toEqual(['a']);
    expect(asked.map(({ index }) => index)).toEqual([undefined, 5, 5, 5]);
  });

  it('does not round an index just above 2^53', async () => {
    const { asked } = await collect([{ index: '9007199254740993', value: 'a' }]);
    expect(asked[1]?.index).toBe('9007199254740993');
  });

  it('blocks by the indexes of events, which have 64 bits and no order', async () => {
    const { values, asked } = await collect([
      { index: '17000000000000000001', value: 'a' },
      { index: '16000000000000000001', value: 'b' },
      { index: '16000000000000000001', value: 'b' },
    ]);
    expect(values).toEqual(['a', 'b']);
    expect(asked.map(({ index }) => index)).toEqual([undefined, '17000000000000000001', '16000000000000000001', '16000000000000000001']);
  });

  it.each([
    ['has no index', ''],
    ['answers at once with the same index', '1'],
  ])('polls once a second when the server %s', async (_what, index) => {
    const clock = new FakeClock();
    const end = new AbortController();
    let asked = 0;
    const query = (): Promise<Answer<string>> => {
      asked++;
      return Promise.resolve({ value: '', meta: parseQueryMeta((name) => (name === 'x-consul-index' ? index : '')) });
    };
    const done = (async () => {
      for await (const _ of watch(query, { clock, signal: end.signal }));
    })();
    await clock.advance(10_000);
    expect(asked).toBeGreaterThan(8);
    expect(asked).toBeLessThan(14);
    end.abort();
    await done;
  });

  it("blocks by content hash on the agent's services", async () => {
    const { values, asked } = await collect(
      [
        { index: 0, hash: 'h1', value: 'a' },
        { index: 0, hash: 'h1', value: 'a' },
        { index: 0, hash: 'h2', value: 'b' },
      ],
      watchHash,
    );
    expect(values).toEqual(['a', 'b']);
    expect(asked.map(({ hash }) => hash)).toEqual([undefined, 'h1', 'h1', 'h2']);
  });
});
