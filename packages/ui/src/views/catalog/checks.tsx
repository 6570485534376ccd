import type { HealthCheck } from '@lictor/protocol/internal';
import { HeartPulse } from 'lucide';
import { useMemo } from 'preact/hooks';
import { useLive } from '../../api/live.ts';
import { remoteDatacenter } from '../../api/location.ts';
import { Empty } from '../../components/empty.tsx';
import { Live } from '../../components/loaded.tsx';
import { Page } from '../../components/page.tsx';
import { type Column, Table } from '../../components/table.tsx';
import { Code, NodeLink, Status } from '../../components/values.tsx';
import { path } from '../../text/path.ts';
import { checkFilters, typeOf } from './filters.ts';
import { instanceLink } from './instances.tsx';
import { failingFirst } from './summaries.ts';

const COLUMNS: readonly Column<HealthCheck>[] = [
  {
    name: 'Check',
    value: ({ Name, CheckID }) => `${Name} ${CheckID}`,
    cell: ({ Name, CheckID }) => (
      <>
        <div class="check-name">{Name}</div>
        <div class="aside">{CheckID}</div>
      </>
    ),
  },
  { name: 'Status', value: (check) => check.Status, cell: (check) => <Status is={check.Status} /> },
  { name: 'Type', value: typeOf, cell: (check) => <span class="unbroken">{typeOf(check)}</span> },
  {
    name: 'Instance',
    value: ({ ServiceID, ServiceName, Node }) => `${ServiceID} ${ServiceName} ${Node}`,
    cell: ({ ServiceID, ServiceName, Node }) => (
      <>
        {ServiceID && <a href={instanceLink(ServiceName, Node, ServiceID)}>{ServiceID}</a>}
        <div class={ServiceID && 'aside'}>
          {ServiceID ? 'on' : 'node'} <NodeLink name={Node} />
        </div>
      </>
    ),
  },
  {
    name: 'Output',
    value: ({ Notes, Output }) => `${Notes} ${Output}`,
    cell: (check) => (
      <>
        {check.Notes}
        {check.Output ? <Code>{check.Output}</Code> : check.Status !== 'passing' && <UnsyncedOutput of={check} />}
      </>
    ),
  },
];

const EMPTY = (
  <Empty title="No checks" icon={HeartPulse}>
    An instance without checks counts as healthy. Add a <code>check</code> block to its definition, and register it again.
  </Empty>
);

export function CheckTable({ checks, ...props }: { checks: readonly HealthCheck[]; scope?: string }) {
  const rows = useMemo(() => failingFirst(checks, (check) => check.Status), [checks]);
  const filters = useMemo(() => checkFilters(checks), [checks]);
  return (
    <div class="stack catalog checks">
      <Table
        what="checks"
        rows={rows}
        columns={COLUMNS}
        filters={filters}
        empty={EMPTY}
        id={({ Node, CheckID }) => `${Node}/${CheckID}`}
        {...props}
      />
    </div>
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

/**
 * An agent sends a changed output to the servers only every few minutes, unless the status changes too. A check that has failed from its
 * start therefore has none in the catalog, but the agent that serves the page knows those of its own checks.
 */
function UnsyncedOutput({ of: { Node, CheckID } }: { of: HealthCheck }) {
  const checks = useLive<Readonly<Record<string, HealthCheck>>>(path`/v1/agent/checks?filter=${'Status != "passing"'}`).value;
  const local = remoteDatacenter.value === undefined ? checks?.[CheckID] : undefined;
  return local?.Node === Node && local.Output ? <Code>{local.Output}</Code> : <span class="muted">no output yet</span>;
}
