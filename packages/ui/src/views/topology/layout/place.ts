import type { Rect } from '@xyflow/system';
import type { Grid } from './arrange.ts';
import { NODE_HEIGHT } from './measures.ts';
import { COMPACT, type Spacing } from './spacing.ts';

export interface Placement {
  readonly boxes: ReadonlyMap<string, Rect>;
  /** The frame around the members of each open group. */
  readonly frames: ReadonlyMap<string, Rect>;
  readonly spacing: Spacing;
}

const FRAME_PADDING = { side: 20, top: 40, bottom: 16 };
/** The rows between two grids, which leave room for a frame and its title. */
const ROWS_BETWEEN = 2;

/** Turns cells into boxes. The grid named '' is at the top, and those of open groups fill shelves below it. All share the same rows. */
export function place(grids: ReadonlyMap<string, Grid>, spacing = COMPACT): Placement {
  const { columnGap, rowPitch } = spacing;
  const [boxes, frames] = [new Map<string, Rect>(), new Map<string, Rect>()];
  // Grids are wider than high, so there are more shelves than grids on one.
  const perShelf = Math.round(Math.sqrt(0.6 * (grids.size - 1)));
  let [left, topRow, nextShelfRow] = [0, 0, 0];
  for (const [name, { widths, cells }] of grids) {
    const starts = [left];
    for (const width of widths) starts.push(starts.at(-1)! + width + columnGap);
    for (const [id, column, row] of cells)
      boxes.set(id, { x: starts[column]!, y: (topRow + row) * rowPitch, width: widths[column]!, height: NODE_HEIGHT });
    if (name !== '') frames.set(name, frameAround(boundsOf(cells.map(([id]) => boxes.get(id)!))));
    nextShelfRow = Math.max(nextShelfRow, ...cells.map(([, , row]) => topRow + row + 1 + ROWS_BETWEEN));
    left = starts.at(-1)! + columnGap;
    if (name === '' || frames.size % perShelf === 0) [left, topRow] = [0, nextShelfRow];
  }
  return { boxes, frames, spacing };
}

function frameAround({ x, y, width, height }: Rect): Rect {
  const { side, top, bottom } = FRAME_PADDING;
  return { x: x - side, y: y - top, width: width + 2 * side, height: height + top + bottom };
}

export function boundsOf(boxes: readonly Rect[]): Rect {
  if (boxes.length === 0) return { x: 0, y: 0, width: 1, height: 1 };
  const [x, y] = [Math.min(...boxes.map((box) => box.x)), Math.min(...boxes.map((box) => box.y))];
  const [right, bottom] = [Math.max(...boxes.map((box) => box.x + box.width)), Math.max(...boxes.map((box) => box.y + box.height))];
  return { x, y, width: right - x, height: bottom - y };
}

/** Returns the box that an arrow key leads to. One straight ahead wins over a nearer one to the side. */
export function nextBox(boxes: ReadonlyMap<string, Rect>, from: Rect, [dx, dy]: readonly [number, number]): string | undefined {
  let best: { id?: string; cost: number } = { cost: Infinity };
  for (const [id, { x, y }] of boxes) {
    const ahead = dx * (x - from.x) + dy * (y - from.y);
    const cost = ahead + 2 * Math.abs(dy * (x - from.x) + dx * (y - from.y));
    if (ahead > 0 && cost < best.cost) best = { id, cost };
  }
  return best.id;
}
