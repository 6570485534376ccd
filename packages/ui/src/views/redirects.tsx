// These addresses of Consul's UI cannot be translated without asking the agent.
import type { CheckServiceNode, Intention } from '@lictor/protocol/internal';
import { useLayoutEffect } from 'preact/hooks';
import { useLive } from '../api/live.ts';
import { link, redirect } from '../api/location.ts';
import { Live, Loading } from '../components/loaded.tsx';
import { Page } from '../components/page.tsx';
import { path } from '../text/path.ts';
import { ImportedServicePage } from './cluster/peers.tsx';
import { intentionLink, pairOf } from './intentions/pair.ts';

const PEER_TABS = ['imported-services', 'exported-services', 'addresses'];

export function IntentionById({ id }: { id: string }) {
  return (
    <Page title="Intention" parents={[['Intentions', link('intentions')]]}>
      <Live<Intention> from={path`/v1/connect/intentions/${id}`} what="details of this intention">
        {(intention) => <Redirect to={intentionLink(pairOf(intention))} />}
      </Live>
    </Page>
  );
}

/** The segment after a peer is a tab in Consul's UI, and an imported service here. A service with the name of a tab has priority. */
export function PeerPart({ peer, name }: { peer: string; name: string }) {
  return PEER_TABS.includes(name) ? <PeerTab peer={peer} name={name} /> : <ImportedServicePage peer={peer} name={name} />;
}

function PeerTab({ peer, name }: { peer: string; name: string }) {
  const { status, value } = useLive<CheckServiceNode[]>(path`/v1/health/service/${name}?peer=${peer}`);
  if (status === 0) return <Loading what="the peer" />;
  return value?.length ? <ImportedServicePage peer={peer} name={name} /> : <Redirect to={link('peers', peer) + location.search} />;
}

function Redirect({ to }: { to: string }) {
  useLayoutEffect(() => redirect(to), [to]);
  return null;
}
