import { isIP } from 'node:net';
import { joinHostPort } from '@lictor/base';
import { destinationServerName, isHttpLike } from '@lictor/mesh/internal';
import { type AllowedUpstream, isSameName, upstreamId } from '@lictor/protocol/internal';
import type { Listener, NetworkFilter } from '../../proto/index.ts';
import { addRoutes, forAllHosts, httpManager, tcpProxy } from '../listeners.ts';
import type { ResourceSet } from '../resource-set.ts';
import { chainRoutes } from '../routes.ts';
import { TLS_INSPECTOR } from '../tls.ts';
import { EnvoyUpstream } from '../upstream.ts';
import { type ChainCase, type ChainChoice, chooseBy, type NamedChains } from './chain-matcher.ts';

/** Envoy would reject all clusters of an update for one longer name. */
const MAX_SERVER_NAME_BYTES = 255;

/** One address of a `Destination` in service-defaults, which is called through a terminating gateway. */
interface Destination {
  readonly host: string;
  readonly port: number;
  /** The name by which the gateway knows this address. */
  readonly serverName: string;
  readonly upstream: EnvoyUpstream;
}

export function findDestinations(set: ResourceSet): readonly Destination[] {
  const all = (set.snapshot.Sidecar?.Destinations ?? []).flatMap((allowed) => destinationsOf(set, allowed));
  return [...Map.groupBy(all, ({ host, port }) => joinHostPort(host, port))].map(([address, [first, second]]) => {
    if (second !== undefined) second.upstream.warn(`${address} is already a destination of ${first!.upstream.name}`);
    return first!;
  });
}

/** Each address has a server name of its own, by which the gateway knows where to connect. */
function destinationsOf(set: ResourceSet, { Name, Destination }: AllowedUpstream): readonly Destination[] {
  const id = upstreamId({ Name, Datacenter: '', IsQuery: false });
  const { Upstreams, Datacenter, Roots } = set.snapshot;
  const snapshot = Upstreams[id];
  if (snapshot === undefined || Destination === undefined) return [];
  return Destination.Addresses.flatMap((address) => {
    const SNI = destinationServerName(address, Name, Datacenter, Roots.TrustDomain);
    if (Buffer.byteLength(SNI) > MAX_SERVER_NAME_BYTES) {
      set.warn(`the destination ${address} of ${Name} is ignored, because its name is too long for TLS`);
      return [];
    }
    const targets = Object.values(snapshot.Chain.Targets).map((target) =>
      isSameName(target.Service, Name) ? { ...target, SNI, Name: SNI } : target,
    );
    const Chain = { ...snapshot.Chain, Targets: Object.fromEntries(targets.map((target) => [target.ID, target])) };
    const upstream = new EnvoyUpstream(set, id, { ...snapshot, Chain });
    return { host: address.toLowerCase(), port: Destination.Port, serverName: SNI, upstream };
  });
}

/**
 * At a destination's port, a connection is recognised by its IP address, else by its TLS server name, else by the host of each request.
 * @param passthrough the cluster for other hosts, unless they are refused
 */
export function chooseDestination(
  set: ResourceSet,
  chains: NamedChains,
  destinations: readonly Destination[],
  passthrough: string | undefined,
): ChainChoice | undefined {
  const caseOf = (destination: Destination): ChainCase => {
    const { host, port } = destination;
    const name = `destination.${port}.${host}`;
    return [host, chains.add(name, destinationFilter(set, name, destination))];
  };
  const ports = [...Map.groupBy(destinations, ({ port }) => port)].map(([port, atPort]): ChainCase => {
    const { address = [], tls = [], http } = Object.groupBy(atPort, recognitionOf);
    const name = `destination.${port}.~http`;
    const byHost = chooseBy('TransportProtocol', [['raw_buffer', http && chains.add(name, hostsFilter(set, name, http, passthrough))]]);
    return [String(port), chooseBy('DestinationIP', address.map(caseOf), chooseBy('ServerName', tls.map(caseOf), byHost))];
  });
  return chooseBy('DestinationPort', ports);
}

function recognitionOf({ host, upstream }: Destination): 'address' | 'tls' | 'http' {
  if (isIP(host) !== 0) return 'address';
  return isHttpLike(upstream.chain.Protocol) ? 'http' : 'tls';
}

function destinationFilter(set: ResourceSet, name: string, { port, serverName, upstream }: Destination): NetworkFilter {
  const { Protocol } = upstream.chain;
  if (!isHttpLike(Protocol)) return tcpProxy(set, `upstream.${serverName}`, upstream.addCluster());
  const rds = addRoutes(set, name, forAllHosts(name, chainRoutes(upstream)));
  return httpManager(set, Protocol, { stat_prefix: httpStatPrefix(set, port), rds });
}

/** Consul counts the requests to all destinations at one port together. */
function httpStatPrefix({ snapshot: { Datacenter, Roots } }: ResourceSet, port: number): string {
  return `upstream.destination.${port}.~http.default.${Datacenter}.internal.${Roots.TrustDomain}`;
}

function hostsFilter(set: ResourceSet, name: string, destinations: readonly Destination[], cluster: string | undefined): NetworkFilter {
  const known = destinations.map(({ host, upstream }) => ({ name: host, domains: [host], routes: chainRoutes(upstream) }));
  const others = { name: '~others', domains: ['*'], routes: [{ match: { prefix: '/' }, route: { cluster, timeout: '0s' } }] } as const;
  const rds = addRoutes(set, name, {
    virtual_hosts: cluster === undefined ? known : [...known, others],
    ignore_port_in_host_matching: true,
  });
  return httpManager(set, 'http', { stat_prefix: httpStatPrefix(set, destinations[0]!.port), rds });
}

/** The inspector waits for the client's first bytes, which delays protocols in which the server speaks first. So it runs only where it is needed. */
export function destinationInspectors(destinations: readonly Destination[]): NonNullable<Listener['listener_filters']> {
  const ports = new Set(destinations.filter((destination) => recognitionOf(destination) !== 'address').map(({ port }) => port));
  return [...ports].map((port) => ({
    ...TLS_INSPECTOR,
    filter_disabled: { not_match: { destination_port_range: { start: port, end: port + 1 } } },
  }));
}
