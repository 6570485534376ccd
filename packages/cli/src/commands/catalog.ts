import type { Node } from '@lictor/protocol/internal';
import type { Answer, LictorClient, QueryOptions } from '@lictor/sdk';
import { defineApiCommand, limitArguments, withErrorPrefix } from '../framework/command.ts';
import { loadTextArgument } from '../framework/data-source.ts';
import { booleanFlag, mapFlag, stringFlag } from '../framework/flags.ts';
import { warnOfHidden } from '../framework/hidden.ts';
import { clientConfig, consistencyOf, partitionFlag, serverFlags, tenancyFlags } from '../framework/http-flags.ts';
import { print, printError } from '../framework/io.ts';
import { columnize, tabulate } from '../text/columns.ts';
import { formatPairs } from '../text/go-maps.ts';

type NodeRow = Pick<Node, 'ID' | 'Node' | 'Address' | 'Datacenter' | 'TaggedAddresses' | 'Meta'>;

const TAG_GAP = 6;

export const datacentersCommand = defineApiCommand({
  usage: `
Usage: {program} catalog datacenters [options]

  Lists the datacenters, the nearest one first.
`,
  flags: serverFlags,
  run: async ({ args, io, client }) => {
    limitArguments(args, 0);
    const datacenters = await withErrorPrefix('Error listing datacenters', () => client().catalog.datacenters());
    for (const datacenter of datacenters) print(io, datacenter);
  },
});

export const nodesCommand = defineApiCommand({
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
    limitArguments(args, 0);
    const { text: filter } = await loadTextArgument(flags.filter, io);
    const query: QueryOptions = { filter, near: flags.near, nodeMeta: flags['node-meta'], ...consistencyOf(flags) };
    const { value: nodes, meta } = await listNodes(client(), flags.service, query);
    if (nodes.length === 0) {
      printError(io, 'No nodes match the given query - try expanding your search.');
      warnOfHidden(io, meta, Boolean(clientConfig(flags, io).token));
      return;
    }
    print(io, columnize(flags.detailed ? detailedTable(nodes) : shortTable(nodes)));
  },
});

export const servicesCommand = defineApiCommand({
  usage: `
Usage: {program} catalog services [options]

  Lists the names of the services of a datacenter.

      $ {program} catalog services -tags
      $ {program} catalog services -node=web-1
`,
  flags: {
    ...serverFlags,
    ...tenancyFlags,
    node: stringFlag('Show only services on the node with this ID or name.', '', 'node'),
    'node-meta': mapFlag('Show only services on nodes with this metadata. May be given more than once.'),
    tags: booleanFlag('Show the tags of each service.'),
  },
  run: async ({ flags, args, io, client }) => {
    limitArguments(args, 0);
    const { value: tagsByName, meta } = await listServices(client(), flags.node, { nodeMeta: flags['node-meta'], ...consistencyOf(flags) });
    if (tagsByName.size === 0) {
      printError(io, 'No services match the given query - try expanding your search.');
      warnOfHidden(io, meta, Boolean(clientConfig(flags, io).token));
      return;
    }
    const names = [...tagsByName.keys()].sort();
    if (!flags.tags) for (const name of names) print(io, name);
    else
      print(io, tabulate(names.map((name) => `${name}\t${(tagsByName.get(name) ?? []).toSorted().join(',')}\n`).join(''), TAG_GAP).trim());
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
  const rows = nodes.map((node) => [
    node.Node,
    node.ID,
    node.Address,
    node.Datacenter,
    formatPairs(node.TaggedAddresses, ', '),
    formatPairs(node.Meta, ', '),
  ]);
  return [['Node', 'ID', 'Address', 'DC', 'TaggedAddresses', 'Meta'], ...rows];
}

async function listServices({ catalog }: LictorClient, node: string, query: QueryOptions): Promise<Answer<Map<string, readonly string[]>>> {
  if (node === '') {
    const { value, meta } = await withErrorPrefix('Error listing services', () => catalog.services(query));
    return { value: new Map(Object.entries(value)), meta };
  }
  const { value, meta } = await withErrorPrefix('Error listing services for node', () => catalog.node(node, query));
  const services = new Map<string, readonly string[]>();
  for (const { Service, Tags } of Object.values(value?.Services ?? {}))
    services.set(Service, [...(services.get(Service) ?? []), ...(Tags ?? [])]);
  return { value: services, meta };
}
