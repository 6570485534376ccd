import { findDestinations, type InterceptedDestination, isHttpLike } from '@lictor/mesh/internal';
import type { Listener, NetworkFilter } from '../../proto/index.ts';
import { addRoutes, forAllHosts, httpManager, tcpProxy } from '../listeners.ts';
import type { ResourceSet } from '../resource-set.ts';
import { chainRoutes } from '../routes.ts';
import { TLS_INSPECTOR } from '../tls.ts';
import { EnvoyUpstream } from '../upstream.ts';
import { type ChainCase, type ChainChoice, chooseBy, type NamedChains } from './chain-matcher.ts';

interface Destination extends Omit<InterceptedDestination, 'upstream'> {
  readonly upstream: EnvoyUpstream;
}

export function envoyDestinations(set: ResourceSet): readonly Destination[] {
  return findDestinations(set.snapshot, set.warn).map((each) => ({
    ...each,
    upstream: new EnvoyUpstream(set, each.upstreamId, each.upstream),
  }));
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
    const { address = [], tls = [], http } = Object.groupBy(atPort, ({ recognition }) => recognition);
    const name = `destination.${port}.~http`;
    const byHost = chooseBy('TransportProtocol', [['raw_buffer', http && chains.add(name, hostsFilter(set, name, http, passthrough))]]);
    return [String(port), chooseBy('DestinationIP', address.map(caseOf), chooseBy('ServerName', tls.map(caseOf), byHost))];
  });
  return chooseBy('DestinationPort', ports);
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
  const ports = new Set(destinations.filter(({ recognition }) => recognition !== 'address').map(({ port }) => port));
  return [...ports].map((port) => ({
    ...TLS_INSPECTOR,
    filter_disabled: { not_match: { destination_port_range: { start: port, end: port + 1 } } },
  }));
}
