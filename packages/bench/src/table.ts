import { tableHead, tableRow } from '@lictor/test-kit';
import type { Sample } from './load/sample.ts';
import { meetsGoal, ratioOf, type Row, type RowResult } from './row.ts';

/** The columns by their headings. A cell with two figures has Lictor's first. */
const COLUMNS: Readonly<Record<string, (result: RowResult) => string>> = {
  measurement: ({ row }) => row.name,
  Lictor: ({ row, lictor }) => formatFigures([lictor.value], row.unit),
  peer: ({ row, peer }) => formatFigures([peer?.value], row.unit),
  against: ({ peer }) => peer?.label ?? '-',
  ratio: (result) => formatRatio(ratioOf(result)),
  goal: ({ row }) => formatGoal(row),
  met: (result) => formatMet(meetsGoal(result)),
  p99: (result) => formatFigures(warm(result, 'p99Ms'), 'ms'),
  'processor time': (result) => formatFigures(warm(result, 'processorUs'), 'us'),
  'at first': (result) => formatFigures(first(result, 'value'), result.row.unit),
  'p99 at first': (result) => formatFigures(first(result, 'p99Ms'), 'ms'),
  'processor time at first': (result) => formatFigures(first(result, 'processorUs'), 'us'),
  client: (result) => formatFigures(warm(result, 'clientUs'), 'us'),
  'bare relay': ({ row, floor }) => formatFigures([floor?.value], row.unit),
  'p99 of the relay': ({ floor }) => formatFigures([floor?.p99Ms], 'ms'),
  'processor time of the relay': ({ floor }) => formatFigures([floor?.processorUs], 'us'),
};

export const TABLE_HEAD = tableHead(Object.keys(COLUMNS));

export function formatRow(result: RowResult): string {
  return tableRow(Object.values(COLUMNS).map((cellOf) => cellOf(result)));
}

/** Converts a result to the form that `--json` writes. */
export function plainResult(result: RowResult): object {
  const { row, lictor, peer, floor } = result;
  return { name: row.name, unit: row.unit, lictor, peer, floor, ratio: ratioOf(result), goal: row.goal, isMet: meetsGoal(result) };
}

/**
 * Writes a result into the rows of a page's tables that have its name, and leaves all other lines as they are. A table chooses its columns by
 * its headings. The peer's column may be headed by its name and version, such as `Consul 1.21`, and then takes only results against that.
 *
 * @returns undefined when no table takes the result
 */
export function updatePage(page: string, result: RowResult): string | undefined {
  const lines = page.split('\n');
  let headings: readonly string[] = [];
  let isTaken = false;
  for (const [position, line] of lines.entries()) {
    if (lines[position + 1]?.startsWith('|---')) headings = line.split('|').slice(1, -1);
    if (!line.startsWith(`| ${result.row.name} |`)) continue;
    const cells = headings.map((heading) => cellOf(heading.trim(), result));
    if (!cells.every((cell) => cell !== undefined)) continue;
    lines[position] = tableRow(cells);
    isTaken = true;
  }
  return isTaken ? lines.join('\n') : undefined;
}

function cellOf(heading: string, result: RowResult): string | undefined {
  const isPeer = `${result.peer?.label}.`.startsWith(`${heading}.`);
  return COLUMNS[isPeer ? 'peer' : heading]?.(result);
}

function warm({ lictor, peer }: RowResult, key: keyof Sample): (number | undefined)[] {
  return [lictor[key], peer?.[key]];
}

function first({ lictor, peer }: RowResult, key: keyof Sample): (number | undefined)[] {
  return [lictor.firstSeconds?.[key], peer?.firstSeconds?.[key]];
}

function formatGoal({ goal = {}, unit }: Row): string {
  const parts = [
    goal.ratio !== undefined && `${Number(goal.ratio.toFixed(2))}x`,
    goal.processorRatio !== undefined && `1/${goal.processorRatio} of the processor time`,
    goal.atMost !== undefined && `<= ${formatFigures([goal.atMost], unit)}`,
    goal.atLeast !== undefined && `>= ${formatFigures([goal.atLeast], unit)}`,
  ];
  return parts.filter(Boolean).join(', ') || '-';
}

function formatMet(isMet: boolean | undefined): string {
  if (isMet === undefined) return '-';
  return isMet ? 'yes' : '**no**';
}

function formatRatio(ratio: number | undefined): string {
  if (ratio === undefined || !Number.isFinite(ratio)) return '-';
  return `${ratio.toFixed(ratio >= 10 ? 0 : 2)}x`;
}

/** Rounds to three significant digits, because further digits differ from run to run. */
function formatFigures(values: readonly (number | undefined)[], unit: string): string {
  const known = values.filter((value) => value !== undefined).filter(Number.isFinite);
  if (known.length === 0) return '-';
  return `${known.map((value) => value.toLocaleString('en', { maximumSignificantDigits: 3 })).join(' / ')} ${unit}`;
}
