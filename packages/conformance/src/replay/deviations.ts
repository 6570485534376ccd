import { readFileSync } from 'node:fs';

/** A known difference from Consul's response. */
export interface Deviation {
  /** Position of the row in the recording, counted from 0. */
  readonly row: number;
  /** Method and path, for readers of the list. */
  readonly request: string;
  readonly reason: string;
}

export interface RowResult {
  readonly row: number;
  readonly group: string;
  readonly request: string;
  readonly differences: readonly string[];
}

export interface ReplayReport {
  /** Rows with differences that are not listed. */
  readonly unexpected: readonly RowResult[];
  /** Listed rows without a difference, which must be removed from the list. */
  readonly fixed: readonly Deviation[];
  readonly same: number;
  readonly listed: number;
}

export function readDeviations(path: URL | string): Deviation[] {
  return JSON.parse(readFileSync(path, 'utf8')) as Deviation[];
}

export function matchDeviations(results: readonly RowResult[], deviations: readonly Deviation[]): ReplayReport {
  const listed = new Map(deviations.map((deviation) => [deviation.row, deviation]));
  const unexpected = results.filter((result) => result.differences.length > 0 && !listed.has(result.row));
  const fixed = results.flatMap((result) => {
    const deviation = listed.get(result.row);
    return deviation !== undefined && result.differences.length === 0 ? [deviation] : [];
  });
  const same = results.filter((result) => result.differences.length === 0).length;
  return { unexpected, fixed, same, listed: results.length - same - unexpected.length };
}

/** Formats a report as text. */
export function formatReport(report: ReplayReport): string {
  const lines = [`${report.same} rows as Consul answers, ${report.listed} listed deviations`];
  for (const { row, group, request, differences } of report.unexpected) {
    lines.push(`row ${row} (${group}) ${request}`, ...differences.map((difference) => `    ${difference}`));
  }
  for (const { row, request } of report.fixed) lines.push(`row ${row} ${request}: listed as a deviation, but it no longer differs`);
  return `${lines.join('\n')}\n`;
}

/** Prints the report of a replay, and makes the process fail unless exactly the listed rows differ. */
export function printReport(results: readonly RowResult[], deviations: URL): void {
  const report = matchDeviations(results, readDeviations(deviations));
  process.stdout.write(formatReport(report));
  process.exitCode = report.unexpected.length + report.fixed.length > 0 ? 1 : 0;
}
