import type { NodeInfo } from '@lictor/protocol/internal';
import { Server } from 'lucide';
import { useMemo } from 'preact/hooks';
import { useLive } from '../../api/live.ts';
import { link } from '../../api/location.ts';
import { Empty } from '../../components/empty.tsx';
import { Loaded } from '../../components/loaded.tsx';
import { Page, Tabs } from '../../components/page.tsx';
import { type Column, Table } from '../../components/table.tsx';
import { Facts, NodeLink, Status, Tags } from '../../components/values.tsx';
import { formatCount } from '../../text/format.ts';
import { path } from '../../text/path.ts';
import { CheckTable } from './checks.tsx';
import { nodeFilters } from './filters.ts';
import { HealthBadge } from './health.tsx';
import { instancesOn, summarize } from './instance-health.ts';
import { InstanceTable } from './instances.tsx';
import { Metadata } from './metadata.tsx';
import { NodeActions } from './node-actions.tsx';
import { countChecks, type Health, type HealthSummary, severityOf, worstFirst, worstOf } from './summaries.ts';

const TABS = { 'health-checks': 'Checks', 'service-instances': 'Instances', metadata: 'Metadata' };

interface NodeRow {
  readonly node: NodeInfo;
  /** The health by the node's own checks. */
  readonly health: Health;
  readonly instances: HealthSummary;
}

const COLUMNS: readonly Column<NodeRow>[] = [
  { name: 'Node', value: ({ node }) => node.Node, cell: ({ node }) => <NodeLink name={node.Node} /> },
  { name: 'Health', cell: ({ health }) => <Status is={health} /> },
  { name: 'Instances', value: ({ instances }) => instances.InstanceCount, cell: ({ instances }) => <InstanceCount of={instances} /> },
  { name: 'Address', value: ({ node }) => node.Address, cell: ({ node }) => <span class="unbroken">{node.Address}</span> },
  { name: 'Metadata', value: ({ node }) => metaOf(node).join(' '), cell: ({ node }) => <Tags of={metaOf(node)} /> },
];

export function NodesPage() {
  const answer = useLive<NodeInfo[]>('/v1/internal/ui/nodes');
  const rows = useMemo(() => {
    const local = answer.value?.filter(({ PeerName }) => !PeerName).map(rowOf) ?? [];
    return worstFirst(local, ({ health, instances }) => severityOf(health) + severityOf(worstOf(instances)));
  }, [answer.value]);
  const filters = useMemo(() => nodeFilters(rows), [rows]);
  const empty = (
    <Empty title="No nodes" icon={Server}>
      A node appears when its agent has joined the cluster, if your token may read it.
    </Empty>
  );
  return (
    <Page title="Nodes">
      <Loaded answer={answer} what="nodes">
        {() => (
          <div class="stack catalog">
            <Table what="nodes" rows={rows} columns={COLUMNS} filters={filters} empty={empty} id={({ node }) => node.Node} />
          </div>
        )}
      </Loaded>
    </Page>
  );
}

export function NodePage({ name, tab }: { name: string; tab: string }) {
  const answer = useLive<NodeInfo>(path`/v1/internal/ui/node/${name}`);
  const checks = answer.value?.Checks ?? [];
  const current = Object.hasOwn(TABS, tab) ? tab : 'health-checks';
  return (
    <Page title={name} parents={[['Nodes', link('nodes')]]} actions={answer.value && <NodeActions node={name} checks={checks} />}>
      <Loaded answer={answer} what="services and checks">
        {(node) => (
          <>
            <Summary {...rowOf(node)} />
            <Tabs tabs={TABS} current={current} href={(each) => link('nodes', name, each)} />
            {current === 'health-checks' && <CheckTable checks={checks} />}
            {current === 'service-instances' && <InstanceTable of={instancesOn(node)} owner="node" />}
            {current === 'metadata' && <Metadata of={node.Meta} block="node_meta" />}
          </>
        )}
      </Loaded>
    </Page>
  );
}

function Summary({ node, health, instances }: NodeRow) {
  return (
    <div class="card summary">
      <Facts
        of={{
          Health: <Status is={health} />,
          Instances: <InstanceCount of={instances} />,
          Address: node.Address,
          ID: node.ID,
        }}
      />
    </div>
  );
}

function InstanceCount({ of }: { of: HealthSummary }) {
  return severityOf(worstOf(of)) > 0 ? <HealthBadge of={of} /> : <>{formatCount(of.InstanceCount)}</>;
}

function rowOf(node: NodeInfo): NodeRow {
  const health = worstOf(countChecks(node.Checks?.filter(({ ServiceID }) => !ServiceID)));
  return { node, health, instances: summarize({ instances: instancesOn(node), otherProxies: [] }) };
}

function metaOf({ Meta }: NodeInfo): string[] {
  return Object.entries(Meta ?? {}).flatMap(([name, value]) => (value ? `${name}=${value}` : []));
}
