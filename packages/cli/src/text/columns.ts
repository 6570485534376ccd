/**
 * Formats rows as Consul's tables (ryanuber/columnize): columns as wide as their widest cell, two spaces apart, without trailing blanks.
 */
export function columnize(rows: readonly (readonly string[])[]): string {
  const widths: number[] = [];
  for (const row of rows) row.forEach((cell, column) => (widths[column] = Math.max(widths[column] ?? 0, width(cell.trim()))));
  return rows
    .map((row) => {
      const cells = row.map((cell, column) => {
        const text = cell.trim();
        return column === row.length - 1 ? text : text + ' '.repeat((widths[column] ?? 0) - width(text));
      });
      return cells.join('  ').trimEnd();
    })
    .join('\n');
}

/**
 * Formats a text as Go's text/tabwriter with blanks as padding, as far as Consul's commands need it: cells end with a tab, a column
 * consists of adjacent lines with that cell, and the last cell of a line belongs to no column.
 */
export function tabulate(text: string, paddingWidth: number, minimumWidth = 0): string {
  const lines = text.split('\n').map((line) => line.split('\t'));
  for (let column = 0; lines.some((cells) => column < cells.length - 1); column++) {
    let adjacent: string[][] = [];
    // The added line ends the last column.
    for (const line of [...lines, []]) {
      if (column < line.length - 1) {
        adjacent.push(line);
        continue;
      }
      const total = adjacent.reduce((widest, cells) => Math.max(widest, width(cells[column] ?? '') + paddingWidth), minimumWidth);
      for (const cells of adjacent) cells[column] += ' '.repeat(total - width(cells[column] ?? ''));
      adjacent = [];
    }
  }
  return lines.map((cells) => cells.join('')).join('\n');
}

/** The number of characters, which Go counts as runes. */
function width(text: string): number {
  return Array.from(text).length;
}
