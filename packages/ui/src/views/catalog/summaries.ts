import type { HealthCheck, ListedService, ServiceSummary } from '@lictor/protocol/internal';
import { formatCount } from '../../text/format.ts';
import { withParameter } from '../../text/path.ts';

export const SERVICES = '/v1/internal/ui/services';

export type Health = 'critical' | 'warning' | 'passing' | 'no checks';
export type CheckCounts = Pick<ServiceSummary, 'ChecksPassing' | 'ChecksWarning' | 'ChecksCritical'>;
/** The health of a group of instances. The checks include those of sidecars and nodes. */
export type HealthSummary = CheckCounts & Pick<ListedService, 'InstanceCount' | 'InstancesWarning' | 'InstancesCritical'>;

/** Asks a list of services for the counts that `describeHealth` shows. */
export function withInstanceHealth(services: string): string {
  return withParameter(services, 'instance-health', 'true');
}

export function countChecks(checks: readonly HealthCheck[] | null): CheckCounts {
  const count = (status: string): number => checks?.filter(({ Status }) => Status === status).length ?? 0;
  return { ChecksPassing: count('passing'), ChecksWarning: count('warning'), ChecksCritical: count('critical') };
}

export function worstOf({ ChecksPassing, ChecksWarning, ChecksCritical }: CheckCounts): Health {
  if (ChecksCritical > 0) return 'critical';
  if (ChecksWarning > 0) return 'warning';
  return ChecksPassing > 0 ? 'passing' : 'no checks';
}

/**
 * Says how many instances have the worst health, as in `2 of 3 failing`. It gives the bare word when the servers have not counted, or when
 * the failing check belongs to a proxy that has no instance.
 */
export function describeHealth(summary: HealthSummary): { readonly status: string; readonly share?: string } {
  const { InstanceCount, InstancesCritical = 0, InstancesWarning = 0 } = summary;
  const health = worstOf(summary);
  const shareOf = (count: number): string => `${formatCount(count)} of ${formatCount(InstanceCount)}`;
  if (health === 'critical') return InstancesCritical > 0 ? { status: 'failing', share: shareOf(InstancesCritical) } : { status: health };
  if (health === 'warning') return InstancesWarning > 0 ? { status: health, share: shareOf(InstancesWarning) } : { status: health };
  return { status: InstanceCount === 0 ? 'no instances' : health };
}

/** Puts critical rows first and those with warnings next, and keeps the order otherwise. */
export function failingFirst<Row>(rows: readonly Row[], statusOf: (row: Row) => string): Row[] {
  return worstFirst(rows, (row) => severityOf(statusOf(row)));
}

/** Sorts by a severity from the highest, and keeps the order of equal rows. */
export function worstFirst<Row>(rows: readonly Row[], severity: (row: Row) => number): Row[] {
  return [...Map.groupBy(rows, severity)].sort(([a], [b]) => b - a).flatMap(([, equal]) => equal);
}

/** 2 for critical, 1 for a warning, and 0 otherwise. */
export function severityOf(status: string): number {
  return ['warning', 'critical'].indexOf(status) + 1;
}
