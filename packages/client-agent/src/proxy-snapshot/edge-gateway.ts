import type { NodeService } from '@lictor/protocol';
import type { EdgeKind, EdgeSnapshot } from '@lictor/protocol/internal';
import { needed, type SnapshotReads } from './reads.ts';
import type { WantedUpstream } from './upstreams.ts';
import { noteWithheldServices } from './withheld-services.ts';

export interface EdgePart {
  readonly Edge: EdgeSnapshot;
  readonly upstreams: readonly WantedUpstream[];
}

/** The servers resolve an ingress or API gateway from one state of the config entries. The agent adds the leaf, whose key only it has. */
export function readEdgeGateway(kind: EdgeKind, { Service, Proxy }: NodeService, reads: SnapshotReads): EdgePart | undefined {
  const { read, token, config } = reads;
  const options = { token, datacenter: config.datacenter };
  const answer = read('ConfigEntry.ResolveEdgeGateway', { kind, name: Service }, options);
  const resolved = needed(answer);
  if (resolved === undefined) return undefined;
  const { Listeners, Problems, Upstreams, DnsNames } = resolved;
  const served = Upstreams.map((upstream) => upstream.Service);
  if (kind === 'ingress-gateway' && answer.isFiltered === true) noteWithheldServices(kind, Service, served, reads);
  const Leaf = needed(read('ConnectCA.Leaf', { service: Service, dnsNames: DnsNames }, options));
  const local = { Datacenter: '', IsQuery: false, gatewayMode: Proxy.MeshGateway.Mode };
  const upstreams = Upstreams.map(({ Service: Name, Config }) => ({ ...local, Name, Config }));
  return Leaf && { Edge: { Listeners, Problems, Leaf }, upstreams };
}
