import { isIP } from 'node:net';
import { joinHostPort, parseHostPort } from '@lictor/base';
import { expandTemplate, listSystemInterfaces } from '@lictor/config/internal';
import type { ServiceAddress } from '@lictor/protocol/internal';
import type { LictorClient, ServiceRegistration } from '@lictor/sdk';
import { CommandFailure, describeError, withErrorPrefix } from '../../framework/command.ts';
import { booleanFlag, type Flag, FlagError, type FlagValues, stringFlag } from '../../framework/flags.ts';

const DEFAULT_PORT = 8443;
const GATEWAY_KINDS = ['api-gateway', 'terminating-gateway', 'mesh-gateway', 'ingress-gateway'] as const;
export type GatewayKind = (typeof GATEWAY_KINDS)[number];

const bindAddressFlag: Flag<Readonly<Record<string, ServiceAddress>>> = {
  usage: 'Let the registered gateway listen here instead of at its advertised addresses. May be given more than once.',
  placeholder: 'name=ip:port',
  initial: {},
  parse: (text, previous) => {
    const equals = text.indexOf('=');
    if (equals < 0) throw new FlagError(`Missing "=" in argument: ${text}`);
    return { ...previous, [text.slice(0, equals)]: parseAddress(text.slice(equals + 1)) };
  },
};

/** The flags that describe a gateway. A command adds `-register`, `-service` and `-proxy-id` with texts of its own. */
export const gatewayFlags = {
  gateway: stringFlag('Run a gateway of this kind: mesh, terminating, ingress or api.', '', 'kind'),
  address: addressFlag("Register the gateway with this LAN address, which may be a template. Default: the node's, with port 8443."),
  'wan-address': addressFlag('Register the gateway with this WAN address, which may be a template.'),
  'bind-address': bindAddressFlag,
  'expose-servers': booleanFlag('Mark the registered mesh gateway as a route to the servers, for WAN federation.'),
  'deregister-after-critical': stringFlag(
    'Remove the registered gateway when its check has failed for this long. Default: 6h.',
    '6h',
    'duration',
  ),
} as const;

export type GatewayFlagValues = FlagValues<typeof gatewayFlags> & {
  readonly register: boolean;
  readonly service: string;
  readonly 'proxy-id': string;
};

/** The kind that `-gateway` names; undefined without the flag. @throws CommandFailure when the flags contradict each other */
export function gatewayKindOf(flags: GatewayFlagValues): GatewayKind | undefined {
  if (flags['expose-servers'] && flags.gateway !== 'mesh') throw new CommandFailure("'-expose-servers' can only be used for mesh gateways");
  if (flags['expose-servers'] && !flags.register) throw new CommandFailure("'-expose-servers' requires '-register'");
  if (flags.gateway === '') return undefined;
  const kind = GATEWAY_KINDS.find((known) => known === `${flags.gateway}-gateway`);
  if (kind === undefined) throw new CommandFailure('Gateway must be one of: api, terminating, mesh, or ingress');
  return kind;
}

/** Registers the gateway when `-register` asks for it, and otherwise finds it at the agent. @returns its ID */
export async function registerOrFindGateway(client: LictorClient, kind: GatewayKind, flags: GatewayFlagValues): Promise<string> {
  if (!flags.register) return flags['proxy-id'] || findGateway(client, kind, flags.service);
  const registration = gatewayRegistration(kind, flags);
  await withErrorPrefix(`Error registering service ${JSON.stringify(registration.Name)}`, () => client.agent.registerService(registration));
  return registration.ID;
}

async function findGateway(client: LictorClient, kind: GatewayKind, name: string): Promise<string> {
  const services = await withErrorPrefix(`Failed looking up ${kind} instances`, () => client.agent.services());
  const [first, ...others] = Object.values(services).filter(({ Kind, Service }) => Kind === kind && (name === '' || Service === name));
  if (first === undefined) throw new CommandFailure(`No ${kind} services registered with this agent`);
  if (others.length > 0) throw new CommandFailure(`Cannot lookup the ${kind}'s proxy ID because multiple are registered with the agent`);
  return first.ID;
}

function gatewayRegistration(kind: GatewayKind, flags: GatewayFlagValues): ServiceRegistration & { readonly ID: string } {
  const { address: lan, 'wan-address': wan } = flags;
  const name = flags.service || kind;
  const check = {
    Name: `${kind} listening`,
    TCP: joinHostPort(lan.Address || '127.0.0.1', lan.Port),
    Interval: '10s',
    DeregisterCriticalServiceAfter: flags['deregister-after-critical'],
  };
  return {
    Kind: kind,
    Name: name,
    ID: flags['proxy-id'] || name,
    ...lan,
    TaggedAddresses: { ...(lan.Address !== '' && { lan }), ...(wan.Address !== '' && { wan }) },
    Proxy: { Config: bindConfig(flags) },
    ...(flags['expose-servers'] && { Meta: { 'consul-wan-federation': '1' } }),
    // An API gateway gets no TCP check, because it listens only at the ports of its config entry.
    ...(kind !== 'api-gateway' && { Check: check }),
  };
}

function bindConfig({ address: lan, 'wan-address': wan, 'bind-address': binds }: GatewayFlagValues): Record<string, unknown> | null {
  if (Object.keys(binds).length > 0) return { envoy_gateway_no_default_bind: true, envoy_gateway_bind_addresses: binds };
  if (lan.Address === '') return null;
  const own = new Set(listSystemInterfaces().map(({ address }) => address));
  if (!own.has(lan.Address)) {
    throw new CommandFailure(
      `The LAN address "${lan.Address}" will not be bindable. Either set a bindable address or override the bind addresses with -bind-address`,
    );
  }
  return own.has(wan.Address) ? { envoy_gateway_no_default_bind: true, envoy_gateway_bind_tagged_addresses: true } : null;
}

function addressFlag(usage: string): Flag<ServiceAddress> {
  return { usage, placeholder: 'ip:port', initial: { Address: '', Port: DEFAULT_PORT }, parse: parseAddress };
}

function parseAddress(template: string): ServiceAddress {
  try {
    const text = expandTemplate(template, listSystemInterfaces);
    if (isIP(text) !== 0) return { Address: text, Port: DEFAULT_PORT };
    const address = parseHostPort(text.endsWith(':') ? `${text}${DEFAULT_PORT}` : text);
    if (address === undefined) throw new Error('it is neither an IP address nor host:port');
    return { Address: address.host, Port: address.port };
  } catch (error) {
    throw new FlagError(`Error parsing address ${JSON.stringify(template)}: ${describeError(error)}`);
  }
}
