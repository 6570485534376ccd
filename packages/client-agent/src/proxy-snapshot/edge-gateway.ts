import type { EdgeKind, EdgeSnapshot, NodeService } from '@lictor/protocol';
import { needed, type SnapshotReads } from './reads.ts';
import type { WantedUpstream } from './upstreams.ts';

export interface EdgePart {
  readonly Edge: EdgeSnapshot;
  readonly upstreams: readonly WantedUpstream[];
}

/** The servers resolve an ingress or API gateway from one state of the config entries. The agent adds the leaf, whose key only it has. */
export function readEdgeGateway(
  kind: EdgeKind,
  { Service, Proxy }: NodeService,
  { read, token, config }: SnapshotReads,
): EdgePart | undefined {
  const options = { token, datacenter: config.datacenter };
  const resolved = needed(read('ConfigEntry.ResolveEdgeGateway', { kind, name: Service }, options));
  if (resolved === undefined) return undefined;
  const { Listeners, Problems, Upstreams, DnsNames } = resolved;
  const Leaf = needed(read('ConnectCA.Leaf', { service: Service, dnsNames: DnsNames }, options));
  const local = { Datacenter: '', IsQuery: false, gatewayMode: Proxy.MeshGateway.Mode };
  const upstreams = Upstreams.map(({ Service: Name, Config }) => ({ ...local, Name, Config }));
  return Leaf && { Edge: { Listeners, Problems, Leaf }, upstreams };
}
