import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { OrderedMap, OrderedMapLoader } from './ordered-map.ts';

const key = fc.string({ unit: fc.constantFrom('a', 'b', '/', '\u0000', '\uffff'), maxLength: 4 });

describe('OrderedMap', () => {
  it('agrees with a sorted array, and later writes never change a clone', () => {
    fc.assert(
      fc.property(
        fc.array(fc.tuple(fc.constantFrom('set', 'delete', 'clone'), key, fc.nat(9)), { maxLength: 200 }),
        key,
        (steps, prefix) => {
          const map = new OrderedMap<number>();
          const naive = new Map<string, number>();
          const clones: [OrderedMap<number>, Map<string, number>][] = [];
          for (const [step, name, value] of steps) {
            if (step === 'set') {
              map.set(name, value);
              naive.set(name, value);
            } else if (step === 'delete') {
              expect(map.delete(name)).toBe(naive.delete(name));
            } else {
              clones.push([map.clone(), new Map(naive)]);
            }
          }
          for (const [actual, expected] of [...clones, [map, naive] as const]) {
            expect(listed(actual, '')).toEqual(sorted(expected, ''));
            expect(listed(actual, prefix)).toEqual(sorted(expected, prefix));
            expect(actual.size).toBe(expected.size);
          }
        },
      ),
    );
  });
});

describe('OrderedMapLoader', () => {
  it('fills a map as `set` would, from long runs and keys out of order, and the map can then be changed', () => {
    const runs = fc.array(fc.tuple(fc.nat(9000), fc.oneof(fc.nat(40), fc.nat(5000))), { maxLength: 5 });
    fc.assert(
      fc.property(runs, fc.integer({ min: 1, max: 5 }), (ranges, stride) => {
        const map = new OrderedMap<number>();
        const loader = new OrderedMapLoader(map);
        const naive = new Map<string, number>();
        for (const [run, [first, count]] of ranges.entries()) {
          for (let at = first; at < first + count; at++) {
            const name = String(at).padStart(5, '0');
            loader.add(name, run);
            naive.set(name, run);
          }
        }
        loader.flush();
        const [clone, loaded] = [map.clone(), new Map(naive)];
        for (const name of [...naive.keys()].filter((_, at) => at % stride === 0)) {
          if (map.delete(name)) naive.delete(name);
          if (stride % 2 === 1) continue;
          map.set(`${name}+`, -1);
          naive.set(`${name}+`, -1);
        }
        expect([map.size, listed(map, '').join()]).toEqual([naive.size, sorted(naive, '').join()]);
        expect([clone.size, listed(clone, '').join()]).toEqual([loaded.size, sorted(loaded, '').join()]);
      }),
      { numRuns: 25 },
    );
  });
});

function listed(map: OrderedMap<number>, prefix: string): [string, number][] {
  const entries: [string, number][] = [];
  map.forEach(prefix, (value, name) => entries.push([name, value]));
  return entries;
}

function sorted(map: ReadonlyMap<string, number>, prefix: string): [string, number][] {
  return [...map].filter(([name]) => name.startsWith(prefix)).sort(([left], [right]) => (left < right ? -1 : 1));
}
