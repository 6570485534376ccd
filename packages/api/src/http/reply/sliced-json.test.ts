import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { encodeJson } from './encode-json.ts';
import { encodeList, encodeRecord, type LongBody, wholeBody } from './sliced-json.ts';

const item = fc.record({
  Name: fc.string(),
  Tags: fc.array(fc.string({ maxLength: 4 }), { maxLength: 3 }),
  Meta: fc.constantFrom({}, { a: '<b>' }),
});

const lists = fc.oneof(
  fc.array(item, { maxLength: 5 }),
  fc.array(item, { minLength: 257, maxLength: 600 }),
  fc.array(
    item.map((each) => ({ ...each, Name: each.Name.repeat(40_000) })),
    { maxLength: 10 },
  ),
);

describe('long lists and maps', () => {
  it('have the same text in slices as in one step, also with large items', async () => {
    await fc.assert(
      fc.asyncProperty(lists, fc.boolean(), async (items, indent) => {
        expect((await wholeBody(encodeList(items, (value) => value, indent))).toString()).toBe(encodeJson(items, indent));
        const record = Object.fromEntries(items.map((value, position) => [`<${position}>${value.Name}`, value]));
        expect((await wholeBody(encodeRecord(record, indent))).toString()).toBe(encodeJson(record, indent));
      }),
      { numRuns: 40 },
    );
  });

  it('let the event loop run between slices', async () => {
    const items = Array.from({ length: 50_000 }, (_, position) => ({ Name: `instance-${position}`, Tags: ['a', 'b'], Port: position }));
    let turns = 0;
    let running = true;
    const count = (): void => {
      turns++;
      if (running) setImmediate(count);
    };
    setImmediate(count);
    await wholeBody(encodeList(items, (value) => value, true));
    running = false;
    expect(turns).toBeGreaterThan(3);
  });

  it('are written in turns, so that a long one does not delay a short one', async () => {
    const order: string[] = [];
    const list = (length: number): readonly string[] => Array.from({ length }, (_, position) => `instance-${position}`);
    const long = wholeBody(encodeList(list(500_000), (value) => value, false));
    const short = wholeBody(encodeList(list(300), (value) => value, false));
    await Promise.all([long.then(() => order.push('long')), short.then(() => order.push('short'))]);
    expect(order).toEqual(['short', 'long']);
  });

  it('are written in slices when they have few but large items', async () => {
    const items = Array.from({ length: 200 }, () => 'x'.repeat(100_000));
    const encoded = encodeList(items, (value) => value, false);
    expect(encoded).toBeInstanceOf(Promise);
    expect((await wholeBody(encoded)).toString()).toBe(JSON.stringify(items));
  });

  it('stop after their beginning, estimate their size, and can begin anew', async () => {
    const items = Array.from({ length: 200 }, (_, position) => String(position % 10).repeat(100_000));
    let encoded = 0;
    const body = (await encodeList(items, (value) => (encoded++, value), false)) as LongBody;
    expect([encoded, Math.round(body.estimatedBytes / 1e6)]).toEqual([6, 20]);
    body.dropBeginning();
    expect((await body.encode()).equals(Buffer.from(JSON.stringify(items)))).toBe(true);
    expect(body.encode()).toBe(body.encode());
  });

  it('are written in one step when they are short', () => {
    expect(encodeList([1, 2], (value) => value, false)).toBe('[1,2]');
    expect(encodeRecord({}, true)).toBe('{}');
    expect(encodeList([], (value) => value, true)).toBe('[]');
  });
});
