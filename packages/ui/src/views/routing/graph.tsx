import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { Tone } from '../../components/values.tsx';
import { layOutBoxes, type Position, type Size } from './graph-layout.ts';

interface Box {
  readonly id: string;
  readonly title: string;
  readonly details: readonly string[];
  readonly tone?: Tone;
}

export interface BoxNode extends Box {
  readonly href: string;
}

export interface BoxEdge extends Box {
  readonly from: string;
  readonly to: string;
}

const LINE_TONES: readonly Tone[] = ['plain', 'warn'];
/** The styles give the nodes another size in such a window, so the drawing is laid out again when this changes. */
const NARROW = '(max-width: 50rem)';
const UNMEASURED: Size = { width: 100, height: 40 };

/**
 * Draws the lines in SVG, and nodes and labels as elements above them, which keyboards and screen readers can use. The browser sizes each box
 * for its text, and the layout follows, so no text is cut.
 */
export function BoxGraph({ label, nodes, edges }: { label: string; nodes: readonly BoxNode[]; edges: readonly BoxEdge[] }) {
  const [boxes, sizes] = useSizes([...nodes, ...edges].map(({ id }) => id).join('\n'));
  const positions = new Map(nodes.map(({ id }, position) => [id, position]));
  const nodeSizes = nodes.map((_, position) => sizes[position] ?? UNMEASURED);
  const labels = edges.map(({ from, to }, position) => ({
    from: positions.get(from) ?? 0,
    to: positions.get(to) ?? 0,
    ...(sizes[nodes.length + position] ?? UNMEASURED),
  }));
  const isNarrow = matchMedia(NARROW).matches;
  const { width, height, ...placed } = useMemo(
    () => layOutBoxes(nodeSizes, labels, isNarrow),
    [JSON.stringify([nodeSizes, labels]), isNarrow],
  );
  const titleOf = (id: string) => nodes[positions.get(id) ?? 0]?.title;
  return (
    <div class="card chain" role="group" aria-label={label} tabIndex={0}>
      <div ref={boxes} style={{ width: `${width}px`, height: `${height}px` }}>
        <svg width={width} height={height} aria-hidden="true">
          {LINE_TONES.map((tone) => (
            <marker id={`chain-${tone}`} class={tone} viewBox="0 0 10 10" refX={9} refY={5} markerWidth={6} markerHeight={6} orient="auto">
              <path d="M0 0L10 5L0 10z" />
            </marker>
          ))}
          {edges.map(({ id, tone = 'plain' }, position) => (
            <path key={id} class={`line ${tone}`} d={placed.edges[position]?.line} marker-end={`url(#chain-${tone})`} />
          ))}
        </svg>
        {nodes.map((node, position) => (
          <a key={node.id} href={node.href} {...boxProps('node', node, placed.nodes[position], nodeSizes[position])} />
        ))}
        {edges.map((edge, position) => (
          <div
            key={edge.id}
            role="img"
            aria-label={`${titleOf(edge.from)} to ${titleOf(edge.to)}: ${edge.title} ${edge.details.join(' ')}`}
            {...boxProps('label', edge, placed.edges[position]?.label, labels[position])}
          />
        ))}
      </div>
    </div>
  );
}

/** Follows the sizes of the boxes in an element. `ids` changes when boxes come or go. */
function useSizes(ids: string) {
  const parent = useRef<HTMLDivElement>(null);
  const [sizes, setSizes] = useState<readonly Size[]>([]);
  useLayoutEffect(() => {
    const boxes = [...(parent.current?.querySelectorAll<HTMLElement>('.node, .label') ?? [])];
    const read = (): void => setSizes(boxes.map(({ offsetWidth, offsetHeight }) => ({ width: offsetWidth, height: offsetHeight })));
    const observer = new ResizeObserver(read);
    for (const box of boxes) observer.observe(box);
    read();
    return () => observer.disconnect();
  }, [ids]);
  return [parent, sizes] as const;
}

function boxProps(
  kind: string,
  { title, details, tone = 'plain' }: Box,
  { x, y }: Position = { x: 0, y: 0 },
  { width, height } = UNMEASURED,
) {
  return {
    class: `${kind} ${tone}`,
    style: { left: `${Math.round(x - width / 2)}px`, top: `${Math.round(y - height / 2)}px` },
    children: (
      <>
        <strong>{title}</strong>
        {details.map((detail) => (
          <small> {detail}</small>
        ))}
      </>
    ),
  };
}
