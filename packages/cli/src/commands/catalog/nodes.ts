import type { Node } from '@lictor/protocol/internal';
import type { Answer, LictorClient, QueryOptions } from '@lictor/sdk';
import { CommandFailure, defineApiCommand, withErrorPrefix } from '../../framework/command.ts';
import { loadTextArgument } from '../../framework/data-source.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { booleanFlag, mapFlag, stringFlag } from '../../framework/flag-types.ts';
import { warnOfHidden } from '../../framework/hidden.ts';
import { clientConfig, consistencyOf, partitionFlag, serverFlags } from '../../framework/http-flags.ts';
import { print, printError } from '../../framework/io.ts';
import { columnize } from '../../text/columns.ts';

type NodeRow = Pick<Node, 'ID' | 'Node' | 'Address' | 'Datacenter' | 'TaggedAddresses' | 'Meta'>;

export const command = defineApiCommand({
  synopsis: 'List the nodes of a datacenter',
  usage: `
Usage: {program} catalog nodes [options]

  Lists the nodes of a datacenter.

      $ {program} catalog nodes -detailed
      $ {program} catalog nodes -service=web
      $ {program} catalog nodes -near=_agent
`,
  flags: {
    ...serverFlags,
    ...partitionFlag,
    detailed: booleanFlag('Show full IDs, all addresses and the metadata.'),
    filter: stringFlag(
      'Show only nodes that match this filter expression. @FILE reads it from a file, and - from standard input.',
      '',
      'expression',
    ),
    near: stringFlag("Sort by round-trip time from this node. _agent is the agent's own node.", '', 'node'),
    'node-meta': mapFlag('Show only nodes with this metadata. May be given more than once.'),
    service: stringFlag('Show only nodes with an instance of this service.', '', 'name'),
  },
  run: async ({ flags, args, io, client }) => {
    if (args.length > 0) throw new CommandFailure(`Too many arguments (expected 0, got ${args.length})`);
    const { text: filter } = await loadTextArgument(flags.filter, io);
    const query: QueryOptions = { filter, near: flags.near, nodeMeta: flags['node-meta'], ...consistencyOf(flags) };
    const { value: nodes, meta } = await listNodes(client(), flags.service, query);
    if (nodes.length === 0) {
      printError(io, 'No nodes match the given query - try expanding your search.');
      warnOfHidden(io, meta, Boolean(clientConfig(flags, io).token));
      return EXIT.ok;
    }
    print(io, columnize(flags.detailed ? detailedTable(nodes) : shortTable(nodes)));
    return EXIT.ok;
  },
});

async function listNodes({ catalog }: LictorClient, service: string, query: QueryOptions): Promise<Answer<readonly NodeRow[]>> {
  if (service === '') return withErrorPrefix('Error listing nodes', () => catalog.nodes(query));
  const { value: instances, meta } = await withErrorPrefix('Error listing nodes for service', () => catalog.service(service, query));
  return { value: instances.map((instance) => ({ ...instance, Meta: instance.NodeMeta })), meta };
}

function shortTable(nodes: readonly NodeRow[]): string[][] {
  const rows = nodes.map(({ Node: name, ID, Address, Datacenter }) => [name, ID.split('-')[0] ?? '', Address, Datacenter]);
  return [['Node', 'ID', 'Address', 'DC'], ...rows];
}

function detailedTable(nodes: readonly NodeRow[]): string[][] {
  const rows = nodes.map((node) => [node.Node, node.ID, node.Address, node.Datacenter, pairs(node.TaggedAddresses), pairs(node.Meta)]);
  return [['Node', 'ID', 'Address', 'DC', 'TaggedAddresses', 'Meta'], ...rows];
}

function pairs(map: Readonly<Record<string, string>> | null): string {
  return Object.keys(map ?? {})
    .sort()
    .map((key) => `${key}=${map?.[key]}`)
    .join(', ');
}
