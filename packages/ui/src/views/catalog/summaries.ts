import type { HealthCheck } from '@lictor/protocol';
import type { ServiceSummary } from '@lictor/protocol/internal';

export const SERVICES = '/v1/internal/ui/services';

export type CheckCounts = Pick<ServiceSummary, 'ChecksPassing' | 'ChecksWarning' | 'ChecksCritical'>;

export function countChecks(checks: readonly HealthCheck[] | null): CheckCounts {
  const count = (status: string): number => checks?.filter(({ Status }) => Status === status).length ?? 0;
  return { ChecksPassing: count('passing'), ChecksWarning: count('warning'), ChecksCritical: count('critical') };
}

export function worstOf({ ChecksPassing, ChecksWarning, ChecksCritical }: CheckCounts): string {
  if (ChecksCritical > 0) return 'critical';
  if (ChecksWarning > 0) return 'warning';
  return ChecksPassing > 0 ? 'passing' : 'no checks';
}

/** Puts critical rows first and those with warnings next, and keeps the order otherwise. */
export function failingFirst<Row>(rows: readonly Row[], statusOf: (row: Row) => string): Row[] {
  return rows.toSorted((a, b) => severityOf(statusOf(b)) - severityOf(statusOf(a)));
}

function severityOf(status: string): number {
  return ['warning', 'critical'].indexOf(status);
}
