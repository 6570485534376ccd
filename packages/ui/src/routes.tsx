import { Compass } from 'lucide';
import type { ComponentChildren } from 'preact';
import { linkIn } from './api/location.ts';
import { Empty } from './components/empty.tsx';
import { lazy } from './components/lazy.tsx';
import { Page } from './components/page.tsx';
import { AclsPage } from './views/acl/lists.tsx';
import { AclObjectPage, isObjectTab } from './views/acl/object.tsx';
import { ChecksPage } from './views/catalog/checks.tsx';
import { InstancePage } from './views/catalog/instance.tsx';
import { NodePage, NodesPage } from './views/catalog/nodes.tsx';
import { GatewaysPage, ServicesPage } from './views/catalog/services.tsx';
import { CaPage } from './views/cluster/ca.tsx';
import { EventsPage, MembersPage } from './views/cluster/gossip.tsx';
import { PeerPage, PeersPage } from './views/cluster/peers.tsx';
import { ServersPage } from './views/cluster/servers.tsx';
import { EntriesPage, EntryPage } from './views/config/entries.tsx';
import { isKind } from './views/config/entry.ts';
import { IntentionPage, NewIntentionPage } from './views/intentions/form.tsx';
import { IntentionsPage } from './views/intentions/list.tsx';
import { FolderPage } from './views/kv/folder.tsx';
import { KeyPage } from './views/kv/key.tsx';
import { SessionsPage } from './views/kv/sessions.tsx';
import { OverviewPage } from './views/overview/overview.tsx';
import { IntentionById, PeerPart } from './views/redirects.tsx';
import { ServicePage } from './views/service.tsx';
import { SettingsPage } from './views/settings.tsx';
import { Topology } from './views/topology/topology.tsx';

const ShiftPage = lazy(async () => (await import('./views/routing/shift.tsx')).ShiftPage);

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
      return isObjectTab(first) && second ? <AclObjectPage tab={first} id={second} /> : <AclsPage tab={first || 'tokens'} />;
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
