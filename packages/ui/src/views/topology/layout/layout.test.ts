import type { XYPosition } from '@xyflow/system';
import { describe, expect, it } from 'vitest';
import { arrange, type PlainGraph, type Grid } from './arrange.ts';
import { extend } from './extend.ts';
import { GridCache } from './grid-cache.ts';
import { placeLabels, spotsAvoiding } from './labels.ts';
import { boundsOf, nextBox, place } from './place.ts';
import { routeOf } from './route.ts';
import { COMPACT, spacingToFill } from './spacing.ts';

function graphOf(...pairs: readonly string[]): PlainGraph {
  const links = pairs.map((pair) => ({ from: pair.split('>')[0]!, to: pair.split('>')[1]! }));
  return { nodes: Array.from(new Set(links.flatMap(({ from, to }) => [from, to])), (id) => ({ id, label: id })), links };
}

/** Each service is called by an earlier one. The further edges lead anywhere, so there are cycles. */
function randomPairs(services: number, edges: number, seed: number): string[] {
  const below = (limit: number): number => (seed = (seed * 48_271) % 2_147_483_647) % limit;
  const pairs = new Set(Array.from({ length: services - 1 }, (_, at) => `service-${below(at + 1)}>service-${at + 1}`));
  while (pairs.size < edges) pairs.add(`service-${below(services)}>service-${below(services)}`);
  return [...pairs];
}

const SEEDS = Array.from({ length: 20 }, (_, at) => at + 1);
const layoutOf = (grid: Grid) => place(new Map([['', grid]]));
const columnsOf = ({ cells }: Grid) => Object.fromEntries(cells.map(([id, column]) => [id, column]));
const countPlaces = ({ cells }: Grid) => new Set(cells.map(([, column, row]) => `${column} ${row}`)).size;

describe('arrange', () => {
  it('puts callers to the left of what they call', () => {
    const grid = arrange(graphOf('web>api', 'api>db', 'web>db', 'cron>db', 'db>db'));
    expect(columnsOf(grid)).toEqual({ web: 0, api: 1, cron: 1, db: 2 });
  });

  it('does not depend on the order of its input', () => {
    const pairs = randomPairs(44, 70, 1);
    expect(arrange(graphOf(...pairs.toReversed()))).toEqual(arrange(graphOf(...pairs)));
  });

  it.each<readonly [string, readonly string[]]>([
    ['a chain', Array.from({ length: 43 }, (_, at) => `service-${at}>service-${at + 1}`)],
    ['a star', Array.from({ length: 43 }, (_, at) => `gateway>service-${at}`)],
    ...SEEDS.map((seed) => [`mesh ${seed}`, randomPairs(44, 70, seed)] as const),
  ])('fits the 44 services of %s into the frame of a laptop with names of 11 px', (_, pairs) => {
    const grid = arrange(graphOf(...pairs));
    const { width, height } = boundsOf([...layoutOf(grid).boxes.values()]);
    expect(countPlaces(grid)).toBe(44);
    expect(12 * Math.min(1044 / width, 640 / height)).toBeGreaterThanOrEqual(11);
  });

  it('gives each of 500 services a place of its own, and copes with none', () => {
    expect(countPlaces(arrange(graphOf(...randomPairs(500, 3000, 1))))).toBe(500);
    expect(arrange(graphOf())).toEqual({ widths: [], cells: [] });
  });
});

describe('extend', () => {
  it('moves no service for a new one', () => {
    for (const seed of SEEDS) {
      const pairs = randomPairs(44, 70, seed);
      const before = extend(undefined, graphOf(...pairs));
      const after = extend(before, graphOf(...pairs, `service-${seed}>a-new-service-with-a-long-name`, 'new-caller>service-0'));
      expect(Object.fromEntries(layoutOf(after).boxes)).toMatchObject(Object.fromEntries(layoutOf(before).boxes));
      expect(countPlaces(after)).toBe(46);
    }
  });

  it('changes nothing for other edges, or for a service that is gone', () => {
    const grid = extend(undefined, graphOf('web>api', 'api>db'));
    expect(extend(grid, graphOf('db>web', 'web>api'))).toBe(grid);
    expect(extend(grid, graphOf('web>api'))).toBe(grid);
  });

  it('puts a new service behind its caller', () => {
    const grid = extend(extend(undefined, graphOf('web>api', 'api>db')), graphOf('web>api', 'api>db', 'web>auth'));
    expect(columnsOf(grid)['auth']).toBe(1);
  });

  it('arranges a mesh anew that has grown by much', () => {
    const grown = graphOf(...randomPairs(20, 25, 1));
    expect(extend(extend(undefined, graphOf('service-1>service-0')), grown)).toEqual(extend(undefined, grown));
  });
});

