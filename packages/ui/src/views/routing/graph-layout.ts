import { graphlib, layout } from '@dagrejs/dagre';

export interface Size {
  readonly width: number;
  readonly height: number;
}

/** An edge between the nodes at two different positions, with the size of its label. */
export interface LabelledEdge extends Size {
  readonly from: number;
  readonly to: number;
}

export interface Position {
  readonly x: number;
  readonly y: number;
}

/** The centres of nodes and labels, in the order in which they were given. */
interface Layout {
  readonly width: number;
  readonly height: number;
  readonly nodes: readonly Position[];
  readonly edges: readonly { readonly line: string; readonly label: Position }[];
}

/** Places a graph from left to right, or downwards. Nodes are numbers here, so that users' names never become keys of the library's objects. */
export function layOutBoxes(sizes: readonly Size[], edges: readonly LabelledEdge[], isDownwards = false): Layout {
  const size = {
    ...(isDownwards ? { rankdir: 'TB', nodesep: 12, ranksep: 40 } : { rankdir: 'LR', nodesep: 24, ranksep: 72 }),
    edgesep: 14,
    marginx: 16,
    marginy: 24,
    width: 0,
    height: 0,
  };
  const graph = new graphlib.Graph({ multigraph: true }).setGraph(size);
  const nodes = sizes.map(({ width, height }) => ({ width, height, x: 0, y: 0 }));
  const labels = edges.map(({ width, height }) => ({ width, height, labelpos: 'c', x: 0, y: 0, points: [] as Position[] }));
  for (const [position, node] of nodes.entries()) graph.setNode(String(position), node);
  for (const [position, { from, to }] of edges.entries()) graph.setEdge(String(from), String(to), labels[position], String(position));
  // The library writes its results into the objects above.
  layout(graph);
  const lines = labels.map((label) => ({ label, line: curveThrough(label.points) }));
  return { width: size.width, height: size.height, nodes, edges: lines };
}

/** An SVG path that rounds the corners between the points. */
function curveThrough(points: readonly Position[]): string {
  return points
    .map(({ x, y }, position) => {
      const next = points[position + 1];
      if (position === 0) return `M${x} ${y}`;
      return next === undefined ? `L${x} ${y}` : `Q${x} ${y} ${(x + next.x) / 2} ${(y + next.y) / 2}`;
    })
    .join('');
}
