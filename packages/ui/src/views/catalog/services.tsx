import type { ListedService } from '@lictor/protocol/internal';
import { Boxes, DoorOpen } from 'lucide';
import type { ComponentChildren } from 'preact';
import { useMemo } from 'preact/hooks';
import { useLive } from '../../api/live.ts';
import { link } from '../../api/location.ts';
import { Empty } from '../../components/empty.tsx';
import { Loaded } from '../../components/loaded.tsx';
import { Page } from '../../components/page.tsx';
import { type Column, Table } from '../../components/table.tsx';
import { ServiceLink, Tags } from '../../components/values.tsx';
import { figureColumns, HealthBadge, TroubleBadge, useRecentCalls } from './health.tsx';
import { serviceFilters } from './filters.ts';
import { describeMembership, rowsOf, type ServiceRow, withoutSidecars } from './service-rows.ts';
import { SERVICES, withInstanceHealth } from './summaries.ts';

/** Health and Mesh have filters and no value, or a search for `car` would find every service with a sidecar. */
const COLUMNS: readonly Column<ServiceRow>[] = [
  {
    name: 'Service',
    value: ({ service: { Name, PeerName = '' } }) => `${Name} ${PeerName}`,
    cell: ({ service: { Name, PeerName } }) =>
      PeerName ? (
        <>
          <a href={link('peers', PeerName, Name)}>{Name}</a> <span class="aside">from peer {PeerName}</span>
        </>
      ) : (
        <ServiceLink name={Name} />
      ),
  },
  {
    name: 'Health',
    cell: ({ service, figures }) => (
      <>
        <HealthBadge of={service} /> <TroubleBadge of={figures} />
      </>
    ),
  },
  { name: 'Instances', value: ({ service }) => service.InstanceCount, isNumber: true },
  ...figureColumns<ServiceRow>(),
  {
    name: 'Mesh',
    cell: ({ service }) => <span class="muted unbroken">{describeMembership(service)}</span>,
  },
  { name: 'Tags', value: ({ service }) => service.Tags?.join(' '), cell: ({ service }) => <Tags of={service.Tags} /> },
];
/** Only the proxies and programs of this cluster count calls, so other lists would have empty columns. */
const COLUMNS_WITHOUT_FIGURES = COLUMNS.filter(({ name, isNumber }) => !isNumber || name === 'Instances');

export function ServicesPage() {
  const empty = (
    <Empty title="No services" icon={Boxes}>
      A token sees an instance when it has service:read on its service and node:read on its node.
    </Empty>
  );
  return (
    <Page title="Services">
      <ServiceTable what="services" from={SERVICES} empty={empty} />
    </Page>
  );
}

export function GatewaysPage() {
  const empty = (
    <Empty title="No gateways" icon={DoorOpen} command="lictor connect proxy -gateway=ingress -register -service=edge">
      A gateway lets calls into the mesh, out of it, or across to another datacenter. It appears here when it has registered.
    </Empty>
  );
  return (
    <Page title="Gateways">
      <ServiceTable what="gateways" from={SERVICES} select={gatewaysOf} empty={empty} />
    </Page>
  );
}

interface Props {
  readonly what: string;
  readonly from: string;
  readonly select?: (all: readonly ListedService[]) => readonly ListedService[];
  readonly empty?: ComponentChildren;
  readonly scope?: string;
}

export function ServiceTable({ what, from, select = withoutSidecars, ...props }: Props) {
  const answer = useLive<ListedService[]>(withInstanceHealth(from));
  const calls = useRecentCalls();
  // An answer without edges still changes with its period, which is no reason to sort a long list again.
  const traffic = calls.value?.Edges.length ? calls.value : undefined;
  const services = useMemo(() => select(answer.value ?? []), [answer.value]);
  const rows = useMemo(() => rowsOf(services, traffic), [services, traffic]);
  const filters = useMemo(() => serviceFilters(rows), [services]);
  const hasFigures = rows.some(
    ({ service, figures }) => figures || (!service.PeerName && (service.ConnectedWithProxy || service.ConnectNative)),
  );
  return (
    <Loaded answer={answer} what={what}>
      {() => (
        <div class="stack catalog">
          <Table
            what={what}
            rows={rows}
            columns={hasFigures ? COLUMNS : COLUMNS_WITHOUT_FIGURES}
            filters={filters}
            id={({ service: { Name, PeerName } }) => `${PeerName}/${Name}`}
            {...props}
          />
          {services.length === 1 && services[0]?.Name === 'consul' && !answer.isFiltered && (
            <Empty title="No services of your own yet" icon={Boxes} command="lictor services register -name=web -port=8080">
              The servers register themselves as <code>consul</code>. Register each of your services with the agent of its node.
            </Empty>
          )}
          {hasFigures && (
            <p class="aside">
              The figures are of the calls that each service has received in the last 5 minutes.
              {calls.value?.Hidden && ' They lack the callers that are hidden from your token.'}
              {calls.value?.Truncated && ' The servers have reached a limit, so calls may be missing.'}
              {calls.error && ` They cannot be read now: ${calls.error}`}
            </p>
          )}
        </div>
      )}
    </Loaded>
  );
}

function gatewaysOf(all: readonly ListedService[]): readonly ListedService[] {
  return all.filter(({ Kind }) => Kind?.endsWith('-gateway'));
}
