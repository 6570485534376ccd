import { parseHostPort, splitHostPort } from '@lictor/base';
import { type ExportedService, isSameName, type ServiceAddress, type ServiceKind } from '@lictor/protocol/internal';
import type { ServiceRegistration } from '@lictor/sdk';
import { CommandFailure, defineApiCommand, withErrorPrefix } from '../../framework/command.ts';
import { type FlagValues, listFlag, mapFlag, portFlag, stringFlag } from '../../framework/flags.ts';
import { consistencyOf, serverFlags, tenancyFlags } from '../../framework/http-flags.ts';
import { print } from '../../framework/io.ts';
import { columnize } from '../../text/columns.ts';
import { formatFlags } from '../acl/shared/output.ts';
import { commaSeparated, printAs, requireFlag } from '../peering/shared.ts';

const registerFlags = {
  ...serverFlags,
  ...tenancyFlags,
  id: stringFlag('Set the ID of the service. Default: its name.'),
  name: stringFlag('Set the name of the service.'),
  address: stringFlag("Set the address of the service. Default: the node's address."),
  port: portFlag('Set the port of the service.'),
  socket: stringFlag('Set the Unix socket of the service, instead of an address and port.', '', 'path'),
  meta: mapFlag('Add this metadata to the service. May be given more than once.'),
  tag: listFlag('Add this tag to the service. May be given more than once.'),
  'tagged-address': mapFlag('Add another address of the service under a tag. May be given more than once.', 'name=host:port'),
  kind: stringFlag('Set the kind of the service, for gateways and proxies.'),
} as const;

interface Export {
  readonly Name: string;
  readonly Consumers: readonly { readonly Peer?: string }[];
}

export const registerCommand = defineApiCommand({
  usage: `
Usage: {program} services register [options] [FILE...]

  Registers the services in configuration files (HCL or JSON), or one service
  that the flags describe. They stay registered until you deregister them.

      $ {program} services register web.json
      $ {program} services register -name=db -port=5432 -tag=primary
`,
  flags: registerFlags,
  run: async ({ flags, args, io, client }) => {
    const described = fromFlags(flags);
    if (args.length === 0 && flags.name === '') throw new CommandFailure('Service registration requires at least one argument or flags.');
    if (args.length > 0 && flags.name !== '') throw new CommandFailure('Service registration requires arguments or -id, not both.');
    const services = args.length > 0 ? await fromFiles(args, io) : [described];
    const { agent } = client();
    for (const service of services) {
      await withErrorPrefix(`Error registering service ${JSON.stringify(service.Name)}`, () => agent.registerService(service));
      print(io, `Registered service: ${service.Name}`);
    }
  },
});

export const deregisterCommand = defineApiCommand({
  usage: `
Usage: {program} services deregister [options] [FILE...]

  Deregisters services of the local agent: those in the configuration files, or
  the one given by -id.

      $ {program} services deregister web.json
      $ {program} services deregister -id=web
`,
  flags: { ...serverFlags, ...tenancyFlags, id: stringFlag('Deregister the service with this ID.') },
  run: async ({ flags, args, io, client }) => {
    if (args.length === 0 && flags.id === '') throw new CommandFailure('Service deregistration requires at least one argument or -id.');
    if (args.length > 0 && flags.id !== '') throw new CommandFailure('Service deregistration requires arguments or -id, not both.');
    const services = args.length > 0 ? (await import('./definitions.ts')).serviceNamesFromFiles(args, io) : [{ ID: flags.id, Name: '' }];
    const { agent } = client();
    for (const { ID, Name } of services) {
      const id = ID || Name;
      if (id === '') continue;
      await withErrorPrefix(`Error deregistering service ${JSON.stringify(Name)}`, () => agent.deregisterService(id));
      print(io, `Deregistered service: ${id}`);
    }
  },
});

