import type { CheckServiceNode, Upstream } from '@lictor/protocol';
import type { NodeInfo } from '@lictor/protocol/internal';
import { useLive } from '../../api/live.ts';
import { link } from '../../api/location.ts';
import { Loaded } from '../../components/loaded.tsx';
import { Page, Section } from '../../components/page.tsx';
import { type Column, Table } from '../../components/table.tsx';
import { Code, Facts, NodeLink, Notice, ServiceLink, Tags } from '../../components/values.tsx';
import { formatAddress, formatJson } from '../../text/format.ts';
import { path } from '../../text/path.ts';
import { CheckTable, healthColumn } from './checks.tsx';
import { NodeActions } from './node-actions.tsx';
import { countChecks, failingFirst, worstOf } from './summaries.ts';

type ListedInstance = Omit<CheckServiceNode, 'Node'> & { readonly Node: Pick<NodeInfo, 'Node' | 'Address'> };

const addressOf = ({ Node, Service }: ListedInstance): string => formatAddress(Service.Address || Node.Address, Service.Port);

const COLUMNS: readonly Column<ListedInstance>[] = [
  {
    name: 'Instance',
    value: ({ Service }) => Service.ID,
    cell: ({ Node, Service }) => <a href={link('services', Service.Service, 'instances', Node.Node, Service.ID)}>{Service.ID}</a>,
  },
  { name: 'Node', value: ({ Node }) => Node.Node, cell: ({ Node }) => <NodeLink name={Node.Node} /> },
  healthColumn(({ Checks }) => countChecks(Checks)),
  { name: 'Address', value: addressOf },
  { name: 'Tags', value: ({ Service }) => Service.Tags?.join(' '), cell: ({ Service }) => <Tags of={Service.Tags} /> },
];
/** Instances and nodes of a peer have no pages here. */
const PEER_COLUMNS = COLUMNS.map(({ name, value }) => ({ name, ...(value && { value }) }));

const UPSTREAM_COLUMNS: readonly Column<Upstream>[] = [
  { name: 'Destination', value: (upstream) => upstream.DestinationName },
  { name: 'Type', value: (upstream) => upstream.DestinationType },
  { name: 'Datacenter or peer', value: (upstream) => upstream.Datacenter || upstream.DestinationPeer },
  {
    name: 'Listens on',
    value: (upstream) => upstream.LocalBindSocketPath || formatAddress(upstream.LocalBindAddress || '127.0.0.1', upstream.LocalBindPort),
  },
];

export function InstanceTable({ what = 'instances', of, isOfPeer }: { what?: string; of: readonly ListedInstance[]; isOfPeer?: boolean }) {
  const rows = failingFirst(of, ({ Checks }) => worstOf(countChecks(Checks)));
  return (
    <Table what={what} rows={rows} columns={isOfPeer ? PEER_COLUMNS : COLUMNS} id={({ Node, Service }) => `${Node.Node}/${Service.ID}`} />
  );
}

export function InstancePage({ service, node, id }: { service: string; node: string; id: string }) {
  const answer = useLive<CheckServiceNode[]>(path`/v1/health/service/${service}`);
  const instance = answer.value?.find(({ Node, Service }) => Node.Node === node && Service.ID === id);
  return (
    <Page
      title={id}
      parents={[
        ['Services', link('services')],
        [service, link('services', service)],
      ]}
      actions={instance && <NodeActions node={node} service={instance.Service} checks={instance.Checks} />}
    >
      <Loaded answer={answer} what="instances">
        {() => (instance ? <Instance {...instance} /> : <Notice>This instance is not registered.</Notice>)}
      </Loaded>
    </Page>
  );
}

function Instance(instance: CheckServiceNode) {
  const { Node, Service, Checks } = instance;
  const proxied = Service.Proxy?.DestinationServiceName;
  return (
    <>
      <Facts
        of={{
          Node: <NodeLink name={Node.Node} />,
          Address: addressOf(instance),
          Kind: Service.Kind,
          'Proxy for': proxied && <ServiceLink name={proxied} />,
          Tags: Service.Tags?.join(', '),
        }}
      />
      <Facts of={Service.Meta} />
      <Section title="Checks">
        <CheckTable checks={Checks} />
      </Section>
      {proxied && (
        <Section title="Upstreams">
          <Table what="upstreams" rows={Service.Proxy.Upstreams ?? []} columns={UPSTREAM_COLUMNS} id={formatJson} />
        </Section>
      )}
      <details>
        <summary>Registration</summary>
        <Code>{formatJson(Service)}</Code>
      </details>
    </>
  );
}
