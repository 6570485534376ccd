import type { Rect } from '@xyflow/system';
import { useEffect, useLayoutEffect, useRef } from 'preact/hooks';
import { parameter } from '../../api/location.ts';
import type { Camera } from './camera.ts';
import { boundsOf } from './layout/place.ts';
import { groupId } from './scene.ts';
import type { View } from './view.ts';

/** Edges within the last column bend out to its right. */
const ROOM_FOR_ARCS = 12;

interface Framed {
  readonly camera: Camera;
  readonly view: View;
  /** The boxes of the nodes that are drawn. */
  readonly boxes: ReadonlyMap<string, Rect>;
  readonly found: ReadonlySet<string> | undefined;
  readonly selected: string | undefined;
}

/**
 * Moves the camera when the user asks for something else: to a selection, to what a search has found, to groups that were just opened, or
 * back to the whole. Changes of the figures never move it.
 *
 * @returns the function that shows the whole drawing
 */
export function useFraming({ camera, view, boxes, found, selected }: Framed): () => void {
  const { scene, layout, groups, arrangement } = view;
  const [address, search] = [parameter('view'), parameter('find')];
  const whole = (): Rect => {
    const bounds = boundsOf([...boxes.values(), ...layout.frames.values()]);
    return { ...bounds, width: bounds.width + ROOM_FOR_ARCS };
  };
  const showAll = (): void => camera.fit(whole());
  const boxesOf = (ids: readonly string[]): Rect[] =>
    ids.flatMap((id) => boxes.get(id) ?? boxes.get(groupId(groups.of.get(id) ?? '')) ?? []);

  const showSubject = (opened: readonly Rect[]): boolean => {
    const links = scene.links.filter(({ id, from, to }) => [id, from, to].includes(selected ?? ''));
    const ends = boxesOf(links.flatMap(({ from, to }) => [from, to]));
    const [subject] = [boxesOf(selected === undefined ? [] : [selected]), ends, opened, boxesOf([...(found ?? [])])].filter(
      ({ length }) => length > 0,
    );
    if (subject !== undefined) camera.reveal({ subject: boundsOf(subject), context: boundsOf([...subject, ...ends]), whole: whole() });
    return subject !== undefined;
  };

  const now = {
    address,
    arrangement,
    frames: layout.frames,
    request: JSON.stringify([arrangement, selected, [...layout.frames.keys()], search]),
  };
  const last = useRef<typeof now | undefined>(undefined);
  useLayoutEffect(() => {
    const before = last.current;
    last.current = now;
    // A link or the history has brought another view. The camera's own changes of the address do not count.
    const hasJumped = before?.address !== address && camera.follow(address);
    if (hasJumped ? camera.isManual : before?.request === now.request) return;
    const isNewDrawing = before?.arrangement !== arrangement;
    if (isNewDrawing) showAll();
    const opened = [...layout.frames].flatMap(([name, frame]) => (isNewDrawing || before.frames.has(name) ? [] : frame));
    if (!showSubject(opened) && !camera.isManual) showAll();
  }, [now.request, address]);

  useEffect(() => {
    const refit = (): void => void (camera.isManual || selected !== undefined || showAll());
    addEventListener('resize', refit);
    return () => removeEventListener('resize', refit);
  });
  return showAll;
}
