import type { XYPosition } from '@xyflow/system';
import { LABEL } from './measures.ts';
import type { Route } from './route.ts';

/** Returns a function that sorts a route's label spots by how much of the other routes they would cover, the least first. */
export function spotsAvoiding(routes: readonly Route[]): (route: Route) => XYPosition[] {
  // The points are grouped into vertical strips as wide as a label, so each spot is compared with only two strips.
  const stripOf = (x: number): number => Math.floor(x / LABEL.width);
  const points = routes.flatMap((route) => route.trace().map(({ x, y }) => ({ x, y, route })));
  const strips = Map.groupBy(points, ({ x }) => stripOf(x));
  const measureCovered = (spot: XYPosition, own: Route): number => {
    const left = stripOf(spot.x - LABEL.width / 2);
    let covered = 0;
    for (const strip of [left, left + 1])
      for (const point of strips.get(strip) ?? []) if (point.route !== own) covered += overlapOf(spot, point);
    return covered;
  };
  return (route) =>
    route
      .spots()
      .map((spot) => ({ spot, covered: measureCovered(spot, route) }))
      .sort((a, b) => a.covered - b.covered)
      .map(({ spot }) => spot);
}

/** Gives each label, in order, the first of its spots that no earlier label covers. A label without one is left out. */
export function placeLabels<Item>(items: readonly Item[], spotsOf: (item: Item) => readonly XYPosition[]): Map<Item, XYPosition> {
  const placed = new Map<Item, XYPosition>();
  const isFree = ({ x, y }: XYPosition): boolean =>
    [...placed.values()].every((other) => Math.abs(other.x - x) >= LABEL.width || Math.abs(other.y - y) >= LABEL.height);
  for (const item of items) {
    const spot = spotsOf(item).find(isFree);
    if (spot !== undefined) placed.set(item, spot);
  }
  return placed;
}

/** A point counts less towards the sides of a label, because most labels are narrower than the room that is reserved for them. */
function overlapOf(label: XYPosition, { x, y }: XYPosition): number {
  return Math.abs(y - label.y) < LABEL.height / 2 ? Math.max(0, LABEL.width / 2 - Math.abs(x - label.x)) : 0;
}
