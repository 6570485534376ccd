import type { LictorClient, QueryOptions, Answer } from '@lictor/sdk';
import { CommandFailure, defineApiCommand, withErrorPrefix } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { booleanFlag, mapFlag, stringFlag } from '../../framework/flag-types.ts';
import { warnOfHidden } from '../../framework/hidden.ts';
import { clientConfig, consistencyOf, serverFlags, tenancyFlags } from '../../framework/http-flags.ts';
import { print, printError } from '../../framework/io.ts';
import { tabulate } from '../../text/columns.ts';

const TAG_GAP = 6;

export const command = defineApiCommand({
  synopsis: 'List the services of a datacenter',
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
    if (args.length > 0) throw new CommandFailure(`Too many arguments (expected 0, got ${args.length})`);
    const { value: tagsByName, meta } = await listServices(client(), flags.node, { nodeMeta: flags['node-meta'], ...consistencyOf(flags) });
    if (tagsByName.size === 0) {
      printError(io, 'No services match the given query - try expanding your search.');
      warnOfHidden(io, meta, Boolean(clientConfig(flags, io).token));
      return EXIT.ok;
    }
    const names = [...tagsByName.keys()].sort();
    if (!flags.tags) for (const name of names) print(io, name);
    else
      print(io, tabulate(names.map((name) => `${name}\t${(tagsByName.get(name) ?? []).toSorted().join(',')}\n`).join(''), TAG_GAP).trim());
    return EXIT.ok;
  },
});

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
