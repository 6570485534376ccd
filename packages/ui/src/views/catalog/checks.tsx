import type { HealthCheck } from '@lictor/protocol';
import { Live } from '../../components/loaded.tsx';
import { Page } from '../../components/page.tsx';
import { type Column, Table } from '../../components/table.tsx';
import { Code, NodeLink, ServiceLink, Status } from '../../components/values.tsx';
import { type CheckCounts, failingFirst, worstOf } from './summaries.ts';

export function healthColumn<Row>(countsOf: (row: Row) => CheckCounts): Column<Row> {
  return { name: 'Health', value: (row) => worstOf(countsOf(row)), cell: (row) => <Health of={countsOf(row)} /> };
}

function Health({ of: { ChecksPassing: passing, ChecksWarning: warning, ChecksCritical: critical } }: { of: CheckCounts }) {
  const counts = Object.entries({ critical, warning, passing }).filter(([, count]) => count > 0);
  return counts.length === 0 ? (
    <Status is="no checks" />
  ) : (
    <>
      {counts.map(([status, count]) => (
        <Status is={status} count={count} />
      ))}
    </>
  );
}

const COLUMNS: readonly Column<HealthCheck>[] = [
  { name: 'Check', value: (check) => check.Name },
  { name: 'Status', value: (check) => check.Status, cell: (check) => <Status is={check.Status} /> },
  { name: 'Node', value: (check) => check.Node, cell: (check) => <NodeLink name={check.Node} /> },
  { name: 'Service', value: (check) => check.ServiceName, cell: ({ ServiceName }) => ServiceName && <ServiceLink name={ServiceName} /> },
  {
    name: 'Output',
    value: ({ Notes, Output }) => `${Notes} ${Output}`,
    cell: ({ Notes, Output }) => (
      <>
        {Notes}
        {Output && <Code>{Output}</Code>}
      </>
    ),
  },
];

export function CheckTable({ checks }: { checks: readonly HealthCheck[] }) {
  return (
    <Table
      what="checks"
      rows={failingFirst(checks, (check) => check.Status)}
      columns={COLUMNS}
      id={({ Node, CheckID }) => `${Node}/${CheckID}`}
    />
  );
}

export function ChecksPage() {
  return (
    <Page title="Checks">
      <Live<HealthCheck[]> from="/v1/health/state/any" what="checks">
        {(checks) => <CheckTable checks={checks} />}
      </Live>
    </Page>
  );
}