export const exportCommand = defineApiCommand({
  usage: `
Usage: {program} services export [options] -name=SERVICE -consumer-peers=PEERS

  Adds a service and its consumers to the exported-services config entry.
`,
  flags: {
    name: stringFlag('The name of the service. Required.'),
    'consumer-peers': stringFlag('The peers, separated by commas. Required.'),
  },
  takesNoArguments: true,
  run: async ({ flags, io, client }) => {
    const name = requireFlag(flags, 'name');
    const peers = commaSeparated(requireFlag(flags, 'consumer-peers'));
    const { config } = client();
    const { value } = await withErrorPrefix('Error reading config entry exported-services/default', () => config.list('exported-services'));
    const [stored] = value;
    const entry = {
      ...stored,
      Kind: 'exported-services',
      Name: 'default',
      Services: withExport((stored?.['Services'] ?? []) as Export[], name, peers),
    };
    const isWritten = await withErrorPrefix('Error writing config entry', () => config.set(entry, { cas: stored?.ModifyIndex ?? 0 }));
    if (!isWritten) throw new CommandFailure('Config entry was changed during update. Please try again');
    print(io, `Successfully exported service ${JSON.stringify(name)} to cluster peers ${JSON.stringify(flags['consumer-peers'])}`);
  },
});

export const exportedServicesCommand = defineApiCommand({
  usage: `
Usage: {program} services exported-services [options]

  Lists the exported services with the peers that get them.
`,
  flags: { filter: stringFlag('Show only what matches this expression over Service and Consumers.Peers.'), ...formatFlags, ...serverFlags },
  takesNoArguments: true,
  run: async ({ flags, io, client }) => {
    const { value } = await withErrorPrefix('Error reading exported services', () =>
      client().peering.exportedServices(consistencyOf(flags)),
    );
    const shown = flags.filter === '' ? value : await withErrorPrefix('Error while creating filter', () => filtered(value, flags.filter));
    const table = columnize([
      ['Service', 'Consumer Peers'],
      ...shown.map(({ Service, Consumers }) => [Service, Consumers.Peers.join(', ')]),
    ]);
    printAs(io, flags.format, shown, shown.length === 0 ? 'No exported services found' : table);
  },
});

/** The configuration loader is large, so it is loaded only when files are given. */
async function fromFiles(paths: readonly string[], io: Parameters<typeof print>[0]): Promise<readonly ServiceRegistration[]> {
  const { servicesFromFiles, toRegistration } = await import('./definitions.ts');
  return servicesFromFiles(paths, io).map(toRegistration);
}

function fromFlags(flags: FlagValues<typeof registerFlags>): ServiceRegistration {
  const tagged = Object.entries(flags['tagged-address']).map(([name, text]) => [name, parseAddress(text)] as const);
  return {
    Name: flags.name,
    ...(flags.kind === '' ? {} : { Kind: flags.kind as ServiceKind }),
    ...(flags.id === '' ? {} : { ID: flags.id }),
    ...(flags.address === '' ? {} : { Address: flags.address }),
    ...(flags.port === 0 ? {} : { Port: flags.port }),
    ...(flags.socket === '' ? {} : { SocketPath: flags.socket }),
    ...(flags.tag.length === 0 ? {} : { Tags: flags.tag }),
    ...(Object.keys(flags.meta).length === 0 ? {} : { Meta: flags.meta }),
    ...(tagged.length === 0 ? {} : { TaggedAddresses: Object.fromEntries(tagged) }),
  };
}

function parseAddress(text: string): ServiceAddress {
  const parts = splitHostPort(text);
  if (typeof parts === 'string') throw new CommandFailure(`Invalid Tagged Address: ${parts}`);
  if (parseHostPort(text) === undefined) {
    throw new CommandFailure(`Invalid Tagged Address: ${JSON.stringify(parts.port)} is no port: expected a number from 0 to 65535`);
  }
  return { Address: parts.host, Port: Number(parts.port) };
}

function withExport(exports: readonly Export[], Name: string, peers: readonly string[]): readonly Export[] {
  const own = exports.find((each) => isSameName(each.Name, Name));
  const known = own?.Consumers ?? [];
  const added = [...new Set(peers)].filter((peer) => !known.some(({ Peer }) => Peer === peer));
  const changed = { Name, ...own, Consumers: [...known, ...added.map((Peer) => ({ Peer }))] };
  return own === undefined ? [...exports, changed] : exports.with(exports.indexOf(own), changed);
}

async function filtered(services: readonly ExportedService[], expression: string): Promise<readonly ExportedService[]> {
  const { compileFilter, exportedServiceFilterType } = await import('@lictor/mesh/internal');
  return services.filter(compileFilter(expression, exportedServiceFilterType));
}
