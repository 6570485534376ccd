import { clamp, type Dimensions, type Rect, type Viewport } from '@xyflow/system';

export const MIN_ZOOM = 0.05;
export const MAX_ZOOM = 2.5;
export const MAX_FITTED_ZOOM = 1.2;
/** At this zoom, names are 11 px high. */
const LEGIBLE_ZOOM = 11 / 12;
const MARGIN = 12;

export function formatView({ x, y, zoom }: Viewport): string {
  return `${Math.round(x)}_${Math.round(y)}_${Number(zoom.toFixed(4))}`;
}

export function parseView(view: string): Viewport | undefined {
  const [x, y, zoom] = /^(-?\d{1,7})_(-?\d{1,7})_(\d(?:\.\d+)?)$/.exec(view)?.slice(1).map(Number) ?? [];
  if (x === undefined || y === undefined || zoom === undefined) return undefined;
  return { x, y, zoom: clamp(zoom, MIN_ZOOM, MAX_ZOOM) };
}

/** What must come into view, what should if it fits too, and the drawing that both are part of. */
export interface RevealTarget {
  readonly subject: Rect;
  readonly context?: Rect;
  readonly whole?: Rect;
}

/** Returns the viewport nearest to the current one that shows the whole subject, legibly if it can. */
export function viewportShowing(
  current: Viewport,
  frame: Dimensions,
  { subject, context = subject, whole = context }: RevealTarget,
): Viewport {
  const fitting = ({ width, height }: Rect): number => Math.min((frame.width - 2 * MARGIN) / width, (frame.height - 2 * MARGIN) / height);
  const wanted = Math.max(current.zoom, LEGIBLE_ZOOM);
  const shown = fitting(context) >= wanted ? context : subject;
  const zoom = Math.max(MIN_ZOOM, Math.min(wanted, fitting(shown)));
  const offsetAlong = (axis: 'x' | 'y', size: 'width' | 'height'): number => {
    const limitsOf = (box: Rect) => [MARGIN - box[axis] * zoom, frame[size] - MARGIN - (box[axis] + box[size]) * zoom] as const;
    const [[least, most], [start, end]] = [limitsOf(shown), limitsOf(whole)];
    // Another zoom moves everything anyway. The subject then goes to the centre, as far as that leaves no part of the frame empty.
    const centred = start < end ? (start + end) / 2 : clamp((least + most) / 2, end, start);
    return clamp(zoom === current.zoom ? current[axis] : centred, least, most);
  };
  return { x: offsetAlong('x', 'width'), y: offsetAlong('y', 'height'), zoom };
}
