import type { RowResult } from './row.ts';
import { COLUMNS, formatCells } from './table.ts';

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
    lines[position] = formatCells(cells);
    isTaken = true;
  }
  return isTaken ? lines.join('\n') : undefined;
}

function cellOf(heading: string, result: RowResult): string | undefined {
  const isPeer = `${result.peer?.label}.`.startsWith(`${heading}.`);
  return COLUMNS[isPeer ? 'peer' : heading]?.(result);
}
