import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { LABEL_SIZE, layOut, NODE_SIZE, type Point } from './graph-layout.ts';
import type { Tone } from './values.tsx';

interface Box {
  readonly id: string;
  readonly title: string;
  readonly detail: string;
  readonly tone?: Tone;
  readonly isSelected?: boolean;
}

export interface GraphNode extends Box {
  readonly href?: string | undefined;
}

export interface GraphEdge extends Box {
  readonly from: string;
  readonly to: string;
  readonly onSelect?: () => void;
}

const MAX_HEIGHT_SHARE = 0.7;
const TONES: readonly Tone[] = ['good', 'warn', 'bad', 'plain'];

/** Draws the lines in SVG, and nodes and labels as links and buttons above them, which keyboards and screen readers can use. */
export function Graph({ label, nodes, edges }: { label: string; nodes: readonly GraphNode[]; edges: readonly GraphEdge[] }) {
  const positions = new Map(nodes.map(({ id }, position) => [id, position]));
  const ends = edges.map(({ from, to }) => [positions.get(from) ?? 0, positions.get(to) ?? 0] as const);
  // The layout is computed again only when nodes or edges change, so that new counts move nothing.
  const { width, height, ...placed } = useMemo(() => layOut(nodes.length, ends), [nodes.length, ends.join()]);
  const titleOf = (id: string) => nodes[positions.get(id) ?? 0]?.title;
  return (
    <Frame label={label} width={width} height={height}>
      <svg width={width} height={height} aria-hidden="true">
        {TONES.map((tone) => (
          <marker
            id={`arrow-${tone}`}
            class={tone}
            viewBox="0 0 10 10"
            refX={9}
            refY={5}
            markerUnits="userSpaceOnUse"
            markerWidth={9}
            markerHeight={9}
            orient="auto"
          >
            <path d="M0 0L10 5L0 10z" />
          </marker>
        ))}
        {edges.map(({ id, tone = 'plain', onSelect }, position) => (
          <path key={id} class={`line ${tone}`} d={placed.edges[position]?.line} marker-end={`url(#arrow-${tone})`} onClick={onSelect} />
        ))}
      </svg>
      {nodes.map((node, position) => {
        const box = boxProps('node', node, NODE_SIZE, placed.nodes[position]);
        return node.href === undefined ? <div key={node.id} {...box} /> : <a key={node.id} href={node.href} {...box} />;
      })}
      {edges.map((edge, position) => {
        const box = {
          ...boxProps('label', edge, LABEL_SIZE, placed.edges[position]?.label),
          'aria-label': `${titleOf(edge.from)} to ${titleOf(edge.to)}: ${edge.title} ${edge.detail}`,
        };
        return edge.onSelect === undefined ? (
          <div key={edge.id} role="img" {...box} />
        ) : (
          <button key={edge.id} type="button" aria-pressed={edge.isSelected} onClick={edge.onSelect} {...box} />
        );
      })}
    </Frame>
  );
}

/** Scrolls a drawing that is too large, or shrinks it on request. */
function Frame({ label, width, height, children }: { label: string; width: number; height: number; children: ComponentChildren }) {
  const frame = useRef<HTMLDivElement>(null);
  const [isShrunk, setShrunk] = useState(false);
  const [zoom, setZoom] = useState(1);
  useLayoutEffect(() => {
    const measure = (): void =>
      setZoom(Math.min(1, (frame.current?.clientWidth ?? width) / width, (MAX_HEIGHT_SHARE * innerHeight) / height));
    measure();
    addEventListener('resize', measure);
    return () => removeEventListener('resize', measure);
  }, [width, height]);
  return (
    <>
      <div ref={frame} class="card graph" style={{ maxHeight: `${100 * MAX_HEIGHT_SHARE}vh` }} role="group" aria-label={label} tabIndex={0}>
        <div style={{ width: `${width}px`, height: `${height}px`, zoom: isShrunk ? zoom : 1 }}>{children}</div>
      </div>
      {zoom < 1 && (
        <div class="row end">
          <button type="button" onClick={() => setShrunk(!isShrunk)}>
            {isShrunk ? 'Actual size' : 'Show all'}
          </button>
        </div>
      )}
    </>
  );
}

function boxProps(kind: string, box: Box, { width, height }: { width: number; height: number }, { x, y }: Point = { x: 0, y: 0 }) {
  return {
    class: `${kind} ${box.tone ?? 'plain'}${box.isSelected ? ' selected' : ''}`,
    style: { left: `${x - width / 2}px`, top: `${y - height / 2}px`, width: `${width}px`, height: `${height}px` },
    title: `${box.title}\n${box.detail}`,
    children: (
      <>
        <strong>{box.title}</strong> <small>{box.detail}</small>
      </>
    ),
  };
}
