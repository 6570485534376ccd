import { layerIds, nearestAscending } from '../topology/layout/arrange.ts';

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

/** The room that a node, a label or a passing edge takes in a layer. */
interface Slot {
  readonly size: Size;
  readonly layer: number;
  readonly neighbours: Slot[];
  /** The place of its centre within the layer. */
  centre: number;
}

const RIGHTWARDS = { along: 'width', across: 'height', layerGap: 36, slotGap: 24 } as const;
const DOWNWARDS = { along: 'height', across: 'width', layerGap: 20, slotGap: 12 } as const;
const MARGIN = { width: 16, height: 24 };
const NO_SIZE = { width: 0, height: 0 };
/** The number is even, so that the last sweep lines labels up with the nodes that they lead to. */
const SWEEPS = 4;

/** Places a graph from left to right, or downwards. Nodes get the layers of the topology's layout, with a layer for labels after each. */
export function layOutBoxes(sizes: readonly Size[], edges: readonly LabelledEdge[], isDownwards = false): Layout {
  const { along, across, layerGap, slotGap } = isDownwards ? DOWNWARDS : RIGHTWARDS;
  const { layers, nodes, paths } = slotsOf(sizes, edges);
  for (let sweep = 0; sweep < SWEEPS; sweep++) {
    const side = sweep % 2 === 0 ? -1 : 1;
    for (const layer of side < 0 ? layers : layers.toReversed()) align(layer, side, ({ size }) => size[across] + slotGap);
  }

  const starts = [MARGIN[along]];
  for (const layer of layers) starts.push(starts.at(-1)! + Math.max(0, ...layer.map(({ size }) => size[along])) + layerGap);
  const depthOf = ({ layer }: Slot): number => starts[layer + 1]! - starts[layer]! - layerGap;
  const borders = layers.flat().flatMap(({ centre, size }) => [centre - size[across] / 2, centre + size[across] / 2]);
  const origin = Math.min(...borders) - MARGIN[across];
  const point = (ahead: number, aside: number): Position => (isDownwards ? { x: aside, y: ahead } : { x: ahead, y: aside });
  const pointIn = (slot: Slot, offset = 0): Position => point(starts[slot.layer]! + depthOf(slot) / 2 + offset, slot.centre - origin);
  // An edge crosses the whole depth of a layer in its own slot, and so passes behind no box.
  const exitOf = (slot: Slot, towards: Slot): Position =>
    pointIn(slot, ((towards.layer - slot.layer) * (nodes.includes(slot) ? slot.size[along] : depthOf(slot))) / 2);
  const lines = paths.map((path) => ({
    label: pointIn(path[1]!),
    line: curveThrough(path.slice(1).flatMap((slot, at) => [exitOf(path[at]!, slot), exitOf(slot, path[at]!)])),
  }));
  const corner = point(starts.at(-1)! - layerGap + MARGIN[along], Math.max(...borders) - origin + MARGIN[across]);
  return { width: corner.x, height: corner.y, nodes: nodes.map((node) => pointIn(node)), edges: lines };
}

/** The path of an edge has a slot in every layer from its start to its end. The second one holds the label. */
function slotsOf(sizes: readonly Size[], edges: readonly LabelledEdge[]) {
  const ranks = layerIds({
    nodes: sizes.map((_, at) => ({ id: String(at), label: '' })),
    links: edges.map(({ from, to }) => ({ from: String(from), to: String(to) })),
  });
  const layers: Slot[][] = [];
  const add = (size: Size, layer: number): Slot => {
    const slot = { size, layer, neighbours: [], centre: 0 };
    while (layers.length <= layer) layers.push([]);
    layers[layer]!.push(slot);
    return slot;
  };
  const nodes = sizes.map((size, at) => add(size, 2 * ranks.findIndex((ids) => ids.includes(String(at)))));
  const paths = edges.map((edge) => {
    const [from, to] = [nodes[edge.from]!, nodes[edge.to]!];
    const step = to.layer < from.layer ? -1 : 1;
    const length = Math.max(1, Math.abs(to.layer - from.layer) - 1);
    return [from, ...Array.from({ length }, (_, at) => add(at === 0 ? edge : NO_SIZE, from.layer + step * (at + 1))), to];
  });
  for (const path of paths)
    for (const slot of path) slot.neighbours.push(...path.filter(({ layer }) => Math.abs(layer - slot.layer) === 1));
  return { layers, nodes, paths };
}

/** Moves each slot of a layer as close to its neighbours on one side as the other slots allow. */
function align(layer: Slot[], side: number, roomOf: (slot: Slot) => number): void {
  for (const slot of layer) {
    const near = slot.neighbours.filter((each) => each.layer === slot.layer + side);
    if (near.length > 0) slot.centre = near.reduce((sum, { centre }) => sum + centre, 0) / near.length;
  }
  layer.sort((a, b) => a.centre - b.centre);
  let end = 0;
  const packed = layer.map((slot) => (end += roomOf(slot)) - roomOf(slot) / 2);
  const shifts = nearestAscending(layer.map(({ centre }, at) => centre - packed[at]!));
  for (const [at, slot] of layer.entries()) slot.centre = packed[at]! + shifts[at]!;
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
