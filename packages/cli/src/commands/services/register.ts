import { parseHostPort, splitHostPort } from '@lictor/base';
import type { ServiceAddress, ServiceKind } from '@lictor/protocol/internal';
import type { ServiceRegistration } from '@lictor/sdk';
import { CommandFailure, defineApiCommand, withErrorPrefix } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { listFlag, mapFlag, portFlag, stringFlag } from '../../framework/flag-types.ts';
import type { FlagValues } from '../../framework/flags.ts';
import { serverFlags, tenancyFlags } from '../../framework/http-flags.ts';
import { print } from '../../framework/io.ts';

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

export const command = defineApiCommand({
  synopsis: 'Add services to the agent',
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
    return EXIT.ok;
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
