import { isObject, joinHostPort } from '@lictor/base';
import { DEFAULT_NAMESPACE } from '@lictor/protocol/internal';
import type { ProxyRegistration } from '../control-plane/control-plane.ts';
import { DEFAULTS, type ProxyConfig, type PublicListenerConfig, type UpstreamConfig } from './types.ts';

const MAX_PORT = 65_535;

/** A free-form `Config` map of a registration or an upstream, which the catalog stores without validation. */
type ConfigBlock = Readonly<Record<string, unknown>> | null | undefined;

/** @throws Error when the registration is not a sidecar's */
export function configFromRegistration(registration: ProxyRegistration): ProxyConfig {
  if (registration.kind !== 'connect-proxy') throw new Error('service is not a valid connect proxy');
  const { proxy } = registration;
  const publicListener = publicListenerOf(registration);
  return {
    service: proxy.DestinationServiceName,
    ...(publicListener.port > 0 && { publicListener }),
    upstreams: listenedUpstreams(proxy),
    ...adminAddressOf(proxy.Config),
  };
}

/** In transparent mode an upstream without an address needs no listener: it only has settings for the calls through the outbound listener. */
export function listenedUpstreams(proxy: ProxyRegistration['proxy'] | undefined): readonly UpstreamConfig[] {
  const upstreams = proxy?.Upstreams.map(upstreamOf) ?? [];
  return proxy?.Mode === 'transparent' ? upstreams.filter(({ port, socketPath }) => port > 0 || socketPath !== '') : upstreams;
}

/** Returns a gateway's configuration. It has no public listener and no upstreams, because a gateway's listeners come from its snapshots. */
export function configOfGateway(service: string, config: ConfigBlock): ProxyConfig {
  return { service, upstreams: [], ...adminAddressOf(config) };
}

export function maxInboundConnections(config: ConfigBlock): number {
  return positive(config, 'max_inbound_connections') ?? DEFAULTS.maxConnections;
}

export function allowsLanes(config: ConfigBlock): boolean {
  return String(config?.['disable_lanes']) !== 'true';
}

export function handshakeTimeoutMs(config: ConfigBlock): number {
  return positive(config, 'handshake_timeout_ms') ?? DEFAULTS.handshakeTimeoutMs;
}

export function upstreamConnectTimeoutMs(upstream: ConfigBlock): number {
  return positive(upstream, 'connect_timeout_ms') ?? DEFAULTS.connectTimeoutMs;
}

function adminAddressOf(config: ConfigBlock): Pick<ProxyConfig, 'prometheusBindAddr'> {
  const prometheusBindAddr = text(config, 'prometheus_bind_addr') || text(config, 'envoy_prometheus_bind_addr');
  return prometheusBindAddr === '' ? {} : { prometheusBindAddr };
}

/** `bind_address` and `bind_port` take precedence over the registered address, which may be a translated one. */
function publicListenerOf({ address, port, proxy }: ProxyRegistration): PublicListenerConfig {
  const { Config: config } = proxy;
  return {
    host: text(config, 'bind_address') || address || DEFAULTS.bindHost,
    port: positive(config, 'bind_port') ?? port,
    applicationHost: proxy.LocalServiceAddress || DEFAULTS.applicationHost,
    applicationPort: validPortOrZero(proxy.LocalServicePort) || defaultPort(proxy.LocalServicePorts) || 0,
    ...(proxy.LocalServiceSocketPath !== '' && { applicationSocketPath: proxy.LocalServiceSocketPath }),
    localConnectTimeoutMs: positive(config, 'local_connect_timeout_ms') ?? DEFAULTS.localConnectTimeoutMs,
    handshakeTimeoutMs: handshakeTimeoutMs(config),
    maxConnections: maxInboundConnections(config),
  };
}

const WILDCARD_ADDRESSES = new Set(['0.0.0.0', '::']);

/**
 * Returns a warning when the public listener binds to another address or port than the registered one, which callers dial. Otherwise
 * returns undefined.
 */
