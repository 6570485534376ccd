import type { CheckServiceNode, Peering } from '@lictor/protocol/internal';
import { Handshake } from 'lucide';
import { useState } from 'preact/hooks';
import { useLive } from '../../api/live.ts';
import { link, navigate, remoteDatacenter } from '../../api/location.ts';
import { lictor, operation } from '../../api/request.ts';
import { Action } from '../../components/confirm.tsx';
import { Empty } from '../../components/empty.tsx';
import { Live, Loaded } from '../../components/loaded.tsx';
import { Page, Section } from '../../components/page.tsx';
import { type Column, type Filter, Table } from '../../components/table.tsx';
import { Code, Facts, Notice, Status, Time, toneOf } from '../../components/values.tsx';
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
  { name: 'Imported', value: ({ StreamStatus }) => StreamStatus.ImportedServices?.length ?? 0, isNumber: true },
  { name: 'Exported', value: ({ StreamStatus }) => StreamStatus.ExportedServices?.length ?? 0, isNumber: true },
];

const MEANINGS: Readonly<Record<Peering['State'], string>> = {
  PENDING: 'This cluster waits until the peer establishes the peering with its token.',
  ESTABLISHING: 'This cluster is dialing the peer.',
  ACTIVE: 'The clusters are connected. Each sees the services that the other exports to it.',
  FAILING: "The connection is lost, so the imported services may be out of date. The leader's log has the cause.",
  DELETING: 'The peering is being deleted.',
  TERMINATED: 'The peer has deleted the peering. Delete it here too, or renew it with a new token.',
};

const FILTERS: readonly Filter<Peering>[] = [
  {
    name: 'state',
    label: 'State',
    options: Object.keys(MEANINGS).map((state) => state.toLowerCase()),
    matches: ({ State }, state) => State.toLowerCase() === state,
  },
];

export function PeersPage() {
  const answer = useLive<Peering[]>('/v1/peerings');
  const peerings = answer.value ?? [];
  const [generated, setGenerated] = useState<GeneratedToken>();
  const actions = (
    <>
      <GenerateToken peerings={peerings} onGenerated={setGenerated} />
      <EstablishPeering peerings={peerings} />
    </>
  );
  return (
    <Page title="Peers" actions={remoteDatacenter.value === undefined && actions}>
      {generated && <TokenNotice {...generated} />}
      <Loaded answer={answer} what="peers">
        {(rows) => <Table what="peers" rows={rows} columns={COLUMNS} filters={FILTERS} id={({ ID }) => ID} empty={<NoPeers />} />}
      </Loaded>
    </Page>
  );
}

function NoPeers() {
  return (
    <Empty title="No peers" icon={Handshake} command="lictor peering generate-token -name=other">
      <ol class="steps">
        <li>Choose "Generate token" in one cluster, and copy the token.</li>
        <li>Paste it into "Establish peering" in the other, which then dials the first.</li>
        <li>Export the services that the peer may see.</li>
      </ol>
    </Empty>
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
        {(peering) => <PeerState {...peering} />}
      </Live>
      <Section title="Imported services">
        <ServiceTable what="imported services" from={SERVICES + path`?peer=${name}`} />
      </Section>
    </Page>
  );
}

function PeerState({ Name, State, Remote, PeerServerAddresses, StreamStatus }: Peering) {
  const state = State.toLowerCase();
  return (
    <>
      <Facts
        of={{
          State: <Status is={state} />,
          Datacenter: Remote.Datacenter,
          Servers: PeerServerAddresses?.join(', '),
          'Last heard': StreamStatus.LastReceive && <Time at={StreamStatus.LastReceive} />,
          'Exported services': StreamStatus.ExportedServices?.join(', '),
        }}
      />
      <Notice tone={toneOf(state)}>
        <p role="status">{MEANINGS[State]}</p>
      </Notice>
      {State === 'ACTIVE' && !StreamStatus.ExportedServices?.length && (
        <Section title="Exported services">
          <p class="muted">The peer sees no service of this cluster yet. This command exports one.</p>
          <Code>{lictor('services export', { name: 'web', 'consumer-peers': Name })}</Code>
        </Section>
      )}
    </>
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
