import type { Rect, XYPosition } from '@xyflow/system';
import { COLUMN_GAP, ROW_PITCH } from './measures.ts';

/** The way of an edge. It depends on nothing but its two boxes, so it stays when other edges come and go. */
export interface Route {
  /** The data of an SVG path. */
  readonly path: string;
  readonly end: XYPosition;
  /** It is 1 when the edge arrives heading right, and -1 when heading left. */
  readonly heading: number;
  /** The places for its label, the best first. */
  readonly spots: readonly XYPosition[];
}

const LABEL = { width: 54, height: 29 };
const SPOT_SHARES = [0.7, 0.5, 0.9, 0.3, 0.1];
/** The line ends this far before its box, where the arrowhead begins. */
const HEAD_LENGTH = 6;

export function routeOf(from: Rect, to: Rect): Route {
  const heading = to.x > from.x ? 1 : -1;
  const [start, end] = [sideOf(from, heading), sideOf(to, -heading)];
  const distance = heading * (end.x - start.x);
  if (distance < COLUMN_GAP / 2) return arcOf(sideOf(from, 1), sideOf(to, 1));
  const last = { x: end.x - heading * HEAD_LENGTH, y: end.y };
  if (distance < 2 * COLUMN_GAP) return { path: `M${start.x} ${start.y}${curve(start, last)}`, end, heading, spots: spotsOn(start, end) };

  // A long edge runs between two rows, and so passes behind no box. The edges to one box share a lane, and the next column's have another.
  const lane = ROW_PITCH / 2 - (Math.round(to.x / (3 * COLUMN_GAP)) % 2 === 0 ? 2 : 5);
  const y = end.y + (start.y > end.y ? lane : -lane);
  const [entry, exit] = [
    { x: start.x + heading * COLUMN_GAP, y },
    { x: end.x - heading * COLUMN_GAP, y },
  ];
  const path = `M${start.x} ${start.y}${curve(start, entry)}H${exit.x}${curve(exit, last)}`;
  return { path, end, heading, spots: [...spotsOn(start, entry), ...spotsOn(exit, end)] };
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

function sideOf({ x, y, width, height }: Rect, side: number): XYPosition {
  return { x: side > 0 ? x + width : x, y: y + height / 2 };
}

/** Joins two boxes of one column, or a box with itself, on their right side. */
function arcOf(from: XYPosition, to: XYPosition): Route {
  const opening = from.y === to.y ? 8 : 0;
  const [startY, end] = [from.y - opening, { x: to.x, y: to.y + opening }];
  const x = Math.max(from.x, to.x) + COLUMN_GAP / 2;
  const path = `M${from.x} ${startY}C${x} ${startY} ${x} ${end.y} ${end.x + HEAD_LENGTH} ${end.y}`;
  return { path, end, heading: -1, spots: spotsOn(from, { x: to.x + COLUMN_GAP, y: to.y }) };
}

function curve(from: XYPosition, to: XYPosition): string {
  const x = (from.x + to.x) / 2;
  return `C${x} ${from.y} ${x} ${to.y} ${to.x} ${to.y}`;
}

function spotsOn(from: XYPosition, to: XYPosition): XYPosition[] {
  return SPOT_SHARES.map((share) => ({ x: (from.x + to.x) / 2, y: Math.round(from.y + share * (to.y - from.y)) }));
}