export function describeUnreachableListener(registration: ProxyRegistration): string | undefined {
  const { host, port } = publicListenerOf(registration);
  if (port <= 0) return undefined;
  const differs =
    port !== registration.port || (registration.address !== '' && host !== registration.address && !WILDCARD_ADDRESSES.has(host));
  if (!differs) return undefined;
  const registered = `${registration.address === '' ? 'port ' : `${registration.address}:`}${registration.port}`;
  return `bind_address or bind_port put the public listener on ${joinHostPort(host, port)}, and others connect to the registered ${registered}: something must forward them`;
}

const NUMBER_KEYS = ['bind_port', 'local_connect_timeout_ms', 'handshake_timeout_ms', 'max_inbound_connections'];
const TEXT_KEYS = ['bind_address', 'prometheus_bind_addr', 'envoy_prometheus_bind_addr'];

/**
 * Returns a warning for each setting of the built-in proxy whose value is unusable and therefore ignored. The catalog does not validate
 * these settings.
 */
export function describeUnusableSettings({ proxy }: ProxyRegistration): readonly string[] {
  const find = (config: ConfigBlock, keys: readonly string[], expected: string, isUsable: (key: string) => boolean, place = ''): string[] =>
    keys
      .filter((key) => config?.[key] !== undefined && config[key] !== null && !isUsable(key))
      .map((key) => `${place}${key} has no effect: ${expected} is expected, not ${JSON.stringify(config?.[key])}`);
  const numbers = (config: ConfigBlock, keys: readonly string[], place?: string): string[] =>
    find(config, keys, 'a whole number', (key) => config?.[key] === 0 || positive(config, key) !== undefined, place);
  return [
    ...numbers(proxy.Config, NUMBER_KEYS),
    ...find(proxy.Config, TEXT_KEYS, 'text', (key) => typeof proxy.Config?.[key] === 'string'),
    ...proxy.Upstreams.flatMap(({ DestinationName, Config }) => [
      ...numbers(Config, ['connect_timeout_ms'], `upstream ${DestinationName}: `),
      ...find(Config, ['limits'], 'a block', () => limitsOf(Config) !== undefined, `upstream ${DestinationName}: `),
      ...numbers(limitsOf(Config), ['max_connections'], `upstream ${DestinationName}: limits.`),
    ]),
  ];
}

/** The catalog accepts any number as a port. An invalid port becomes 0, so that a dial fails normally instead of making Node throw. */
function validPortOrZero(port: number): number {
  return port > 0 && port <= MAX_PORT ? port : 0;
}

function upstreamOf(upstream: ProxyRegistration['proxy']['Upstreams'][number]): UpstreamConfig {
  return {
    destinationType: upstream.DestinationType || 'service',
    service: upstream.DestinationName,
    namespace: upstream.DestinationNamespace || DEFAULT_NAMESPACE,
    datacenter: upstream.Datacenter,
    host: upstream.LocalBindAddress || DEFAULTS.upstreamHost,
    port: upstream.LocalBindPort,
    socketPath: upstream.LocalBindSocketPath,
    ...(/^[0-7]+$/.test(upstream.LocalBindSocketMode) && { socketMode: Number.parseInt(upstream.LocalBindSocketMode, 8) }),
    ...(upstream.DestinationPeer !== '' && { peer: upstream.DestinationPeer }),
    ...(upstream.DestinationPort !== '' && { destinationPort: upstream.DestinationPort }),
    connectTimeoutMs: upstreamConnectTimeoutMs(upstream.Config),
    maxConnections: positive(limitsOf(upstream.Config), 'max_connections') ?? DEFAULTS.maxConnections,
  };
}

function limitsOf(config: ConfigBlock): ConfigBlock {
  const limits = config?.['limits'];
  return isObject(limits) ? (limits as Record<string, unknown>) : undefined;
}

function defaultPort(ports: ProxyRegistration['proxy']['LocalServicePorts']): number | undefined {
  return (ports?.find((port) => port.Default) ?? ports?.[0])?.Port;
}

function text(config: ConfigBlock, key: string): string {
  const value = config?.[key];
  return typeof value === 'string' ? value : '';
}

/** Accepts a number or its decimal text; anything else counts as absent. */
function positive(config: ConfigBlock, key: string): number | undefined {
  const value = config?.[key];
  const number = typeof value === 'string' && /^\d{1,9}$/.test(value) ? Number(value) : value;
  return typeof number === 'number' && Number.isFinite(number) && number > 0 ? Math.trunc(number) : undefined;
}
