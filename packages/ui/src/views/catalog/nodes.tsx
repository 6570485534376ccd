import type { NodeInfo } from '@lictor/protocol/internal';
import { useLive } from '../../api/live.ts';
import { link } from '../../api/location.ts';
import { Live, Loaded } from '../../components/loaded.tsx';
import { Page, Section } from '../../components/page.tsx';
import { type Column, Table } from '../../components/table.tsx';
import { Facts, NodeLink, Tags } from '../../components/values.tsx';
import { path } from '../../text/path.ts';
import { CheckTable, healthColumn } from './checks.tsx';
import { InstanceTable } from './instances.tsx';
import { NodeActions } from './node-actions.tsx';
import { countChecks, failingFirst, worstOf } from './summaries.ts';

const metaOf = ({ Meta }: NodeInfo): string[] => Object.entries(Meta ?? {}).flatMap(([name, value]) => (value ? `${name}=${value}` : []));

const COLUMNS: readonly Column<NodeInfo>[] = [
  { name: 'Node', value: (node) => node.Node, cell: (node) => <NodeLink name={node.Node} /> },
  healthColumn((node) => countChecks(node.Checks)),
  { name: 'Address', value: (node) => node.Address },
  { name: 'Services', value: (node) => node.Services?.length ?? 0 },
  { name: 'Metadata', value: (node) => metaOf(node).join(' '), cell: (node) => <Tags of={metaOf(node)} /> },
];

export function NodesPage() {
  return (
    <Page title="Nodes">
      <Live<NodeInfo[]> from="/v1/internal/ui/nodes" what="nodes">
        {(nodes) => (
          <Table
            what="nodes"
            rows={failingFirst(
              nodes.filter(({ PeerName }) => !PeerName),
              ({ Checks }) => worstOf(countChecks(Checks)),
            )}
            columns={COLUMNS}
            id={({ Node }) => Node}
          />
        )}
      </Live>
    </Page>
  );
}

export function NodePage({ name }: { name: string }) {
  const answer = useLive<NodeInfo>(path`/v1/internal/ui/node/${name}`);
  const checks = answer.value?.Checks ?? [];
  const checksOf = Map.groupBy(checks, ({ ServiceID }) => ServiceID);
  return (
    <Page title={name} parents={[['Nodes', link('nodes')]]} actions={answer.value && <NodeActions node={name} checks={checks} />}>
      <Loaded answer={answer} what="services and checks">
        {(Node) => (
          <>
            <Facts of={{ Address: Node.Address, ID: Node.ID }} />
            <Facts of={Node.Meta} />
            <Section title="Services">
              <InstanceTable
                of={(Node.Services ?? []).map((Service) => ({
                  Node,
                  Service,
                  Checks: ['', Service.ID].flatMap((id) => checksOf.get(id) ?? []),
                }))}
              />
            </Section>
            <Section title="Checks">
              <CheckTable checks={checks} />
            </Section>
          </>
        )}
      </Loaded>
    </Page>
  );
}
