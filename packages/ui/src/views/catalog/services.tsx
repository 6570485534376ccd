import type { ListedService } from '@lictor/protocol/internal';
import { link } from '../../api/location.ts';
import { Live } from '../../components/loaded.tsx';
import { Page } from '../../components/page.tsx';
import { type Column, Table } from '../../components/table.tsx';
import { ServiceLink, Tags } from '../../components/values.tsx';
import { healthColumn } from './checks.tsx';
import { failingFirst, SERVICES, worstOf } from './summaries.ts';

const COLUMNS: readonly Column<ListedService>[] = [
  {
    name: 'Service',
    value: ({ Name }) => Name,
    cell: ({ Name, PeerName }) => (PeerName ? <a href={link('peers', PeerName, Name)}>{Name}</a> : <ServiceLink name={Name} />),
  },
  healthColumn((service) => service),
  { name: 'Instances', value: (service) => service.InstanceCount },
  { name: 'Mesh', value: describeMembership },
  { name: 'Tags', value: (service) => service.Tags?.join(' '), cell: (service) => <Tags of={service.Tags} /> },
];

export function ServicesPage() {
  return (
    <Page title="Services">
      <ServiceTable what="services" from={SERVICES} />
    </Page>
  );
}

export function GatewaysPage() {
  return (
    <Page title="Gateways">
      <ServiceTable what="gateways" from={SERVICES} select={(all) => all.filter(({ Kind }) => Kind?.endsWith('-gateway'))} />
    </Page>
  );
}

type Selection = (all: readonly ListedService[]) => readonly ListedService[];

export function ServiceTable({ what, from, select = withoutSidecars }: { what: string; from: string; select?: Selection }) {
  return (
    <Live<ListedService[]> from={from} what={what}>
      {(all) => (
        <Table what={what} rows={failingFirst(select(all), worstOf)} columns={COLUMNS} id={({ Name, PeerName }) => `${PeerName}/${Name}`} />
      )}
    </Live>
  );
}

/**
 * Removes sidecars from the list, because each is shown on the page of its service. A proxy that matches no listed service keeps its row.
 */
function withoutSidecars(all: readonly ListedService[]): readonly ListedService[] {
  const sidecars = new Set(all.filter((service) => service.ConnectedWithProxy).map(({ Name }) => `${Name}-sidecar-proxy`));
  return all.filter(({ Kind, Name }) => Kind !== 'connect-proxy' || !sidecars.has(Name));
}

function describeMembership(service: ListedService): string {
  if (service.PeerName) return `from peer ${service.PeerName}`;
  if (service.Kind) return service.Kind;
  if (service.ConnectNative) return 'native';
  if (service.ConnectedWithProxy) return 'sidecar';
  return service.ConnectedWithGateway ? 'through a gateway' : '';
}
