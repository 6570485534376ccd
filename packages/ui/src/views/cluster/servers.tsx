import type { AutopilotConfiguration, AutopilotServer, AutopilotState } from '@lictor/protocol/internal';
import { useState } from 'preact/hooks';
import { datacenter } from '../../api/location.ts';
import { lictor, operation, saveFile, send } from '../../api/request.ts';
import { Action } from '../../components/confirm.tsx';
import { Field } from '../../components/fields.tsx';
import { Live } from '../../components/loaded.tsx';
import { Page, Section } from '../../components/page.tsx';
import { type Column, Table } from '../../components/table.tsx';
import { Facts, NodeLink, Status } from '../../components/values.tsx';
import { plural } from '../../text/format.ts';
import { path } from '../../text/path.ts';

const COLUMNS: readonly Column<AutopilotServer>[] = [
  { name: 'Server', value: ({ Name }) => Name, cell: ({ Name }) => <NodeLink name={Name} /> },
  { name: 'Role', value: (server) => server.Status, cell: (server) => <Status is={server.Status} /> },
  { name: 'Health', cell: ({ Healthy }) => <Status is={Healthy ? 'healthy' : 'unhealthy'} /> },
  { name: 'Address', value: ({ Address }) => Address },
  { name: 'Version', value: ({ Version }) => Version },
  { name: 'Term', value: ({ LastTerm }) => LastTerm, isNumber: true },
  { name: 'Index', value: ({ LastIndex }) => LastIndex, isNumber: true },
  { name: 'Last contact', cell: ({ LastContact }) => LastContact, isNumber: true },
  {
    name: 'Actions',
    cell: ({ ID, Name, Status: role }) =>
      role === 'voter' && (
        <Action
          needs={['operator']}
          verb="Make leader"
          title={`Make ${Name} the leader`}
          effect="Writes wait until the election has ended."
          {...operation('POST', path`/v1/operator/raft/transfer-leader?id=${ID}`, {
            command: lictor('operator raft transfer-leader', { id: ID }),
          })}
        />
      ),
  },
];

interface RaftServer {
  readonly ID: string;
  readonly Node: string;
  readonly Address: string;
  readonly Voter: boolean;
}

const RAFT_COLUMNS: readonly Column<RaftServer>[] = [
  { name: 'Server', value: ({ Node }) => Node },
  { name: 'ID', value: ({ ID }) => ID, cell: ({ ID }) => <code>{ID}</code> },
  { name: 'Address', value: ({ Address }) => Address },
  { name: 'Votes', value: ({ Voter }) => (Voter ? 'yes' : 'no') },
];

export function ServersPage() {
  return (
    <Page title="Servers">
      <Live<AutopilotState> from="/v1/operator/autopilot/state" what="servers">
        {({ Healthy, FailureTolerance, Servers }) => (
          <>
            <Facts
              of={{
                Cluster: <Status is={Healthy ? 'healthy' : 'unhealthy'} />,
                'Survives the loss of': plural(FailureTolerance, 'server'),
              }}
            />
            <Table
              what="servers"
              rows={Object.values(Servers).toSorted((a, b) => Number(a.Healthy) - Number(b.Healthy) || a.Name.localeCompare(b.Name))}
              columns={COLUMNS}
              id={({ ID }) => ID}
            />
          </>
        )}
      </Live>
      <Section title="Raft configuration">
        {/* A stale read also answers while there is no leader, which is when operators need it. */}
        <Live<{ Servers: RaftServer[] }> from="/v1/operator/raft/configuration?stale" what="Raft peers">
          {({ Servers }) => <Table what="Raft peers" scope="raft" rows={Servers} columns={RAFT_COLUMNS} id={({ ID }) => ID} />}
        </Live>
      </Section>
      <Section title="Autopilot">
        <Live<AutopilotConfiguration> from="/v1/operator/autopilot/configuration" what="settings">
          {(autopilot) => (
            <Facts
              of={{
                'Removes dead servers': autopilot.CleanupDeadServers ? 'yes' : 'no',
                'Last contact threshold': autopilot.LastContactThreshold,
                'Most trailing entries': autopilot.MaxTrailingLogs,
                'Least quorum': autopilot.MinQuorum,
                'Stabilization time': autopilot.ServerStabilizationTime,
              }}
            />
          )}
        </Live>
      </Section>
      <Snapshots />
    </Page>
  );
}

function Snapshots() {
  const [file, setFile] = useState<File>();
  const name = `${datacenter.value}-${new Date().toISOString().slice(0, 10)}.snap`;
  const save = async (): Promise<void> => saveFile(name, await (await send('GET', '/v1/snapshot')).blob());
  return (
    <Section
      title="Snapshots"
      actions={
        <Action
          needs={['acl']}
          verb="Save snapshot"
          title="Save a snapshot"
          effect="The file contains all tokens and the keys of the CA. Keep it as you keep secrets."
          command={lictor('snapshot save', {}, name)}
          run={save}
        />
      }
    >
      <div class="card padded stack">
        <p class="muted">A snapshot holds the whole state of the datacenter. Restoring one replaces that state.</p>
        <div class="row">
          <Field label="Snapshot to restore">
            {(id) => <input id={id} type="file" onChange={(event) => setFile(event.currentTarget.files?.[0])} />}
          </Field>
          {file && (
            <Action
              needs={['acl']}
              verb="Restore"
              title={`Restore ${file.name}`}
              isDangerous
              effect={`It replaces the whole state of ${datacenter.value}: catalog, keys, intentions, tokens and CA. Every later write is lost.`}
              command={lictor('snapshot restore', {}, file.name)}
              run={() => send('PUT', '/v1/snapshot', file)}
            />
          )}
        </div>
      </div>
    </Section>
  );
}
