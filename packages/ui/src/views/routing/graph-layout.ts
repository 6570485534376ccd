import { graphlib, layout } from '@dagrejs/dagre';

export interface Size {
  readonly width: number;
  readonly height: number;
}

/** An edge between the nodes at two positions, with the size of its label. */
export interface LabelledEdge extends Size {
  readonly from: number;
  readonly to: number;
}

export interface Point {
  readonly x: number;
  readonly y: number;
}

/** The centres of nodes and labels, in the order in which they were given. */
export interface Layout {
  readonly width: number;
  readonly height: number;
  readonly nodes: readonly Point[];
  readonly edges: readonly { readonly line: string; readonly label: Point }[];
}

/** Places a graph in columns from left to right. Nodes are numbers here, so that users' names never become keys of the library's objects. */
export function layOut(sizes: readonly Size[], edges: readonly LabelledEdge[]): Layout {
  const size = { rankdir: 'LR', nodesep: 24, edgesep: 14, ranksep: 72, marginx: 16, marginy: 24, width: 0, height: 0 };
  const graph = new graphlib.Graph({ multigraph: true }).setGraph(size);
  const nodes = sizes.map(({ width, height }) => ({ width, height, x: 0, y: 0 }));
  const labels = edges.map(({ width, height }) => ({ width, height, labelpos: 'c', x: 0, y: 0, points: [] as Point[] }));
  for (const [position, node] of nodes.entries()) graph.setNode(String(position), node);
  for (const [position, { from, to }] of edges.entries()) graph.setEdge(String(from), String(to), labels[position], String(position));
  // The library writes its results into the objects above.
  layout(graph);
  const lines = edges.map(({ from, to }, position) => {
    const label = labels[position]!;
    return { label, line: curveThrough(from === to ? loopBelow(nodes[from]!, label) : label.points) };
  });
  return { width: size.width, height: size.height, nodes, edges: lines };
}

/** The library puts the label of a loop below its node, but the points of the line elsewhere. */
function loopBelow({ x, y, width, height }: Point & Size, label: Point): Point[] {
  const [left, right, bottom] = [x - width / 4, x + width / 4, y + height / 2];
  return [
    { x: right, y: bottom },
    { x: right, y: label.y },
    { x: left, y: label.y },
    { x: left, y: bottom },
  ];
}

/** An SVG path that rounds the corners between the points. */
function curveThrough(points: readonly Point[]): string {
  return points
    .map(({ x, y }, position) => {
      const next = points[position + 1];
      if (position === 0) return `M${x} ${y}`;
      return next === undefined ? `L${x} ${y}` : `Q${x} ${y} ${(x + next.x) / 2} ${(y + next.y) / 2}`;
    })
    .join('');
}
