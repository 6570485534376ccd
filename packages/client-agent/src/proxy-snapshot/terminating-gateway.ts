import { destinationOf, destinationServerName } from '@lictor/mesh/internal';
import { exportedServiceSni, type ExternalDestination, type GatewayService, type TerminatedService } from '@lictor/protocol/internal';
import { type NamedTarget, namedTarget, prepareTargets, readServiceTargets, resolveTargets, type TargetReads } from './gateway-targets.ts';
import { readInbound } from './inbound.ts';
import { allReady, mapReady, PENDING, type ReadResult, readyOrThrow, type SnapshotReads, valueOr } from './reads.ts';
import { noteWithheldServices } from './withheld-services.ts';

/** The linked services of a terminating gateway for which its token has `service:write`, and their subsets. */
export function readTerminated(gateway: string, snapshotReads: SnapshotReads): ReadResult<readonly TerminatedService[]> {
  const { read, token, mayRepresent, last, omissions } = snapshotReads;
  const answer = read('Catalog.GatewayServices', { gateway }, { token });
  const answers = allReady({ services: readyOrThrow(answer), reads: prepareTargets(snapshotReads) });
  if (answers.state === 'pending') return PENDING;
  const { services, reads } = answers.value;
  const links = services.filter(({ GatewayKind }) => GatewayKind === 'terminating-gateway');
  const readable = links.map(({ Service }) => Service.Name);
  if (answer.isFiltered === true) noteWithheldServices('terminating-gateway', gateway, readable, reads);
  const targets = links.flatMap((link) => {
    if (mayRepresent(link.Service.Name)) return readLink(link, reads);
    omissions?.add(`the service ${link.Service.Name}`, 'service:write for it');
    return [];
  });
  return resolveTargets(targets, last?.Gateway?.Terminated);
}

function readLink(Link: GatewayService, reads: TargetReads): readonly NamedTarget<TerminatedService>[] {
  const service = Link.Service.Name;
  const options = { token: reads.token, datacenter: reads.config.datacenter };
  const leaf = reads.read('ConnectCA.Leaf', { service }, options);
  const { error } = leaf;
  // A service that cannot have a certificate, such as one with an unusable name, must not hold up the others.
  if (leaf.value === undefined && error !== undefined && error.code !== 'rate-limited') {
    reads.omissions?.addText(`the gateway leaves out the service ${service}, because it gets no certificate for it: ${error.message}`);
    return [];
  }
  if (Link.CAFile === undefined && Link.SNI !== undefined)
    reads.omissions?.addText(`the gateway calls the service ${service} without TLS, because it has an SNI but no CAFile`);
  const central = readyOrThrow(reads.read('ConfigEntry.ResolveServiceConfig', { service, upstreams: [] }, options));
  const proxyConfig = mapReady(central, (answer) => answer.proxyConfig);
  const inbound = readInbound(service, proxyConfig, false, reads);
  const { ServiceDefaults, Peers = [] } = valueOr(inbound, undefined) ?? {};
  const destination = destinationOf(ServiceDefaults);
  const own = readServiceTargets(service, false, reads);
  // A peer's TCP connection passes the mesh gateway unchanged, so it has the server name under which the service is exported.
  const exported = Peers.map(({ PeerName }): NamedTarget => {
    const ServerName = exportedServiceSni(service, PeerName, reads.trustDomain);
    return [ServerName, mapReady(own[0]?.[1] ?? PENDING, (wholeService) => ({ ...wholeService, ServerName }))];
  });
  const targets = [...own, ...exported, ...(destination ? destinationTargets(service, destination, reads) : [])];
  return targets.map(([name, result]) => {
    const parts = allReady({ target: result, Leaf: readyOrThrow(leaf), Inbound: inbound });
    return [name, mapReady(parts, ({ target, Leaf, Inbound }) => ({ ...target, Service: service, Leaf, Inbound, Link }))];
  });
}

function destinationTargets(Service: string, { Addresses, Port }: ExternalDestination, reads: TargetReads): readonly NamedTarget[] {
  const { config, trustDomain } = reads;
  return Addresses.map((Host) => {
    const endpoint = { ID: Host, Host, Port, Service, Datacenter: config.datacenter, Weight: 1 };
    return namedTarget(
      destinationServerName(Host, Service, config.datacenter, trustDomain),
      { value: { healthy: [endpoint], unhealthy: [] } },
      reads,
    );
  });
}
