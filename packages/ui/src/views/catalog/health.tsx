import type { ObservedTraffic } from '@lictor/protocol/internal';
import { type LiveAnswer, useLive } from '../../api/live.ts';
import type { Column } from '../../components/table.tsx';
import { Status } from '../../components/values.tsx';
import { formatLatency, formatRate, formatShare } from '../../text/format.ts';
import { path } from '../../text/path.ts';
import type { Figures } from '../traffic/figures.ts';
import { describeHealth, type HealthSummary } from './summaries.ts';

/** Follows the calls of the last five minutes: all of them, or those from and to one service. */
export function useRecentCalls(service = ''): LiveAnswer<ObservedTraffic> {
  return useLive(path`/v1/connect/traffic?window=5m&service=${service}`);
}

/** The health of a group of instances, such as `2 of 3 failing`. */
export function HealthBadge({ of }: { of: HealthSummary }) {
  const { status, share } = describeHealth(of);
  return <Status is={status} count={share} />;
}

export function TroubleBadge({ of }: { of: Figures | undefined }) {
  if (of === undefined || of.trouble === 'none') return null;
  // The word alone would not tell failing calls from failing checks, which may stand beside it.
  return <Status is={of.trouble} count={of.trouble === 'failing' ? 'calls' : undefined} />;
}

export function figureColumns<Row extends { readonly figures?: Figures | undefined }>(): Column<Row>[] {
  const column = (name: string, read: (figures: Figures) => number | undefined, format: (value: number) => string): Column<Row> => {
    const value = ({ figures }: Row): number | undefined => figures && read(figures);
    const cell = (row: Row) => {
      const figure = value(row);
      return figure === undefined ? <span class="muted no-figure">–</span> : format(figure);
    };
    return { name, value, cell, isNumber: true };
  };
  return [
    column('Rate', ({ perSecond }) => perSecond, formatRate),
    column('Success', ({ success }) => success, formatShare),
    column('P50', ({ latencyMs }) => latencyMs?.P50, formatLatency),
    column('P99', ({ latencyMs }) => latencyMs?.P99, formatLatency),
  ];
}
