import { Icon } from '../../components/icon.tsx';
import { toneOf } from '../../components/values.tsx';
import { type Condition, ERRORS, type ServiceStatus } from './condition.ts';
import { Line } from './links.tsx';
import { STATUS_ICONS } from './nodes.tsx';

const SAMPLE = { path: 'M1 8H25', end: { x: 31, y: 8 }, heading: 1 };
const LINES: Readonly<Record<string, Pick<Condition, 'line' | 'tone'>>> = {
  calls: { line: 'calls', tone: 'plain' },
  errors: { line: 'errors', tone: 'bad' },
  denials: { line: 'denials', tone: 'bad' },
  declared: { line: 'declared', tone: 'plain' },
};
const STATUSES: readonly ServiceStatus[] = ['passing', 'warning', 'critical', 'failing'];

export function Legend() {
  return (
    <ul class="topology-legend" aria-label="Legend">
      {Object.entries(LINES).map(([meaning, condition]) => (
        <li>
          <svg width="32" height="16" aria-hidden="true">
            <Line condition={condition} route={SAMPLE} />
          </svg>
          {meaning}
        </li>
      ))}
      {STATUSES.map((status) => (
        <li class={toneOf(status)}>
          <Icon of={STATUS_ICONS[status]} />
          {ERRORS[status] ?? status}
        </li>
      ))}
    </ul>
  );
}
