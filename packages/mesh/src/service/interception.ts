import { isIP, isIPv6 } from 'node:net';
import { joinHostPort } from '@lictor/base';
import {
  type AllowedUpstream,
  type DeniedSnapshot,
  isSameName,
  type ProxySnapshot,
  type SidecarSnapshot,
  type StrictService,
  upstreamId,
  type UpstreamSnapshot,
} from '@lictor/protocol/internal';
import { isHttpLike } from '../field-rules.ts';
import type { Warn } from '../proxy-settings/opaque-config.ts';
import { destinationServerName } from './transparent.ts';

// These functions decide where a transparent proxy sends the connections to an address. Envoy and the built-in proxy both follow them.

/** The upstream that gets the connections to an IP address, and whether it is the very instance there that gets them. */
export interface Interceptor {
  readonly upstreamId: string;
  readonly isDirect: boolean;
  /** The port at which that instance is dialled. Default: the one that the application has dialled. */
  readonly sidecarPort?: number | undefined;
}

export interface InterceptedAddress {
  readonly byPort: ReadonlyMap<number, Interceptor>;
  /** For all other ports. */
  readonly otherwise: Interceptor | undefined;
}

/** One address of a `Destination` in service-defaults, which is called through a terminating gateway. */
export interface InterceptedDestination {
  readonly host: string;
  readonly port: number;
  /** What shows that a connection at `port` is meant for `host`: its IP address, its TLS server name, or the host of each request. */
  readonly recognition: 'address' | 'tls' | 'http';
  /** The name by which the gateway knows this address. */
  readonly serverName: string;
  readonly upstreamId: string;
  /** The upstream of the destination's service, changed to ask the gateway for `serverName`. */
  readonly upstream: UpstreamSnapshot;
}

/** TLS allows no longer name, and Envoy would reject all clusters of an update for one. */
const MAX_SERVER_NAME_BYTES = 255;

/** Returns the addresses that lead into the mesh, by their `canonicalHost`. They take precedence over destinations. */
export function findInterceptedAddresses(sidecar: SidecarSnapshot | undefined): ReadonlyMap<string, InterceptedAddress> {
  const found = new Map<string, { byPort: Map<number, Interceptor>; otherwise: Interceptor | undefined }>();
  const entryOf = (address: string) => {
    const host = canonicalHost(address);
    if (!found.has(host)) found.set(host, { byPort: new Map(), otherwise: undefined });
    return found.get(host)!;
  };
  for (const { Upstream, IsDirect, Addresses } of sidecar?.Intercepted ?? [])
    for (const address of Addresses) entryOf(address).otherwise ??= { upstreamId: Upstream, isDirect: IsDirect };
  for (const { Upstream, Address, Port, SidecarPort } of sidecar?.InterceptedPorts ?? [])
    entryOf(Address).byPort.set(Port, { upstreamId: Upstream, isDirect: SidecarPort !== undefined, sidecarPort: SidecarPort });
  return found;
}

/** Returns the denied services by their virtual IPs and by their `upstreamId`s. An address of an upstream takes precedence over these. */
export function findDeniedServices(denied: DeniedSnapshot | undefined) {
  const services = denied?.Services ?? [];
  const addressesOf = (service: StrictService) => [service.VirtualIP, ...service.ManualVirtualIPs].map((ip) => [ip, service] as const);
  return {
    byAddress: new Map(services.flatMap(addressesOf)),
    byId: new Map(services.map((service) => [upstreamId({ Name: service.Name, Datacenter: '', IsQuery: false }), service])),
  };
}

/** Of two destinations with the same host and port, the first counts. */
export function findDestinations(snapshot: ProxySnapshot, warn: Warn): readonly InterceptedDestination[] {
  const all = (snapshot.Sidecar?.Destinations ?? []).flatMap((allowed) => destinationsOf(snapshot, allowed, warn));
  return [...Map.groupBy(all, ({ host, port }) => joinHostPort(host, port))].map(([address, [first, second]]) => {
    const [kept, ignored] = [first, second].map((each) => each?.upstream.Chain.ServiceName);
    if (ignored !== undefined) warn(`upstream ${ignored}: ${address} is already a destination of ${kept}`);
    return first!;
  });
}

/** Hosts are compared as texts, in lower case and with an IPv6 address in its shortest form. */
export function canonicalHost(host: string): string {
  return (host.includes(':') && isIPv6(host) && URL.parse(`http://[${host}]`)?.hostname.slice(1, -1)) || host.toLowerCase();
}

function destinationsOf(snapshot: ProxySnapshot, { Name, Destination }: AllowedUpstream, warn: Warn): readonly InterceptedDestination[] {
  const id = upstreamId({ Name, Datacenter: '', IsQuery: false });
  const upstream = snapshot.Upstreams[id];
  if (upstream === undefined || Destination === undefined) return [];
  const byName = isHttpLike(upstream.Chain.Protocol) ? 'http' : 'tls';
  return Destination.Addresses.flatMap((address) => {
    const serverName = destinationServerName(address, Name, snapshot.Datacenter, snapshot.Roots.TrustDomain);
    if (Buffer.byteLength(serverName) > MAX_SERVER_NAME_BYTES) {
      warn(`the destination ${address} of ${Name} is ignored, because its name is too long for TLS`);
      return [];
    }
    return {
      host: canonicalHost(address),
      port: Destination.Port,
      recognition: isIP(address) === 0 ? byName : 'address',
      serverName,
      upstreamId: id,
      upstream: withServerName(upstream, Name, serverName),
    };
  });
}

function withServerName(upstream: UpstreamSnapshot, service: string, ServerName: string): UpstreamSnapshot {
  const Targets = { ...upstream.Chain.Targets };
  const Endpoints = { ...upstream.Endpoints };
  for (const [id, target] of Object.entries(Targets)) {
    if (!isSameName(target.Service, service)) continue;
    Targets[id] = { ...target, SNI: ServerName, Name: ServerName };
    if (id in Endpoints) Endpoints[id] = Endpoints[id]!.map((endpoint) => ({ ...endpoint, ServerName }));
  }
  return { ...upstream, Chain: { ...upstream.Chain, Targets }, Endpoints };
}
