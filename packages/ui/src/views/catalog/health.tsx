import { Status } from '../../components/values.tsx';
import { describeHealth, type HealthSummary } from './summaries.ts';

/** The health of a group of instances, such as `2 of 3 failing`. */
export function HealthBadge({ of }: { of: HealthSummary }) {
  const { status, share } = describeHealth(of);
  return <Status is={status} count={share} />;
}
