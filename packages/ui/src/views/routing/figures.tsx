import { Select } from '../../components/fields.tsx';
import type { Column } from '../../components/table.tsx';
import { NO_VALUE, Notice, Status } from '../../components/values.tsx';
import { formatLatency, formatShare, plural } from '../../text/format.ts';
import { type Measure, type Measures, type Received, troubleIn } from './measure.ts';
import { periodChoice, SHARE_PERIODS } from './use-measures.ts';

const UNKNOWN = <span class="muted">unknown</span>;

/** The columns of any row that has received calls. */
export const RECEIVED_COLUMNS: readonly Column<{ readonly received: Received | undefined }>[] = [
  { name: 'Real share', cell: ({ received }) => <RealShare of={received} /> },
  { name: 'Success', isNumber: true, cell: ({ received }) => <Success of={received} /> },
  { name: 'P50', isNumber: true, cell: ({ received }) => <Latency ms={received?.latencyMs?.P50} /> },
  { name: 'P99', isNumber: true, cell: ({ received }) => <Latency ms={received?.latencyMs?.P99} /> },
];

export function RealShare({ of }: { of: Received | undefined }) {
  if (of === undefined) return UNKNOWN;
  if (of.share === undefined) return NO_VALUE;
  return (
    <span class="real-share" title={plural(of.calls, 'call')}>
      <span>{formatShare(of.share)}</span>
      <span class="bar" aria-hidden="true">
        <span style={{ width: `${100 * of.share}%` }} />
      </span>
    </span>
  );
}

export function Success({ of }: { of: Received | undefined }) {
  if (of?.success === undefined) return NO_VALUE;
  const trouble = troubleIn(of);
  return (
    <>
      {trouble !== 'none' && <Status is={trouble} />} {formatShare(of.success)}
    </>
  );
}

export function Latency({ ms }: { ms: number | undefined }) {
  return ms === undefined ? NO_VALUE : <>{formatLatency(ms)}</>;
}

export function Healthy({ members, healthy }: Pick<Measure, 'members' | 'healthy'>) {
  if (members === undefined || healthy === undefined) return UNKNOWN;
  if (members.length === 0) return <span class="badge bad">none</span>;
  const text = `${healthy} of ${members.length} healthy`;
  return <span class={`badge ${healthy === members.length ? 'good' : healthy > 0 ? 'warn' : 'bad'}`}>{text}</span>;
}

export function PeriodSelect() {
  const [period, setPeriod] = periodChoice();
  return (
    <div class="toolbar">
      <Select label="Period" value={period} onChange={setPeriod} options={SHARE_PERIODS} />
    </div>
  );
}

/** Says what the shares are made of, and why any of them is missing. */
export function Basis({ calls, since, notes }: Measures) {
  const time = since && new Date(since).toLocaleTimeString([], { timeStyle: 'short' });
  return (
    <>
      {notes.map((note) => (
        <Notice>{note}</Notice>
      ))}
      {time && (
        <p class="muted">
          {calls === 0
            ? `No call has arrived since ${time}.`
            : `The figures are those of the ${plural(calls, 'call')} that the instances have received since ${time}, by any route.`}
        </p>
      )}
    </>
  );
}
