import { expect, it } from 'vitest';
import { formatView, parseView, viewportShowing } from './viewport.ts';

const FRAME = { width: 800, height: 600 };
const START = { x: 0, y: 0, zoom: 1 };
const box = (x: number, width = 100) => ({ x, y: 100, width, height: 30 });

it('reads the view that it writes, and ignores any other text', () => {
  expect(parseView(formatView({ x: -10.4, y: 3, zoom: 0.91234 }))).toEqual({ x: -10, y: 3, zoom: 0.9123 });
  expect(parseView('0_0_0')?.zoom).toBeGreaterThan(0);
  expect(['', '1_2', 'a_b_c', '1_2_-1', '1e99_0_1'].flatMap((view) => parseView(view) ?? [])).toEqual([]);
});

it('moves no further than the subject needs', () => {
  expect(viewportShowing(START, FRAME, { subject: box(100) })).toEqual(START);
  expect(viewportShowing(START, FRAME, { subject: box(900) })).toEqual({ ...START, x: -212 });
});

it('shows the context only when it stays legible', () => {
  expect(viewportShowing(START, FRAME, { subject: box(600), context: box(600, 300) }).x).toBe(-112);
  expect(viewportShowing(START, FRAME, { subject: box(600), context: box(600, 3000) })).toEqual(START);
});

it('zooms in until names are legible, and out until the subject fits', () => {
  expect(viewportShowing({ ...START, zoom: 0.2 }, FRAME, { subject: box(100) }).zoom).toBe(11 / 12);
  expect(viewportShowing(START, FRAME, { subject: box(0, 1552) })).toMatchObject({ x: 12, zoom: 0.5 });
});
