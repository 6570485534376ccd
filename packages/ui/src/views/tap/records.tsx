import { describeRule } from '@lictor/mesh/browser/internal';
import type { TapInstance } from '@lictor/protocol/internal';
import { link } from '../../api/location.ts';
import { type Column, Table } from '../../components/table.tsx';
import { ServiceLink, Status } from '../../components/values.tsx';
import { formatLatency } from '../../text/format.ts';
import type { TapRow } from './log.ts';

const CLOCK = new Intl.DateTimeFormat('en', {
  hour: '2-digit',
  minute: '2-digit',
  second: '2-digit',
  fractionalSecondDigits: 3,
  hourCycle: 'h23',
});

export function Records({ service, rows }: { service: string; rows: readonly TapRow[] }) {
  const hasRequests = rows.some(({ Kind }) => Kind === 'request');
  const status: Column<TapRow> = { name: 'Status', cell: statusOf };
  const columns: Column<TapRow>[] = [
    { name: 'Time', cell: ({ Time }) => <time dateTime={Time}>{CLOCK.format(Date.parse(Time))}</time> },
    { name: 'Outcome', cell: ({ Failed, Outcome }) => <Status is={Failed ? 'failed' : Outcome} /> },
    { name: 'Source', cell: ({ Source, SourcePeer }) => (SourcePeer ? `${Source} (peer ${SourcePeer})` : <ServiceLink name={Source} />) },
    { name: hasRequests ? 'Request' : 'Connection', cell: (row) => <Call of={row} /> },
    ...(hasRequests ? [status] : []),
    { name: 'Duration', isNumber: true, cell: ({ Kind, DurationMs }) => (Kind === 'open' ? '' : formatLatency(DurationMs)) },
    { name: 'Instance', cell: (row) => <span title={describeTapInstance(row)}>{row.Instance || row.Node}</span> },
    { name: 'Rule', cell: ({ Rule }) => <a href={link('services', service, 'intentions')}>{describeRule({ Rule })}</a> },
  ];
  return (
    <div class="stack tap-records">
      <Table what="calls" rows={rows} columns={columns} id={({ number }) => String(number)} hasSearch={false} />
    </div>
  );
}

export function describeTapInstance({ Instance, Node }: TapInstance): string {
  return [Instance, Node].filter(Boolean).join(' on ');
}

function Call({ of: { Kind, Method, Path, Outcome } }: { of: TapRow }) {
  if (Kind === 'close') return <>closed</>;
  if (Kind === 'open') return <>{Outcome === 'denied' ? 'refused' : 'opened'}</>;
  return (
    <code>
      <span class="muted">{Method}</span> {Path}
    </code>
  );
}

function statusOf({ Kind, Status: status, GrpcStatus }: TapRow): string {
  if (Kind !== 'request') return '';
  return GrpcStatus === '' ? String(status || 'no response') : `gRPC ${GrpcStatus}`;
}