describe('GridCache', () => {
  const [small, larger] = [graphOf('web>api'), graphOf('web>api', 'edge>web')].map((graph) => new Map([['', graph]]));

  it('gives the same grid after a reload, until it is told to forget', () => {
    let text: string | null = null;
    const store = { getItem: () => text, setItem: (_: string, value: string) => void (text = value) };
    const memory = new GridCache(store);
    memory.gridsOf('mesh', small!);
    const grown = memory.gridsOf('mesh', larger!);
    expect(new GridCache(store).gridsOf('mesh', larger!)).toEqual(grown);
    memory.forget();
    expect(new GridCache(store).gridsOf('mesh', larger!)).not.toEqual(grown);
  });

  it('works with a full storage', () => {
    const setItem = (): never => {
      throw new Error('QuotaExceededError');
    };
    expect(new GridCache({ getItem: () => null, setItem }).gridsOf('mesh', small!).get('')?.cells).toHaveLength(2);
  });
});

describe('place', () => {
  it('frames open groups apart from each other, and leaves the rest where it was', () => {
    const grids = new Map(['', 'a', 'b', 'c'].map((name) => [name, arrange(graphOf(`${name}1>${name}2`, `${name}1>${name}3`))]));
    const { boxes, frames } = place(grids);
    const areas = [boundsOf(['1', '2', '3'].map((id) => boxes.get(id)!)), ...frames.values()];
    const overlaps = areas.flatMap((one, at) =>
      areas.slice(at + 1).filter((other) => {
        const both = boundsOf([one, other]);
        return both.width <= one.width + other.width && both.height <= one.height + other.height;
      }),
    );
    expect(overlaps).toEqual([]);
    expect(Object.fromEntries(boxes)).toMatchObject(Object.fromEntries(layoutOf(grids.get('')!).boxes));
  });

  it('leads an arrow key to the next box in its direction', () => {
    const { boxes } = layoutOf(arrange(graphOf('web>api', 'api>db')));
    const next = (from: string, dx: number) => nextBox(boxes, boxes.get(from)!, [dx, 0]);
    expect([next('web', 1), next('db', -1), next('db', 1)]).toEqual(['api', 'api', undefined]);
  });
});

describe('spacing', () => {
  const canvas = { width: 1030, height: 610 };
  const pairs = `shoppers>storefront storefront>cart storefront>checkout storefront>catalog storefront>recommendations catalog>postgres
    recommendations>catalog recommendations>redis cart>redis checkout>cart checkout>inventory checkout>payments checkout>shipping
    inventory>postgres analytics>postgres analytics>payments`.split(/\s+/);
  const shop = graphOf(...pairs);
  const grid = extend(undefined, shop);
  const { boxes, spacing } = place(new Map([['', grid]]), spacingToFill(grid, canvas));

  it('spreads a small mesh over the canvas', () => {
    const { width, height } = boundsOf([...boxes.values()]);
    expect(Math.min(width / canvas.width, height / canvas.height)).toBeGreaterThan(0.75);
    expect(Math.max(width / canvas.width, height / canvas.height)).toBeLessThanOrEqual(1);
  });

  it('leaves room for a label on each of its edges that covers no other edge', () => {
    const routes = shop.links.map(({ from, to }) => routeOf(boxes.get(from)!, boxes.get(to)!, spacing));
    const labels = placeLabels(routes, spotsAvoiding(routes));
    // A label with a rate and a latency measures about 40 by 26 pixels.
    const covers = (label: XYPosition, { x, y }: XYPosition) => Math.abs(x - label.x) < 20 && Math.abs(y - label.y) < 13;
    const covered = Array.from(labels.values(), (label) =>
      pairs.filter((_, at) => routes[at]!.trace().some((point) => covers(label, point))),
    );
    expect(covered).toEqual(pairs.map((pair) => [pair]));
  });

  it('stays the same when a new service adds a column', () => {
    const grown = extend(grid, graphOf(...pairs, 'postgres>a-new-service-with-a-long-name'));
    expect(grown.widths).toHaveLength(grid.widths.length + 1);
    expect(spacingToFill(grown, canvas)).toEqual(spacing);
  });

  it('is compact for a large mesh', () => {
    expect(spacingToFill(extend(undefined, graphOf(...randomPairs(200, 400, 1))), canvas)).toEqual(COMPACT);
  });
});

describe('routes', () => {
  const box = (column: number, row: number) => ({ x: 158 * column, y: 46 * row, width: 100, height: 28 });

  it('end at the near side of their destination, and at the right one within a column', () => {
    expect(routeOf(box(0, 0), box(1, 1))).toMatchObject({ end: { x: 158, y: 60 }, heading: 1 });
    expect(routeOf(box(3, 0), box(1, 1))).toMatchObject({ end: { x: 258, y: 60 }, heading: -1 });
    expect(routeOf(box(1, 0), box(1, 1))).toMatchObject({ end: { x: 258, y: 60 }, heading: -1 });
  });

  it('pass other columns between their rows', () => {
    const y = Number(/ ([\d.]+)H/.exec(routeOf(box(0, 1), box(3, 1)).path)?.[1]);
    expect(y).toBeGreaterThan(28);
    expect(y).toBeLessThan(46);
  });

  it('have labels that do not cover each other', () => {
    const spots = [0, 10, 40].map((y) => ({ x: 0, y }));
    expect(Object.fromEntries(placeLabels(['a', 'b', 'c'], () => spots))).toEqual({ a: spots[0], b: spots[2] });
  });
});
