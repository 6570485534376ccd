import { isIP } from 'node:net';
import { SharedResults } from '@lictor/base';
import { localityTiers } from '@lictor/mesh/internal';
import type { ChainTarget, MeshLocality, UpstreamSnapshot } from '@lictor/protocol/internal';
import { ejectionLimits, loadAssignment, membersOf } from './clusters.ts';
import type { TargetMembers } from './resource-set.ts';

const shared = new SharedResults<TargetMembers>();

/** Returns the function that finds the instances of a cluster in any snapshot of its upstream. All proxies with that cluster share them. */
export function targetMembers(
  cluster: string,
  target: ChainTarget,
  locality: MeshLocality | null,
  maxEjectionPercent: number | undefined,
): (upstream: UpstreamSnapshot) => TargetMembers {
  return ({ Endpoints: { [target.ID]: healthy = [] }, Unhealthy }) => {
    const unhealthy = Unhealthy?.[target.ID];
    const place = target.PrioritizeByLocality && JSON.stringify([target.PrioritizeByLocality, locality]);
    return shared.get([cluster, healthy, unhealthy, place, maxEjectionPercent], () => {
      const members = membersOf(healthy, unhealthy);
      const tiers = localityTiers(target, members, locality);
      return {
        endpoints: { cluster_name: cluster, ...loadAssignment(tiers) },
        forCluster: {
          withHostNames: members.every(({ Host }) => isIP(Host) !== 0) ? undefined : tiers,
          hasHealthy: healthy.length > 0,
          ejection: ejectionLimits(members, maxEjectionPercent),
          ejectionWithFailover: ejectionLimits(members, maxEjectionPercent, true),
        },
      };
    });
  };
}
