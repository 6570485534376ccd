import { type ConfigEntry, isSameName } from '@lictor/protocol/internal';
import { ApiError, type LictorClient } from '@lictor/sdk';
import { CommandFailure, defineApiCommand, withErrorPrefix } from '../../framework/command.ts';
import { integerFlag, listFlag, stringFlag } from '../../framework/flags.ts';
import { serverFlags } from '../../framework/http-flags.ts';
import { type Io, print } from '../../framework/io.ts';

/** The fields of an ingress listener that the command reads. All other fields are written back unchanged. */
interface Listener {
  readonly Port: number;
  readonly Protocol: string;
  readonly Services: { readonly Name: string; Hosts: readonly string[] }[];
}

interface Exposure {
  readonly gateway: string;
  readonly service: string;
  readonly port: number;
  readonly protocol: string;
  readonly hosts: readonly string[];
}

export const command = defineApiCommand({
  usage: `
Usage: {program} connect expose [options]

  Adds a service to a listener of an ingress gateway, and allows the gateway to
  call it. The config entry and the listener are created when they are missing.

      $ {program} connect expose -ingress-gateway edge -service web -port 8080 -protocol http

  See docs/reference/edge-gateways.md.
`,
  flags: {
    'ingress-gateway': stringFlag('Expose the service through the gateway with this name. Required.', '', 'name'),
    service: stringFlag('Expose the service with this name. Required.', '', 'name'),
    port: integerFlag('Use the listener on this port. Required.'),
    protocol: stringFlag("Set the listener's protocol: tcp, http, http2 or grpc. Default: tcp.", 'tcp', 'name'),
    host: listFlag('Route requests for this host to the service. May be given more than once.', 'name'),
    ...serverFlags,
  },
  takesNoArguments: true,
  run: async ({ flags, io, client }) => {
    const { port, protocol, host: hosts } = flags;
    if (flags.service === '') throw new CommandFailure('A service name must be given via the -service flag.');
    if (flags['ingress-gateway'] === '')
      throw new CommandFailure('An ingress gateway service must be given via the -ingress-gateway flag.');
    if (port === 0) throw new CommandFailure('A port must be provided via the -port flag.');
    const names = { service: plainName(flags.service, 'service'), gateway: plainName(flags['ingress-gateway'], 'ingress gateway') };
    const exposure = { ...names, port, protocol: protocol.toLowerCase(), hosts };
    await addToGateway(client(), exposure, io);
    await allowCalls(client(), exposure, io);
  },
});

function plainName(text: string, what: string): string {
  const name = text.replace(/^(?:default\/){1,2}/, '');
  if (name.includes('/')) throw new CommandFailure(`Invalid ${what} name: there is only the partition and the namespace "default"`);
  return name;
}

async function addToGateway(client: LictorClient, { gateway, service, port, protocol, hosts }: Exposure, io: Io): Promise<void> {
  const stored = await withErrorPrefix('Error fetching existing ingress gateway configuration', () => readGateway(client, gateway));
  const Listeners = (stored?.Listeners ?? []) as Listener[];
  let listener = Listeners.find(({ Port }) => Port === port);
  if (listener === undefined) Listeners.push((listener = { Port: port, Protocol: protocol, Services: [] }));
  if (listener.Protocol !== protocol) {
    throw new CommandFailure(`Listener on port ${port} already configured with conflicting protocol "${listener.Protocol}"`);
  }
  const known = listener.Services.find(({ Name }) => isSameName(Name, service));
  if (known === undefined) listener.Services.push({ Name: service, Hosts: hosts });
  else {
    print(io, `Updating service definition for "${service}" on listener with port ${port}`);
    known.Hosts = hosts;
  }
  const entry = { Kind: 'ingress-gateway' as const, Name: gateway, ...stored, Listeners };
  const cas = stored?.ModifyIndex ?? 0;
  const isWritten = await withErrorPrefix('Error writing ingress config entry', () => client.config.set(entry, { cas }));
  if (!isWritten) throw new CommandFailure('Ingress config entry was changed while attempting to update, please try again.');
  print(io, `Successfully updated config entry for ingress service "${gateway}"`);
}

async function readGateway(client: LictorClient, name: string): Promise<ConfigEntry | undefined> {
  try {
    return (await client.config.get('ingress-gateway', name)).value;
  } catch (error) {
    if (error instanceof ApiError && error.status === 404) return undefined;
    throw error;
  }
}

/**
 * Allows the gateway to call the service. An intention with HTTP permissions is kept, because replacing it would open the paths that it
 * protects.
 */
async function allowCalls({ connect }: LictorClient, { gateway, service }: Exposure, io: Io): Promise<void> {
  const pair = `"${gateway}" -> "${service}"`;
  const { value: existing } = await withErrorPrefix('Error looking up existing intention', () => connect.intentionExact(gateway, service));
  if (existing !== undefined && existing.Action !== 'deny') return print(io, `Intention already exists for ${pair}`);
  const intention = { SourceName: gateway, DestinationName: service, Action: 'allow' } as const;
  await withErrorPrefix('Error upserting intention', () => connect.upsertIntention(intention));
  print(io, `Successfully set up intention for ${pair}`);
}
