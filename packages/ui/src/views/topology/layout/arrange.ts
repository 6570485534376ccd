// A layered layout after Sugiyama, Tagawa and Toda, on a grid and without dummy nodes, which keeps it fast for thousands of edges.
import { COLUMN_GAP, ROW_PITCH, widthFor } from './measures.ts';

export interface PlainGraph {
  readonly nodes: readonly { readonly id: string; readonly label: string }[];
  readonly links: readonly { readonly from: string; readonly to: string }[];
}

export type Cell = readonly [id: string, column: number, row: number];

export interface Grid {
  /** The width of each column. */
  readonly widths: readonly number[];
  readonly cells: readonly Cell[];
}

interface Vertex {
  readonly id: string;
  readonly width: number;
  readonly callers: Vertex[];
  readonly callees: Vertex[];
  depth: number;
  row: number;
}

/** The shape of the frame in a laptop's window. A drawing may always be as wide as that frame, and larger ones keep its proportions. */
const FRAME = { width: 1116, rows: 15, aspect: 1.6 };
const DENSE_LINKS_PER_NODE = 3;
const MIN_ROWS = 8;
const SPREADING_SWEEPS = 12;
const ALIGNING_SWEEPS = 2;
/** How far the last sweeps pull a vertex from its even share of the column towards its neighbours. */
const ALIGNMENT = 0.6;

/** Puts callers to the left of what they call, and neighbours into nearby rows. The order of the graph's lists makes no difference. */
export function arrange(graph: PlainGraph): Grid {
  const vertices = verticesOf(graph);
  const capacity = Math.max(MIN_ROWS, Math.ceil(2.1 * Math.sqrt(vertices.length)));
  const maxWidth = Math.max(FRAME.width, capacity * ROW_PITCH * FRAME.aspect);
  const columns = mergeToFit(spill(layersOf(vertices), capacity), capacity, maxWidth);
  assignRows(columns, Math.min(capacity, Math.ceil(1.3 * Math.max(0, ...columns.map(({ length }) => length)))));
  const taken = vertices.map(({ row }) => row);
  const top = Math.min(...taken);
  // A dense graph leaves every second row to its edges, when the frame has room for that.
  const isDense = graph.links.length > DENSE_LINKS_PER_NODE * vertices.length;
  const stretch = isDense && 2 * (Math.max(...taken) - top) < FRAME.rows ? 2 : 1;
  return {
    widths: columns.map(widthOf),
    cells: columns.flatMap((column, at) => column.map(({ id, row }): Cell => [id, at, (row - top) * stretch])),
  };
}

/** Returns the ids in each layer of a graph, for a drawing that has no grid. */
export function layerIds(graph: PlainGraph): string[][] {
  return layersOf(verticesOf(graph)).map((layer) => layer.map(({ id }) => id));
}

function verticesOf({ nodes, links }: PlainGraph): Vertex[] {
  const vertices = nodes
    .map(({ id, label }): Vertex => ({ id, width: widthFor(label), callers: [], callees: [], depth: 0, row: 0 }))
    .sort((a, b) => (a.id < b.id ? -1 : 1));
  const byId = new Map(vertices.map((vertex) => [vertex.id, vertex]));
  for (const { from, to } of links.toSorted((a, b) => ((a.from === b.from ? a.to < b.to : a.from < b.from) ? -1 : 1))) {
    if (from === to) continue;
    byId.get(from)!.callees.push(byId.get(to)!);
    byId.get(to)!.callers.push(byId.get(from)!);
  }
  return vertices;
}

/** A vertex lies behind its deepest caller. A cycle is entered at the vertex that waits for the fewest callers. */
function layersOf(vertices: readonly Vertex[]): Vertex[][] {
  const waiting = new Map(vertices.map((vertex) => [vertex, vertex.callers.length]));
  const ready = vertices.filter(({ callers }) => callers.length === 0);
  while (waiting.size > 0) {
    const vertex = ready.pop() ?? [...waiting].reduce((best, each) => (each[1] < best[1] ? each : best))[0];
    waiting.delete(vertex);
    for (const callee of vertex.callees.filter((each) => waiting.has(each))) {
      callee.depth = Math.max(callee.depth, vertex.depth + 1);
      waiting.set(callee, waiting.get(callee)! - 1);
      if (waiting.get(callee) === 0) ready.push(callee);
    }
  }
  // A service without callers moves up to its nearest callee, which shortens its edges.
  for (const vertex of vertices.filter(({ callers, callees }) => callers.length === 0 && callees.length > 0))
    vertex.depth = Math.min(...vertex.callees.map(({ depth }) => depth)) - 1;
  return [...Map.groupBy(vertices, ({ depth }) => depth)].sort(([a], [b]) => a - b).map(([, layer]) => layer);
}

