import { sameFields, sameValue, type Steps } from '@lictor/base';
import type { ProxySnapshot } from '@lictor/protocol/internal';
import type { EncodedResources, ResourceEncoder } from './ads/index.ts';
import { type BuildEnvironment, buildWithUses } from './build.ts';
import type { MembersUse } from './resources/resource-set.ts';

/** A snapshot as the resources that are sent to one Envoy. */
export interface Translation {
  readonly snapshot: ProxySnapshot;
  readonly resources: EncodedResources;
  readonly warnings: readonly string[];
  readonly membersUses: readonly MembersUse[] | undefined;
}

const INSTANCE_FIELDS = ['Endpoints', 'Unhealthy'];
const FIELDS_COMPARED_ELSEWHERE = ['Upstreams'];

/** Builds and encodes all resources. @throws Error when there is no safe translation; Envoy should then keep what it has */
export function* translateSnapshot(
  snapshot: ProxySnapshot,
  environment: BuildEnvironment,
  encoder: ResourceEncoder,
  before: Translation | undefined,
): Steps<Translation> {
  const { resources, membersUses } = yield* buildWithUses(snapshot, environment);
  return { snapshot, resources: yield* encoder.encode(resources, before?.resources), warnings: resources.warnings, membersUses };
}

/**
 * Gives the result of `translateSnapshot` for the commonest change, that of instances, by replacing only the endpoints. Returns undefined
 * when another resource may have changed too.
 */
export function* replaceEndpoints(before: Translation, snapshot: ProxySnapshot, encoder: ResourceEncoder): Steps<Translation | undefined> {
  if (before.membersUses === undefined || !differsOnlyInInstances(before.snapshot, snapshot)) return undefined;
  const endpoints = new Map(before.resources.endpoints);
  const membersUses = [...before.membersUses];
  // Of two upstreams that lead to one cluster, the first gives it its instances.
  const taken = new Set<string | undefined>();
  for (const [at, use] of membersUses.entries()) {
    const upstream = snapshot.Upstreams[use.upstreamId]!;
    const members = upstream === before.snapshot.Upstreams[use.upstreamId] ? use.members : use.find(upstream);
    if (!sameValue(members.forCluster, use.members.forCluster)) return undefined;
    if (members.forCluster.withHostNames !== undefined || taken.has(members.endpoints.cluster_name)) continue;
    taken.add(members.endpoints.cluster_name);
    if (members === use.members) continue;
    membersUses[at] = { ...use, members };
    const encoded = yield* encoder.encodeEndpoints(members.endpoints);
    endpoints.set(encoded.name, encoded);
  }
  return { snapshot, resources: { ...before.resources, endpoints }, warnings: before.warnings, membersUses };
}

function differsOnlyInInstances(before: ProxySnapshot, now: ProxySnapshot): boolean {
  const ids = Object.keys(now.Upstreams);
  if (!sameFields(before, now, FIELDS_COMPARED_ELSEWHERE) || !sameValue(Object.keys(before.Upstreams), ids)) return false;
  return ids.every((id) => sameFields(before.Upstreams[id]!, now.Upstreams[id]!, INSTANCE_FIELDS));
}
