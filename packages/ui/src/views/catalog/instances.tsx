import { Boxes } from 'lucide';
import { useMemo } from 'preact/hooks';
import { link } from '../../api/location.ts';
import { Empty } from '../../components/empty.tsx';
import { type Column, Table } from '../../components/table.tsx';
import { NodeLink, ServiceLink, Status, Tags } from '../../components/values.tsx';
import { formatCommand } from '../../text/shell.ts';
import { instanceFilters } from './filters.ts';
import { addressOf, type Instance, ownHealthOf, type Registration } from './instance-health.ts';
import { failingFirst } from './summaries.ts';

const INSTANCE: Column<Instance> = {
  name: 'Instance',
  value: ({ Service }) => Service.ID,
  cell: (instance) => <InstanceLink to={instance} />,
};
const NODE: Column<Instance> = { name: 'Node', value: ({ Node }) => Node.Node, cell: ({ Node }) => <NodeLink name={Node.Node} /> };
const SERVICE: Column<Instance> = {
  name: 'Service',
  value: ({ Service }) => Service.Service,
  cell: ({ Service }) => <ServiceLink name={Service.Service} />,
};
const HEALTH: Column<Instance> = { name: 'Health', cell: (instance) => <InstanceHealth of={instance} /> };
const ADDRESS: Column<Instance> = { name: 'Address', value: addressOf, cell: (each) => <span class="unbroken">{addressOf(each)}</span> };
const SIDECAR: Column<Instance> = {
  name: 'Sidecar',
  value: ({ sidecars }) => sidecars.map(({ Service }) => Service.ID).join(' '),
  cell: ({ sidecars }) =>
    sidecars.map((sidecar) => (
      <div>
        <InstanceLink to={sidecar} />
      </div>
    )),
};
const TAGS: Column<Instance> = {
  name: 'Tags',
  value: ({ Service }) => Service.Tags?.join(' '),
  cell: ({ Service }) => <Tags of={Service.Tags} />,
};

/** The columns for the instances of a service, a node or a peer. The instances and nodes of a peer have no pages here. */
const COLUMNS = {
  service: [INSTANCE, HEALTH, NODE, ADDRESS, SIDECAR, TAGS],
  node: [INSTANCE, HEALTH, SERVICE, ADDRESS, SIDECAR, TAGS],
  peer: [{ ...INSTANCE, cell: ({ Service }) => Service.ID }, HEALTH, { ...NODE, cell: ({ Node }) => Node.Node }, ADDRESS, TAGS],
} satisfies Record<string, readonly Column<Instance>[]>;

interface Props {
  readonly of: readonly Instance[];
  readonly owner?: keyof typeof COLUMNS;
  readonly what?: string;
  readonly scope?: string;
  /** The name that the example of an empty list registers. */
  readonly service?: string;
}

export function InstanceTable({ of, owner = 'service', what = 'instances', service = 'web', ...props }: Props) {
  const rows = useMemo(() => failingFirst(of, ({ health }) => health), [of]);
  const columns = useMemo(() => COLUMNS[owner].filter((each) => each !== SIDECAR || of.some(({ sidecars }) => sidecars.length > 0)), [of]);
  const empty = owner !== 'peer' && (
    <Empty title="No instances" icon={Boxes} command={formatCommand('services register', { name: service, port: '8080' })}>
      Register one with the agent of the node on which it runs.
    </Empty>
  );
  return (
    <div class="stack catalog">
      <Table
        what={what}
        rows={rows}
        columns={columns}
        filters={instanceFilters(of)}
        empty={empty || undefined}
        id={({ Node, Service }) => `${Node.Node}/${Service.ID}`}
        {...props}
      />
    </div>
  );
}

export function instanceLink(service: string, node: string, id: string, ...tab: readonly string[]): string {
  return link('services', service, 'instances', node, id, ...tab);
}

export function InstanceLink({ to: { Node, Service } }: { to: Registration }) {
  return <a href={instanceLink(Service.Service, Node.Node, Service.ID)}>{Service.ID}</a>;
}

export function InstanceHealth({ of }: { of: Instance }) {
  return (
    <>
      <Status is={of.health} /> <span class="aside">{causeOf(of)}</span>
    </>
  );
}

/** Names the part that makes an instance unhealthy, unless it is the instance itself. */
function causeOf(instance: Instance): string {
  const { health, Checks } = instance;
  if (health === 'passing' || health === ownHealthOf(instance)) return '';
  return Checks.some(({ Status: status }) => status === health) ? 'because of its node' : 'because of its sidecar';
}
