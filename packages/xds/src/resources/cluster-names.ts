import { hash } from 'node:crypto';
import { readUpstreamSettings } from '@lictor/mesh/internal';
import { type ChainTarget, isSameName, type ProxySnapshot, type UpstreamSnapshot } from '@lictor/protocol/internal';

export interface ClusterName {
  readonly name: string;
  /** Consul's name for the cluster, under which its statistics appear. */
  readonly statName: string;
}

/**
 * Names the clusters of upstreams. Several upstreams can lead to one target, by a router, a splitter, a redirect or a failover. They share its
 * cluster while their settings are equal. Otherwise the upstream of the target's own service keeps the name, and the others get a prefix.
 */
export class ClusterNames {
  readonly #snapshot: ProxySnapshot;
  #owners: ReadonlyMap<string, UpstreamSnapshot> | undefined;

  constructor(snapshot: ProxySnapshot) {
    this.#snapshot = snapshot;
  }

  /** @param id the `upstreamId` of `upstream` */
  of(id: string, upstream: UpstreamSnapshot, target: ChainTarget): ClusterName {
    const shared = this.#sharedName(id, upstream, target);
    this.#owners ??= this.#findOwners();
    const owner = this.#owners.get(shared) ?? upstream;
    const isShared = owner.Config === upstream.Config || settingsKey(owner) === settingsKey(upstream);
    const statName = id.startsWith('peer/') ? targetName(upstream, target) : shared;
    return { name: isShared ? shared : `${settingsKey(upstream)}~${shared}`, statName };
  }

  #sharedName(id: string, upstream: UpstreamSnapshot, target: ChainTarget): string {
    const { Roots, Registration } = this.#snapshot;
    // A backend outside the mesh may have the name of a service, or of another such backend.
    if (upstream.Backend?.Address) return `external~${id.slice(id.lastIndexOf('~') + 1)}~${targetName(upstream, target)}`;
    if (id.startsWith('query/')) return `${target.Service}.default.${target.Datacenter}.query.${Roots.TrustDomain}`;
    const prefix = Registration?.Kind === 'mesh-gateway' ? 'exported' : upstream.Chain.CustomizationHash;
    return `${prefix === undefined ? '' : `${prefix}~`}${targetName(upstream, target)}`;
  }

  #findOwners(): ReadonlyMap<string, UpstreamSnapshot> {
    const owners = new Map<string, UpstreamSnapshot>();
    for (const [id, upstream] of Object.entries(this.#snapshot.Upstreams)) {
      for (const target of Object.values(upstream.Chain.Targets)) {
        const name = this.#sharedName(id, upstream, target);
        const isOwn = ({ Chain }: UpstreamSnapshot): boolean => isSameName(Chain.ServiceName, target.Service);
        const owner = owners.get(name);
        if (owner === undefined || (isOwn(upstream) && !isOwn(owner))) owners.set(name, upstream);
      }
    }
    return owners;
  }
}

function targetName({ Imports }: UpstreamSnapshot, target: ChainTarget): string {
  const peer = Imports?.[target.ID]?.TrustBundle;
  return peer === undefined ? (target.Name ?? target.ID) : `${target.Service}.default.${peer.PeerName}.external.${peer.TrustDomain}`;
}

/** A short hash of the settings that an upstream gives to its clusters. Invalid settings are reported where the clusters are built. */
function settingsKey(upstream: UpstreamSnapshot): string {
  const { limits, outliers } = readUpstreamSettings(upstream, () => undefined);
  return hash('sha256', JSON.stringify([limits, outliers, upstream.Config['envoy_cluster_json']])).slice(0, 8);
}
