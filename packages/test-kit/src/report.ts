// Statistics and Markdown tables for the reports of benchmarks.

export function median(values: readonly number[]): number {
  const sorted = Float64Array.from(values).sort();
  const middle = Math.floor(sorted.length / 2);
  return sorted.length % 2 === 1
    ? (sorted[middle] ?? Number.NaN)
    : ((sorted[middle - 1] ?? Number.NaN) + (sorted[middle] ?? Number.NaN)) / 2;
}

/** Returns the value that this share of all values, from 0 to 1, lies below. It is NaN without values. */
export function quantile(values: readonly number[], share: number): number {
  return Float64Array.from(values).sort()[Math.min(values.length - 1, Math.floor(values.length * share))] ?? Number.NaN;
}

export function tableHead(headings: readonly string[]): string {
  return `${tableRow(headings)}\n${'|---'.repeat(headings.length)}|`;
}

export function tableRow(cells: readonly (string | number)[]): string {
  return `| ${cells.join(' | ')} |`;
}

export function print(text: string): void {
  process.stdout.write(`${text}\n`);
}