/** Moves what a layer cannot hold into the next one, and prefers to move the vertices that call nothing there. */
function spill(layers: Vertex[][], capacity: number): Vertex[][] {
  for (const [at, layer] of layers.entries()) {
    if (layer.length <= capacity) continue;
    const next = new Set(layers[at + 1]);
    const ties = ({ callees }: Vertex): number => callees.filter((callee) => next.has(callee)).length;
    layers[at + 1] = [...next, ...layer.sort((a, b) => ties(b) - ties(a)).splice(capacity)];
  }
  return layers;
}

/** Joins the smallest neighbouring columns while the drawing is too wide, so that a long chain of calls does not shrink all names. */
function mergeToFit(columns: Vertex[][], capacity: number, maxWidth: number): Vertex[][] {
  while (columns.reduce((width, column) => width + widthOf(column) + COLUMN_GAP, -COLUMN_GAP) > maxWidth) {
    const sizes = columns.slice(1).map((column, at) => columns[at]!.length + column.length);
    const smallest = Math.min(...sizes);
    if (smallest > capacity) break;
    const at = sizes.lastIndexOf(smallest);
    columns.splice(at, 2, columns.slice(at, at + 2).flat());
  }
  return columns;
}

function widthOf(column: readonly Vertex[]): number {
  return Math.max(...column.map(({ width }) => width));
}

/** Sorts each column by the mean row of the neighbours, in sweeps from either side. The last sweeps also straighten the edges. */
function assignRows(columns: Vertex[][], rows: number): void {
  const spread = (column: readonly Vertex[]): number[] => column.map((_, at) => Math.floor(((at + 0.5) * rows) / column.length));
  const settle = (column: readonly Vertex[], places: readonly number[]): void => column.forEach((vertex, at) => (vertex.row = places[at]!));
  for (const column of columns) settle(column, spread(column));
  for (let sweep = 0; sweep < SPREADING_SWEEPS + ALIGNING_SWEEPS; sweep++) {
    for (const column of sweep % 2 === 0 ? columns : columns.toReversed()) {
      const desired = new Map(column.map((vertex) => [vertex, meanRow(vertex, sweep === 0 ? [] : vertex.callees)]));
      column.sort((a, b) => desired.get(a)! - desired.get(b)!);
      const even = spread(column);
      const aligned = column.map((vertex, at) => ALIGNMENT * desired.get(vertex)! + (1 - ALIGNMENT) * even[at]!);
      settle(column, sweep < SPREADING_SWEEPS ? even : nearestRows(aligned, rows));
    }
  }
}

function meanRow({ callers, row }: Vertex, callees: readonly Vertex[]): number {
  const neighbours = [...callers, ...callees];
  return neighbours.length === 0 ? row : neighbours.reduce((sum, each) => sum + each.row, 0) / neighbours.length;
}

/** Returns the distinct rows, in the same order, that are closest to the desired ones. */
function nearestRows(desired: readonly number[], rows: number): number[] {
  const shifts = nearestAscending(desired.map((row, at) => row - at));
  return shifts.map((shift, at) => at + Math.max(0, Math.min(rows - desired.length, shift)));
}

/** Returns the whole numbers that are closest to the values and never decrease. It pools adjacent violators (isotonic regression). */
export function nearestAscending(values: readonly number[]): number[] {
  const pools: { sum: number; size: number }[] = [];
  for (const value of values) {
    const pool = { sum: value, size: 1 };
    for (let last = pools.at(-1); last !== undefined && last.sum / last.size > pool.sum / pool.size; last = pools.at(-1)) {
      pool.sum += last.sum;
      pool.size += last.size;
      pools.pop();
    }
    pools.push(pool);
  }
  return pools.flatMap(({ sum, size }) => Array.from({ length: size }, () => Math.round(sum / size)));
}
