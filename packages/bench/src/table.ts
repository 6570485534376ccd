import { meetsGoal, ratioOf, type RowResult } from './row.ts';

export const TABLE_HEAD = [
  '| measurement | Lictor | Consul | ratio | processor time: Lictor | Consul | node:http | goal | met |',
  '|---|---|---|---|---|---|---|---|---|',
].join('\n');

export function formatRow(result: RowResult): string {
  const { goal, unit } = result.row;
  const isMet = meetsGoal(result);
  const wanted = 'ratio' in goal ? `${goal.ratio}x` : `${'atMost' in goal ? `<= ${goal.atMost}` : `>= ${goal.atLeast}`} ${unit}`;
  return formatCells([...cellsOf(result).map((cell) => cell || '-'), wanted, isMet === undefined ? '-' : isMet ? 'yes' : '**no**']);
}

/** Replaces the cells of the row with this name in a page's tables. A table may leave out the last columns. */
export function updatePage(page: string, result: RowResult): string {
  const begin = `| ${result.row.name} |`;
  return page
    .split('\n')
    .map((line) => (line.startsWith(begin) ? formatCells(cellsOf(result).slice(0, line.split('|').length - 2)) : line))
    .join('\n');
}

/** Converts a result to the form that `--json` writes. */
export function plainResult({ row: { name, unit }, lictor, consul, bare }: RowResult): object {
  return { name, unit, lictor, consul, bareServer: bare };
}

/** The name, both values, their ratio, what a request costs each program, and the bare server's rate; empty where nothing was measured. */
function cellsOf(result: RowResult): string[] {
  const { row, lictor, consul, bare } = result;
  const ratio = ratioOf(result);
  return [
    row.name,
    `${round(lictor.value)} ${row.unit}`,
    consul === undefined ? '' : `${round(consul.value)} ${row.unit}`,
    ratio === undefined ? '' : `${ratio >= 10 ? Math.round(ratio) : ratio.toPrecision(2)}x`,
    formatCost(lictor.processorUs),
    formatCost(consul?.processorUs),
    bare === undefined ? '' : `${round(bare)} ${row.unit}`,
  ];
}

function formatCost(processorUs: number | undefined): string {
  return processorUs === undefined || Number.isNaN(processorUs) ? '' : `${round(processorUs)} us`;
}

function formatCells(cells: readonly string[]): string {
  return `| ${cells.join(' | ')} |`;
}

/** Rounds to three significant digits, because further digits differ from run to run. */
function round(value: number): string {
  return Number(value.toPrecision(3)).toLocaleString('en');
}
