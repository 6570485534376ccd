import { arrange, type Cell, type PlainGraph, type Grid } from './arrange.ts';
import { widthFor } from './measures.ts';

/** A grid with the number of its cells that `arrange` has filled. They come first, and the others were added one by one. */
export interface StoredGrid extends Grid {
  readonly arranged: number;
}

/** A grid is arranged anew when it has grown by more than this share and this number of cells, because added cells fit less well. */
const MAX_GROWTH = { share: 1 / 3, cells: 3 };
/** What it costs, in rows of distance, to put a node into the wrong column, beyond the grid's border, or where its name does not fit. */
const COSTS = { column: 5, outside: 8, narrow: 100 };

/**
 * Returns a grid with a cell for each node, which is `kept` itself when that has them all. Every node keeps its cell, even while it is
 * absent, and a new one takes a free cell near its neighbours.
 */
export function extend(kept: StoredGrid | undefined, graph: PlainGraph): StoredGrid {
  const cells = new Map(kept?.cells.map((cell) => [cell[0], cell]));
  const added = graph.nodes.filter(({ id }) => !cells.has(id));
  if (kept !== undefined && added.length === 0) return kept;
  if (kept === undefined || cells.size + added.length - kept.arranged > Math.max(MAX_GROWTH.cells, MAX_GROWTH.share * kept.arranged))
    return { ...arrange(graph), arranged: graph.nodes.length };

  const widths = [...kept.widths];
  for (const { id, label } of added) {
    const callers = graph.links.flatMap(({ from, to }) => (to === id && cells.has(from) ? [cells.get(from)!] : []));
    const callees = graph.links.flatMap(({ from, to }) => (from === id && cells.has(to) ? [cells.get(to)!] : []));
    const cell = findFreeCell({ widths, cells: [...cells.values()] }, desiredCell(id, callers, callees), widthFor(label));
    widths[cell[1]] ??= widthFor(label);
    cells.set(id, cell);
  }
  return { widths, cells: [...cells.values()], arranged: kept.arranged };
}

function desiredCell(id: string, callers: readonly Cell[], callees: readonly Cell[]): Cell {
  const neighbours = [...callers, ...callees];
  if (neighbours.length === 0) return [id, 0, 0];
  const columnsOf = (cells: readonly Cell[]): number[] => cells.map(([, column]) => column);
  const column = callers.length > 0 ? Math.max(...columnsOf(callers)) + 1 : Math.min(...columnsOf(callees)) - 1;
  return [id, column, neighbours.reduce((sum, [, , row]) => sum + row, 0) / neighbours.length];
}

/** Looks through the grid, and through one more column and row. */
function findFreeCell({ widths, cells }: Grid, [id, desiredColumn, desiredRow]: Cell, width: number): Cell {
  const taken = new Set(cells.map(([, column, row]) => `${column} ${row}`));
  const rows = Math.max(-1, ...cells.map(([, , row]) => row)) + 1;
  let best = { cost: Infinity, column: 0, row: 0 };
  for (let column = 0; column <= widths.length; column++) {
    for (let row = 0; row <= rows; row++) {
      const distance = COSTS.column * Math.abs(column - desiredColumn) + Math.abs(row - desiredRow);
      const isOutside = column === widths.length || row === rows;
      const cost = distance + (isOutside ? COSTS.outside : 0) + ((widths[column] ?? width) < width ? COSTS.narrow : 0);
      if (cost < best.cost && !taken.has(`${column} ${row}`)) best = { cost, column, row };
    }
  }
  return [id, best.column, best.row];
}
