import { clamp, type Rect, type XYPosition } from '@xyflow/system';
import { COLUMN_GAP, LABEL, NODE_HEIGHT } from './measures.ts';
import { COMPACT } from './spacing.ts';

/** The course of an edge. It does not depend on other edges, so it stays in place when they come and go. */
export interface Route {
  /** The data of an SVG path. */
  readonly path: string;
  readonly end: XYPosition;
  /** It is 1 when the edge arrives heading right, and -1 when heading left. */
  readonly heading: number;
  /** Returns the places for its label, the best first. */
  readonly spots: () => XYPosition[];
  /** Returns closely spaced points along the whole line. */
  readonly trace: () => XYPosition[];
}

/** A cubic Bézier curve that is horizontal at both ends. */
interface Curve {
  readonly from: XYPosition;
  readonly to: XYPosition;
  /** The horizontal position of both control points. */
  readonly controlX: number;
}

const SPOT_SHARES = [0.5, 0.6, 0.4, 0.7, 0.3, 0.75, 0.25, 0.8, 0.2];
const TRACE_STEP = 8;
/** The line ends this far before its box, where the arrowhead begins. */
const HEAD_LENGTH = 6;
/** A label stays this far from the boxes where it can, so that the arrowhead remains visible. */
const LABEL_CLEARANCE = 10;

export function routeOf(from: Rect, to: Rect, { columnGap, rowPitch } = COMPACT): Route {
  const heading = to.x > from.x ? 1 : -1;
  const [start, end] = [sideOf(from, heading), sideOf(to, -heading)];
  const distance = heading * (end.x - start.x);
  if (distance < columnGap / 2) return arcOf(sideOf(from, 1), sideOf(to, 1));
  const last = { x: end.x - heading * HEAD_LENGTH, y: end.y };
  if (distance < 2 * columnGap) {
    const bend = curve(start, last);
    return { path: `M${start.x} ${start.y}${draw(bend)}`, end, heading, spots: () => spotsOn(start, end), trace: () => trace(bend) };
  }

  // A long edge runs between two rows, and so passes behind no box. The edges to one box share a lane, and the next column's have another.
  const lane = rowPitch / 2 - (Math.round(to.x / (columnGap + 2 * COLUMN_GAP)) % 2 === 0 ? 2 : 5);
  const y = end.y + (start.y > end.y ? lane : -lane);
  const [entry, exit] = [
    { x: start.x + heading * columnGap, y },
    { x: end.x - heading * columnGap, y },
  ];
  const [leaving, arriving] = [curve(start, entry), curve(exit, last)];
  const laneFitsLabel = 2 * lane > NODE_HEIGHT + LABEL.height;
  return {
    path: `M${start.x} ${start.y}${draw(leaving)}H${exit.x}${draw(arriving)}`,
    end,
    heading,
    spots: () => [...(laneFitsLabel ? spotsOn(entry, exit) : []), ...spotsOn(start, entry), ...spotsOn(exit, end)],
    trace: () => [leaving, curve(entry, exit), arriving].flatMap(trace),
  };
}

function sideOf({ x, y, width, height }: Rect, side: number): XYPosition {
  return { x: side > 0 ? x + width : x, y: y + height / 2 };
}

/** Joins two boxes of one column, or a box with itself, on their right side. */
function arcOf(from: XYPosition, to: XYPosition): Route {
  const opening = from.y === to.y ? 8 : 0;
  const start = { x: from.x, y: from.y - opening };
  const end = { x: to.x, y: to.y + opening };
  const arc = curve(start, { x: end.x + HEAD_LENGTH, y: end.y }, Math.max(from.x, to.x) + COLUMN_GAP / 2);
  const spots = () => spotsOn(from, { x: to.x + COLUMN_GAP, y: to.y });
  return { path: `M${start.x} ${start.y}${draw(arc)}`, end, heading: -1, spots, trace: () => trace(arc) };
}

function curve(from: XYPosition, to: XYPosition, controlX = (from.x + to.x) / 2): Curve {
  return { from, to, controlX };
}

function draw({ from, to, controlX }: Curve): string {
  return `C${controlX} ${from.y} ${controlX} ${to.y} ${to.x} ${to.y}`;
}

function pointOn({ from, to, controlX }: Curve, share: number): XYPosition {
  const rest = 1 - share;
  return {
    x: rest ** 3 * from.x + 3 * rest * share * controlX + share ** 3 * to.x,
    y: from.y + share ** 2 * (3 - 2 * share) * (to.y - from.y),
  };
}

function trace(bend: Curve): XYPosition[] {
  const steps = Math.ceil(Math.hypot(bend.to.x - bend.from.x, bend.to.y - bend.from.y) / TRACE_STEP);
  return Array.from({ length: steps }, (_, step) => pointOn(bend, step / steps));
}

/** Returns places along the curve between two points, moved towards the middle where a label would reach beyond either end. */
function spotsOn(from: XYPosition, to: XYPosition): XYPosition[] {
  const bend = curve(from, to);
  const slack = Math.max(0, (Math.abs(to.x - from.x) - LABEL.width) / 2 - LABEL_CLEARANCE);
  return SPOT_SHARES.map((share) => {
    const { x, y } = pointOn(bend, share);
    return { x: Math.round(clamp(x, bend.controlX - slack, bend.controlX + slack)), y: Math.round(y) };
  });
}
