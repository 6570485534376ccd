import { mergeServiceConfig, telemetrySocketPath, upstreamKey } from '@lictor/mesh/internal';
import { type AllowedUpstream, decode, foldName, type NodeService, type Upstream, upstream, WILDCARD } from '@lictor/protocol/internal';
import { centralConfigRequest } from '../services/index.ts';
import { allReady, PENDING, type ReadResult, ready, readyOrThrow, type SnapshotReads } from './reads.ts';

type Proxy = NodeService['Proxy'];

const PLAIN_UPSTREAM = decode(upstream, {});

/** A sidecar's settings with the upstreams that its registration does not list. */
export interface CompletedProxy {
  readonly Proxy: Proxy;
  readonly allowed: readonly AllowedUpstream[];
}

/**
 * Adds Envoy's telemetry collector, and in transparent mode each service that the intentions allow.
 * @param merged the settings of `own`, merged with central configuration
 */
export function readImpliedUpstreams(own: NodeService, merged: Proxy, reads: SnapshotReads): ReadResult<CompletedProxy> {
  const { read, token, config, isEnvoy } = reads;
  const collector = isEnvoy === true ? collectorOf(own.ID, merged) : [];
  const complete = (upstreams: readonly Upstream[]): Proxy => ({ ...merged, Upstreams: [...upstreams, ...collector] });
  if (merged.Mode !== 'transparent') return ready({ Proxy: complete(merged.Upstreams), allowed: [] });
  const options = { token, datacenter: config.datacenter };
  const answers = allReady({
    allowed: readyOrThrow(read('Intention.Upstreams', { service: merged.DestinationServiceName }, options)),
    // Without the mode, the answer has settings only for upstreams that the request lists.
    central: readyOrThrow(read('ConfigEntry.ResolveServiceConfig', { ...centralConfigRequest(own), mode: merged.Mode }, options)),
  });
  if (answers.state === 'pending') return PENDING;
  const { allowed, central } = answers.value;
  const { Upstreams } = config.enableCentralServiceConfig ? mergeServiceConfig(own, central).Proxy : merged;
  const listed = new Map(
    Upstreams.filter(hasVirtualIp).map((each) => [foldName(upstreamKey(each.DestinationName, each.DestinationPeer)), each]),
  );
  const { Config, MeshGateway } = listed.get(WILDCARD) ?? PLAIN_UPSTREAM;
  // The protocol of an imported service is the exporter's.
  const { protocol: _protocol, ...forPeers } = Config ?? {};
  const toUpstream = ({ Name, Peer = '' }: AllowedUpstream): Upstream => ({
    ...PLAIN_UPSTREAM,
    DestinationName: Name,
    DestinationPeer: Peer,
    Config: Peer === '' ? Config : forPeers,
    MeshGateway,
  });
  const implied = allowed.filter(({ Name, Peer = '' }) => !listed.has(foldName(upstreamKey(Name, Peer))));
  return ready({ Proxy: complete([...Upstreams, ...implied.map(toUpstream)]), allowed });
}

export function hasVirtualIp({ DestinationType, Datacenter }: Upstream): boolean {
  return DestinationType !== 'prepared_query' && Datacenter === '';
}

/** The upstream for the telemetry collector, if one is configured. Envoy's bootstrap sends the metrics to its socket. */
function collectorOf(proxyId: string, { Config }: Proxy): readonly Upstream[] {
  const folder = Config?.envoy_telemetry_collector_bind_socket_dir;
  if (typeof folder !== 'string' || folder === '') return [];
  const LocalBindSocketPath = telemetrySocketPath(folder, proxyId);
  return [{ ...PLAIN_UPSTREAM, DestinationName: 'consul-telemetry-collector', LocalBindSocketPath, Config: { protocol: 'grpc' } }];
}
