import type { RpcValue } from '@lictor/protocol/internal';
import { CommandFailure, defineApiCommand, limitArguments, withErrorPrefix } from '../../../framework/command.ts';
import { booleanFlag } from '../../../framework/flags.ts';
import { consistencyOf, serverFlags } from '../../../framework/http-flags.ts';
import { print } from '../../../framework/io.ts';
import { tabulate } from '../../../text/columns.ts';

type Usage = RpcValue<'Operator.Usage'>;
type DatacenterUsage = Usage & { readonly datacenter: string };
type Row = readonly (string | number)[];

const COLUMN_GAP = 6;

export const command = defineApiCommand({
  usage: `
Usage: {program} operator usage instances [options]

  Counts the service instances, nodes, proxies and gateways of a datacenter.
  "Billable" is Consul's word for the instances that are no proxy, gateway or
  server.

      $ {program} operator usage instances -connect -all-datacenters
`,
  flags: {
    ...serverFlags,
    'all-datacenters': booleanFlag('Count in all datacenters.'),
    billable: booleanFlag('Show only the billable instances and the nodes.'),
    connect: booleanFlag('Show only the instances of the mesh.'),
  },
  run: async ({ flags, args, io, client }) => {
    limitArguments(args, 0);
    if (flags.billable && flags.connect) throw new CommandFailure('Cannot specify both -billable and -connect flags');
    const isGlobal = flags['all-datacenters'];
    const options = { ...consistencyOf(flags), parameters: { global: isGlobal ? '' : undefined } };
    const { value } = await withErrorPrefix('Error fetching usage information', () =>
      client().http.query<{ readonly Usage: Readonly<Record<string, Usage>> }>('/v1/operator/usage', options),
    );
    const usages = sortedEntries(value.Usage).map(([datacenter, usage]) => ({ ...usage, datacenter }));
    if (!flags.connect) print(io, `${formatBillable(usages, isGlobal)}\n\n\nNodes\n${formatNodes(usages)}\n\n`);
    if (!flags.billable) print(io, `Connect Services\n${formatConnect(usages, isGlobal)}`);
  },
});

function formatBillable(usages: readonly DatacenterUsage[], isGlobal: boolean): string {
  const total = sum(usages.map((each) => each.BillableServiceInstances));
  const rows = usages.map((each) => [each.datacenter, each.Services, each.BillableServiceInstances]);
  return [
    `Billable Service Instances Total: ${total}`,
    ...usages.map((each) => `${each.datacenter} Billable Service Instances: ${each.BillableServiceInstances}`),
    '',
    'Billable Services',
    formatCounts('Services', rows, [sum(usages.map((each) => each.Services)), total], isGlobal),
  ].join('\n');
}

function formatNodes(usages: readonly DatacenterUsage[]): string {
  const rows = usages.map(({ datacenter, Nodes }) => [datacenter, Nodes]);
  return formatTable([['Datacenter', 'Count', '', ''], ...rows, ['', ''], ['Total', sum(usages.map(({ Nodes }) => Nodes))]]);
}

function formatConnect(usages: readonly DatacenterUsage[], isGlobal: boolean): string {
  const rows = usages.flatMap(({ datacenter, ConnectServiceInstances }) =>
    sortedEntries(ConnectServiceInstances).map(([kind, count]) => [datacenter, kind, count] as const),
  );
  return formatCounts('Type', rows, ['', sum(rows.map(([, , count]) => count))], isGlobal);
}

/** Each row begins with its datacenter. That column and the total are shown only for all datacenters. */
function formatCounts(subject: string, rows: readonly Row[], total: Row, isGlobal: boolean): string {
  const table = [['Datacenter', subject, 'Service instances'], ...rows];
  return formatTable(isGlobal ? [...table, ['', '', ''], ['Total', ...total]] : table.map((row) => row.slice(1)));
}

/** Empty cells become blanks at the ends of lines, as in Consul. */
function formatTable(rows: readonly Row[]): string {
  return tabulate(rows.map((row) => row.join('\t')).join('\n'), COLUMN_GAP);
}

function sortedEntries<Value>(record: Readonly<Record<string, Value>>): [string, Value][] {
  return Object.entries(record).toSorted(([a], [b]) => (a < b ? -1 : 1));
}

function sum(counts: readonly number[]): number {
  return counts.reduce((total, count) => total + count, 0);
}
