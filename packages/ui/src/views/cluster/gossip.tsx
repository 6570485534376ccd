import type { FiredEvent } from '@lictor/protocol/internal';
import { Radio } from 'lucide';
import type { ComponentChildren } from 'preact';
import { remoteDatacenter } from '../../api/location.ts';
import { operation } from '../../api/request.ts';
import { Action } from '../../components/confirm.tsx';
import { Empty } from '../../components/empty.tsx';
import { Live } from '../../components/loaded.tsx';
import { Page } from '../../components/page.tsx';
import { type Column, type Filter, LiveTable, Table } from '../../components/table.tsx';
import { NodeLink, Notice, Status } from '../../components/values.tsx';
import { decodeBase64, maybeText } from '../../text/bytes.ts';
import { formatAddress } from '../../text/format.ts';
import { path } from '../../text/path.ts';
import { formatCommand } from '../../text/shell.ts';

interface ListedMember {
  readonly Name: string;
  readonly Addr: string;
  readonly Port: number;
  readonly Tags: Readonly<Record<string, string>>;
  readonly Status: number;
}

type ListedEvent = Omit<FiredEvent, 'Payload'> & { readonly Payload: string | null };

const statusOf = (member: ListedMember): string => ['none', 'alive', 'leaving', 'left', 'failed'][member.Status] ?? 'unknown';
const typeOf = (member: ListedMember): string => (member.Tags.role === 'consul' ? 'server' : 'client');
const failedFirst = (a: ListedMember, b: ListedMember): number =>
  Number(statusOf(b) === 'failed') - Number(statusOf(a) === 'failed') || a.Name.localeCompare(b.Name);

const MEMBER_FILTERS: readonly Filter<ListedMember>[] = [
  {
    name: 'status',
    label: 'Status',
    options: ['alive', 'leaving', 'left', 'failed'],
    matches: (member, status) => statusOf(member) === status,
  },
  { name: 'type', label: 'Type', options: ['server', 'client'], matches: (member, type) => typeOf(member) === type },
];

const MEMBER_COLUMNS: readonly Column<ListedMember>[] = [
  { name: 'Member', value: ({ Name }) => Name, cell: ({ Name }) => <NodeLink name={Name} /> },
  { name: 'Status', value: statusOf, cell: (member) => <Status is={statusOf(member)} /> },
  { name: 'Type', value: typeOf },
  { name: 'Address', value: ({ Addr, Port }) => formatAddress(Addr, Port) },
  { name: 'Build', value: (member) => member.Tags.build?.split(':')[0] },
  {
    name: 'Actions',
    cell: (member) =>
      statusOf(member) === 'failed' && (
        <Action
          needs={['operator']}
          verb="Force leave"
          title={`Make ${member.Name} leave`}
          isDangerous
          effect="Its node and services leave the catalog. It joins again if it comes back."
          {...operation('PUT', path`/v1/agent/force-leave/${member.Name}`, { command: formatCommand('force-leave', {}, [member.Name]) })}
        />
      ),
  },
];

const EVENT_COLUMNS: readonly Column<ListedEvent>[] = [
  { name: 'Event', value: ({ Name }) => Name },
  { name: 'Payload', value: ({ Payload }) => maybeText(decodeBase64(Payload)) ?? '(binary)' },
  { name: 'Node filter', value: ({ NodeFilter }) => NodeFilter },
  { name: 'Service filter', value: ({ ServiceFilter, TagFilter }) => `${ServiceFilter} ${TagFilter}` },
  { name: 'ID', value: ({ ID }) => ID },
];

export function MembersPage() {
  return (
    <GossipPage title="Members">
      <LiveTable
        from="/v1/agent/members"
        what="members"
        select={(members) => members.toSorted(failedFirst)}
        columns={MEMBER_COLUMNS}
        filters={MEMBER_FILTERS}
        id={({ Name }) => Name}
      />
    </GossipPage>
  );
}

export function EventsPage() {
  return (
    <GossipPage title="Events">
      <p class="muted">The latest user events that this agent has received, newest first.</p>
      <Live<ListedEvent[]> from="/v1/event/list" what="events">
        {(events) => <Table what="events" rows={events.toReversed()} columns={EVENT_COLUMNS} id={({ ID }) => ID} empty={<NoEvents />} />}
      </Live>
    </GossipPage>
  );
}

function NoEvents() {
  return (
    <Empty title="No events" icon={Radio} command="lictor event -name=deploy v2">
      An event reaches every agent by gossip, and starts the handlers that watch for it. Agents forget events when they restart.
    </Empty>
  );
}

function GossipPage({ title, children }: { title: string; children: ComponentChildren }) {
  const remote = remoteDatacenter.value;
  return (
    <Page title={title}>
      {remote === undefined ? children : <Notice>Only the agents of {remote} know these. Open the UI of one of them.</Notice>}
    </Page>
  );
}
