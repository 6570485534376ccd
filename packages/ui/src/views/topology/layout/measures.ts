// The measures of the drawing, in pixels at a zoom of 1. They fit the font size of 12 px in styles/topology.css.

export const NODE_HEIGHT = 28;
/** The least distance from one row to the next. Long edges run in the space between two rows. */
export const ROW_PITCH = 46;
/** The least space between two columns, where edges bend and have their labels. */
export const COLUMN_GAP = 58;
export const LABEL = { width: 54, height: 29 };

const MIN_NODE_WIDTH = 84;
/** A name that needs more wraps into a second line. */
const MAX_NODE_WIDTH = 180;
const ICON_AND_PADDING = 35;

/** Estimates the width of a name in the widest of the usual fonts. Measuring it would make the layout depend on the browser. */
export function widthFor(name: string): number {
  const count = (letters: RegExp): number => name.match(letters)?.length ?? 0;
  const text = 7.5 * name.length - 3.3 * count(/[ijlftr .()-]/g) + 3.5 * count(/[mwA-Z]/g) + 5 * count(/\P{ASCII}/gu);
  return Math.min(MAX_NODE_WIDTH, Math.max(MIN_NODE_WIDTH, Math.ceil(text + ICON_AND_PADDING)));
}
