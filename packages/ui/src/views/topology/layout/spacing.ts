import { clamp, type Dimensions } from '@xyflow/system';
import type { StoredGrid } from './extend.ts';
import { COLUMN_GAP, NODE_HEIGHT, ROW_PITCH } from './measures.ts';

export interface Spacing {
  readonly columnGap: number;
  readonly rowPitch: number;
}

export const COMPACT: Spacing = { columnGap: COLUMN_GAP, rowPitch: ROW_PITCH };
/** With more space than this, a few services would no longer look like one graph. */
const WIDEST: Spacing = { columnGap: 200, rowPitch: 140 };

/** Returns the spacing at which a grid fills the canvas. Cells that were added later do not count, so a new service moves no other. */
export function spacingToFill({ widths, cells, arranged }: StoredGrid, canvas: Dimensions): Spacing {
  const original = cells.slice(0, arranged);
  const lastColumn = Math.max(0, ...original.map(([, column]) => column));
  const lastRow = Math.max(0, ...original.map(([, , row]) => row));
  const freeWidth = widths.slice(0, lastColumn + 1).reduce((free, width) => free - width, canvas.width);
  return {
    columnGap: clamp(Math.floor(freeWidth / Math.max(1, lastColumn)), COMPACT.columnGap, WIDEST.columnGap),
    rowPitch: clamp(Math.floor((canvas.height - NODE_HEIGHT) / Math.max(1, lastRow)), COMPACT.rowPitch, WIDEST.rowPitch),
  };
}
