import type { Session } from '@lictor/protocol/internal';
import { Lock } from 'lucide';
import { useState } from 'preact/hooks';
import { orElse, useLive } from '../../api/live.ts';
import { lictor, operation } from '../../api/request.ts';
import { Action } from '../../components/confirm.tsx';
import { Empty } from '../../components/empty.tsx';
import { Form, TextField } from '../../components/fields.tsx';
import { Loaded } from '../../components/loaded.tsx';
import { Page, Section } from '../../components/page.tsx';
import { type Column, Table } from '../../components/table.tsx';
import { NodeLink, Tags } from '../../components/values.tsx';
import { path } from '../../text/path.ts';
import { keyLink, type StoredKey } from './keys.ts';

const COLUMNS: readonly Column<Session>[] = [
  {
    name: 'Session',
    value: ({ Name, ID }) => `${Name} ${ID}`,
    cell: ({ Name, ID }) => (
      <>
        {Name}
        <div class="muted">{ID}</div>
      </>
    ),
  },
  { name: 'Node', value: ({ Node }) => Node, cell: ({ Node }) => <NodeLink name={Node} /> },
  { name: 'TTL', value: ({ TTL }) => TTL },
  { name: 'Behavior', value: ({ Behavior }) => Behavior },
  {
    name: 'Checks',
    cell: ({ NodeChecks, ServiceChecks }) => <Tags of={[...(NodeChecks ?? []), ...(ServiceChecks ?? []).map(({ ID }) => ID)]} />,
  },
  {
    name: 'Actions',
    cell: ({ ID, Name, Node, Behavior }) => (
      <Action
        needs={['session', Node]}
        verb="Invalidate"
        title={`Invalidate ${Name || ID}`}
        isDangerous
        effect={Behavior === 'delete' ? 'The keys that it has locked are deleted.' : 'Its locks are released.'}
        {...operation('PUT', path`/v1/session/destroy/${ID}`)}
      />
    ),
  },
];

export function SessionsPage() {
  const sessions = useLive<Session[]>('/v1/session/list');
  const [prefix, setPrefix] = useState('');
  const [searched, setSearched] = useState<string>();
  return (
    <Page title="Sessions and locks">
      <Loaded answer={sessions} what="sessions">
        {(rows) => <Table what="sessions" rows={rows} columns={COLUMNS} id={({ ID }) => ID} empty={<NoSessions />} />}
      </Loaded>
      <Section title="Locks">
        <p class="muted">Finding locks reads every key with the prefix, so give one in a large store.</p>
        <Form onSubmit={() => setSearched(prefix)}>
          <div class="row">
            <TextField label="Prefix" value={prefix} onChange={setPrefix} />
            <button type="submit">Find locks</button>
          </div>
        </Form>
        {searched !== undefined && <Locks prefix={searched} sessions={sessions.value ?? []} />}
      </Section>
    </Page>
  );
}

function NoSessions() {
  return (
    <Empty title="No sessions" icon={Lock} command={lictor('lock', {}, 'jobs/example', 'sleep', '60')}>
      A program creates a session to hold a lock or to elect a leader. This command holds one for a minute.
    </Empty>
  );
}

function Locks({ prefix, sessions }: { prefix: string; sessions: readonly Session[] }) {
  const holders = new Map(sessions.map(({ ID, Name, Node }) => [ID, `${Name || ID} on ${Node}`]));
  const columns: readonly Column<StoredKey>[] = [
    { name: 'Key', value: ({ Key }) => Key, cell: ({ Key }) => <a href={keyLink(Key)}>{Key}</a> },
    { name: 'Held by', value: (key) => holders.get(key.Session ?? '') ?? key.Session },
  ];
  return (
    <Loaded answer={orElse(useLive<StoredKey[]>(path`/v1/kv/${prefix}?recurse`), [])} what="keys">
      {(keys) => <Table what="locks" scope="locks" rows={keys.filter((key) => key.Session)} columns={columns} id={({ Key }) => Key} />}
    </Loaded>
  );
}
