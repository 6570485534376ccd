import type { GatewayService } from '@lictor/protocol/internal';
import { link } from '../../api/location.ts';
import { Live } from '../../components/loaded.tsx';
import { Section } from '../../components/page.tsx';
import { type Column, LiveTable, Table } from '../../components/table.tsx';
import { ServiceLink } from '../../components/values.tsx';
import { path } from '../../text/path.ts';

const COLUMNS: readonly Column<GatewayService>[] = [
  { name: 'Service', value: ({ Service }) => Service.Name, cell: ({ Service }) => <ServiceLink name={Service.Name} /> },
  { name: 'Port', value: (linked) => linked.Port },
  { name: 'Protocol', value: (linked) => linked.Protocol },
  { name: 'Hosts', value: (linked) => linked.Hosts?.join(', ') ?? linked.SNI },
];

interface BoundListener {
  readonly Name: string;
  readonly Routes?: readonly { readonly Kind: string; readonly Name: string }[] | null;
}

const LISTENER_COLUMNS: readonly Column<BoundListener>[] = [
  { name: 'Listener', value: (listener) => listener.Name },
  {
    name: 'Routes',
    cell: ({ Routes }) => (
      <div class="row">
        {Routes?.map(({ Kind, Name }) => (
          <a href={link('config', Kind, Name)}>{Name}</a>
        ))}
      </div>
    ),
  },
];

/** Lists the services that are linked to an ingress, terminating or API gateway. */
export function GatewayLinks({ kind, name }: { kind: string; name: string }) {
  return (
    <Section title="Linked services" actions={<a href={link('config', kind, name)}>Config entry</a>}>
      {kind === 'api-gateway' ? (
        <Live<{ Listeners?: BoundListener[] }> from={path`/v1/config/bound-api-gateway/${name}`} what="listeners">
          {({ Listeners }) => (
            <Table what="listeners" scope="listeners" rows={Listeners ?? []} columns={LISTENER_COLUMNS} id={({ Name }) => Name} />
          )}
        </Live>
      ) : (
        <LiveTable
          from={path`/v1/catalog/gateway-services/${name}`}
          what="linked services"
          scope="linked"
          columns={COLUMNS}
          id={({ Service, Port }) => `${Service.Name}:${Port}`}
        />
      )}
    </Section>
  );
}
