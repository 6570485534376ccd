import { destinationOf, destinationServerName } from '@lictor/mesh/internal';
import type { GatewayService } from '@lictor/protocol';
import { exportedServiceSni, type ExternalDestination, type TerminatedService } from '@lictor/protocol/internal';
import {
  type PendingTarget,
  pendingTarget,
  prepareTargets,
  readServiceTargets,
  settleTargets,
  type TargetReads,
} from './gateway-targets.ts';
import { readInbound } from './inbound.ts';
import { needed, type SnapshotReads } from './reads.ts';
import { noteWithheldServices } from './withheld-services.ts';

/** The linked services of a terminating gateway for which its token has `service:write`, and their subsets. */
export function readTerminated(gateway: string, snapshotReads: SnapshotReads): readonly TerminatedService[] | undefined {
  const { read, token, mayRepresent, last, omissions } = snapshotReads;
  const answer = read('Catalog.GatewayServices', { gateway }, { token });
  const links = needed(answer)?.filter(({ GatewayKind }) => GatewayKind === 'terminating-gateway');
  const reads = prepareTargets(snapshotReads);
  if (links === undefined || reads === undefined) return undefined;
  const readable = links.map(({ Service }) => Service.Name);
  if (answer.isFiltered === true) noteWithheldServices('terminating-gateway', gateway, readable, reads);
  const pending = links.flatMap((link) => {
    if (mayRepresent(link.Service.Name)) return readLink(link, reads);
    omissions?.add(`the service ${link.Service.Name}`, 'service:write for it');
    return [];
  });
  return settleTargets(pending, last?.Gateway?.Terminated);
}

function readLink(Link: GatewayService, reads: TargetReads): readonly PendingTarget<TerminatedService>[] {
  const service = Link.Service.Name;
  const options = { token: reads.token, datacenter: reads.config.datacenter };
  const { value: Leaf, error } = reads.read('ConnectCA.Leaf', { service }, options);
  // A service that cannot have a certificate, such as one with an unusable name, must not hold up the others.
  if (Leaf === undefined && error !== undefined && error.code !== 'rate-limited') {
    reads.omissions?.addText(`the gateway leaves out the service ${service}, because it gets no certificate for it: ${error.message}`);
    return [];
  }
  const central = needed(reads.read('ConfigEntry.ResolveServiceConfig', { service, upstreams: [] }, options));
  const Inbound = readInbound(service, central?.proxyConfig, false, reads);
  const destination = destinationOf(Inbound?.ServiceDefaults);
  const own = readServiceTargets(service, false, reads);
  // A connection of TCP from a peer passes the mesh gateway with the name under which the service is exported.
  const exported = (Inbound?.Peers ?? []).map(({ PeerName }): PendingTarget => {
    const ServerName = exportedServiceSni(service, PeerName, reads.trustDomain);
    const whole = own[0]?.[1];
    return [ServerName, whole && { ...whole, ServerName }];
  });
  const targets = [...own, ...exported, ...(destination ? destinationTargets(service, destination, reads) : [])];
  return targets.map(([name, target]) => [name, target && Leaf && Inbound && { ...target, Service: service, Leaf, Inbound, Link }]);
}

function destinationTargets(Service: string, { Addresses, Port }: ExternalDestination, reads: TargetReads): readonly PendingTarget[] {
  const { config, trustDomain } = reads;
  return Addresses.map((Host) => {
    const endpoint = { ID: Host, Host, Port, Service, Datacenter: config.datacenter, Weight: 1 };
    return pendingTarget(
      destinationServerName(Host, Service, config.datacenter, trustDomain),
      { value: { healthy: [endpoint], unhealthy: [] } },
      reads,
    );
  });
}
