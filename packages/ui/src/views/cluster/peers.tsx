import type { CheckServiceNode, Peering } from '@lictor/protocol';
import { useState } from 'preact/hooks';
import { link, navigate, remoteDatacenter } from '../../api/location.ts';
import { operation } from '../../api/request.ts';
import { Action } from '../../components/confirm.tsx';
import { Live } from '../../components/loaded.tsx';
import { Page, Section } from '../../components/page.tsx';
import { type Column, LiveTable } from '../../components/table.tsx';
import { Facts, Status } from '../../components/values.tsx';
import { path } from '../../text/path.ts';
import { formatCommand } from '../../text/shell.ts';
import { pairSidecars } from '../catalog/instance-health.ts';
import { InstanceTable } from '../catalog/instances.tsx';
import { ServiceTable } from '../catalog/services.tsx';
import { SERVICES } from '../catalog/summaries.ts';
import { EstablishPeering, type GeneratedToken, GenerateToken, TokenNotice } from './new-peering.tsx';

const COLUMNS: readonly Column<Peering>[] = [
  { name: 'Peer', value: ({ Name }) => Name, cell: ({ Name }) => <a href={link('peers', Name)}>{Name}</a> },
  { name: 'State', value: ({ State }) => State, cell: ({ State }) => <Status is={State.toLowerCase()} /> },
  { name: 'Datacenter', value: ({ Remote }) => Remote.Datacenter },
  { name: 'Imported', value: ({ StreamStatus }) => StreamStatus.ImportedServices?.length ?? 0 },
  { name: 'Exported', value: ({ StreamStatus }) => StreamStatus.ExportedServices?.length ?? 0 },
];

export function PeersPage() {
  const [generated, setGenerated] = useState<GeneratedToken>();
  const actions = (
    <>
      <GenerateToken onGenerated={setGenerated} />
      <EstablishPeering />
    </>
  );
  return (
    <Page title="Peers" actions={remoteDatacenter.value === undefined && actions}>
      {generated && <TokenNotice {...generated} />}
      <LiveTable from="/v1/peerings" what="peers" columns={COLUMNS} id={({ ID }) => ID} />
    </Page>
  );
}

export function PeerPage({ name }: { name: string }) {
  const target = path`/v1/peering/${name}`;
  const remove = (
    <Action
      needs={['peering']}
      verb="Delete"
      title={`Delete the peering with ${name}`}
      isDangerous
      effect="Its services leave the catalog, and calls in both directions end."
      {...operation('DELETE', target, { command: formatCommand('peering delete', { name }) })}
      onDone={() => navigate(link('peers'))}
    />
  );
  return (
    <Page title={name} parents={[['Peers', link('peers')]]} actions={remoteDatacenter.value === undefined && remove}>
      <Live<Peering> from={target} what="details of this peer">
        {({ State, PeerServerAddresses, StreamStatus }) => (
          <Facts
            of={{
              State: <Status is={State.toLowerCase()} />,
              Servers: PeerServerAddresses?.join(', '),
              'Exported services': StreamStatus.ExportedServices?.join(', '),
            }}
          />
        )}
      </Live>
      <Section title="Imported services">
        <ServiceTable what="imported services" from={SERVICES + path`?peer=${name}`} />
      </Section>
    </Page>
  );
}

export function ImportedServicePage({ peer, name }: { peer: string; name: string }) {
  return (
    <Page
      title={name}
      parents={[
        ['Peers', link('peers')],
        [peer, link('peers', peer)],
      ]}
    >
      <Live<CheckServiceNode[]> from={path`/v1/health/service/${name}?peer=${peer}`} what="instances">
        {(instances) => <InstanceTable of={pairSidecars(instances, []).instances} owner="peer" />}
      </Live>
    </Page>
  );
}
