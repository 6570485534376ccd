import { Compass } from 'lucide';
import type { ComponentChildren } from 'preact';
import { linkIn } from './api/location.ts';
import { Empty } from './components/empty.tsx';
import { lazy } from './components/lazy.tsx';
import { Page } from './components/page.tsx';
import { ChecksPage } from './views/catalog/checks.tsx';
import { NodePage, NodesPage } from './views/catalog/nodes.tsx';
import { GatewaysPage, ServicesPage } from './views/catalog/services.tsx';
import { isKind } from './views/config/entry.ts';
import { OverviewPage } from './views/overview/overview.tsx';
import { SettingsPage } from './views/settings.tsx';
import { Topology } from './views/topology/topology.tsx';

// The overview and the lists of the catalog come with the first load. The code of the other pages is fetched when they are opened.
const AclPage = lazy(async () => (await import('./views/acl/page.tsx')).AclPage);
const InstancePage = lazy(async () => (await import('./views/catalog/instance.tsx')).InstancePage);
const CaPage = lazy(async () => (await import('./views/cluster/ca.tsx')).CaPage);
const EventsPage = lazy(async () => (await import('./views/cluster/gossip.tsx')).EventsPage);
const MembersPage = lazy(async () => (await import('./views/cluster/gossip.tsx')).MembersPage);
const PeerPage = lazy(async () => (await import('./views/cluster/peers.tsx')).PeerPage);
const PeersPage = lazy(async () => (await import('./views/cluster/peers.tsx')).PeersPage);
const ServersPage = lazy(async () => (await import('./views/cluster/servers.tsx')).ServersPage);
const EntriesPage = lazy(async () => (await import('./views/config/entries.tsx')).EntriesPage);
const EntryPage = lazy(async () => (await import('./views/config/entries.tsx')).EntryPage);
const IntentionPage = lazy(async () => (await import('./views/intentions/form.tsx')).IntentionPage);
const NewIntentionPage = lazy(async () => (await import('./views/intentions/form.tsx')).NewIntentionPage);
const IntentionsPage = lazy(async () => (await import('./views/intentions/list.tsx')).IntentionsPage);
const FolderPage = lazy(async () => (await import('./views/kv/folder.tsx')).FolderPage);
const KeyPage = lazy(async () => (await import('./views/kv/key.tsx')).KeyPage);
const SessionsPage = lazy(async () => (await import('./views/kv/sessions.tsx')).SessionsPage);
const IntentionById = lazy(async () => (await import('./views/redirects.tsx')).IntentionById);
const PeerPart = lazy(async () => (await import('./views/redirects.tsx')).PeerPart);
const ShiftPage = lazy(async () => (await import('./views/routing/shift.tsx')).ShiftPage);
const ServicePage = lazy(async () => (await import('./views/service.tsx')).ServicePage);

/** The page for the segments of an address after its datacenter. */
export function pageFor([section = '', ...rest]: readonly string[]): ComponentChildren {
  const [first = '', second = '', third = '', fourth = '', fifth = ''] = rest;
  switch (section) {
    case '':
    case 'overview':
      return <OverviewPage />;
    case 'services':
      if (second === 'routing' && third === 'shift') return <ShiftPage service={first} />;
      if (fourth) return <InstancePage service={first} node={third} id={fourth} tab={fifth} />;
      return first ? <ServicePage name={first} tab={second} /> : <ServicesPage />;
    case 'nodes':
      return first ? <NodePage name={first} tab={second} /> : <NodesPage />;
    case 'checks':
      return <ChecksPage />;
    case 'kv':
      if (rest.length > 1 && rest.at(-1) === 'edit') return <KeyPage name={rest.slice(0, -1).join('/')} />;
      return <FolderPage folder={(rest.at(-1) ? [...rest, ''] : rest).join('/')} />;
    case 'sessions':
      return <SessionsPage />;
    case 'topology':
      return (
        <Page title="Topology">
          <Topology />
        </Page>
      );
    case 'intentions':
      if (first === 'edit' && third) return <IntentionPage pair={{ Destination: second, Source: third, SourcePeer: fourth }} />;
      if (first === 'id' && second) return <IntentionById id={second} />;
      return first === 'create' ? <NewIntentionPage destination={second} /> : <IntentionsPage tab={first} />;
    case 'config':
      return isKind(first) && second ? <EntryPage kind={first} name={second} /> : <EntriesPage />;
    case 'gateways':
      return <GatewaysPage />;
    case 'peers':
      if (second) return <PeerPart peer={first} name={second} />;
      return first ? <PeerPage name={first} /> : <PeersPage />;
    case 'ca':
      return <CaPage />;
    case 'acls':
      return <AclPage tab={first} id={second} />;
    case 'servers':
      return <ServersPage />;
    case 'members':
      return <MembersPage />;
    case 'events':
      return <EventsPage />;
    case 'settings':
      return <SettingsPage />;
    case 'namespaces':
    case 'partitions':
      return <NotFound reason="Lictor has only the default namespace and partition" />;
    default:
      return <NotFound reason="There is no page at this address" />;
  }
}

function NotFound({ reason }: { reason: string }) {
  return (
    <Page title="Not found">
      <Empty title={reason} icon={Compass}>
        Press <kbd>/</kbd> to search, or go to the <a href={linkIn()}>first page</a>.
      </Empty>
    </Page>
  );
}
