import { sameFields, sameValue, type Steps } from '@lictor/base';
import type { ProxySnapshot } from '@lictor/protocol/internal';
import type { ResourceEncoder } from './ads/encoder.ts';
import type { EncodedResources } from './ads/types.ts';
import { type Build, type BuildEnvironment, buildParts } from './build.ts';
import type { ResourceKind } from './proto/index.ts';

/** A snapshot as the resources that are sent to one Envoy. */
export interface Translation extends Omit<Build, 'resources'> {
  readonly snapshot: ProxySnapshot;
  readonly resources: EncodedResources;
  readonly warnings: readonly string[];
}

const INSTANCE_FIELDS = ['Endpoints', 'Unhealthy'];
const INBOUND_SETTINGS = [
  'balance_inbound_connections',
  'local_connect_timeout_ms',
  'local_idle_timeout_ms',
  'local_request_timeout_ms',
  'max_inbound_connections',
];

/** Builds and encodes all resources. @throws Error when there is no safe translation; Envoy should then keep what it has */
export function* translateSnapshot(
  snapshot: ProxySnapshot,
  environment: BuildEnvironment,
  encoder: ResourceEncoder,
  before: Translation | undefined,
): Steps<Translation> {
  const { resources, ...build } = yield* buildParts(snapshot, environment, 'all');
  return { ...build, snapshot, resources: yield* encoder.encode(resources, before?.resources), warnings: resources.warnings };
}

/**
 * Gives the result of `translateSnapshot` for the common changes, those of instances, intentions and certificates, without building the
 * clusters, routes and listeners of all upstreams. Returns undefined when one of those may have changed too.
 * @throws Error as `translateSnapshot` does
 */
export function* updateTranslation(
  before: Translation,
  snapshot: ProxySnapshot,
  environment: BuildEnvironment,
  encoder: ResourceEncoder,
): Steps<Translation | undefined> {
  const updated = before.snapshot.Upstreams === snapshot.Upstreams ? before : yield* replaceEndpoints(before, snapshot, encoder);
  if (updated === undefined) return undefined;
  const resources = sameFields(before.snapshot, snapshot, ['Upstreams'])
    ? updated.resources
    : yield* replaceInbound(updated, snapshot, environment, encoder);
  return resources && { ...updated, snapshot, resources };
}

function* replaceEndpoints(before: Translation, snapshot: ProxySnapshot, encoder: ResourceEncoder): Steps<Translation | undefined> {
  if (before.membersUses === undefined || !differsOnlyInInstances(before.snapshot.Upstreams, snapshot.Upstreams)) return undefined;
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
  return { ...before, resources: { ...before.resources, endpoints }, membersUses };
}

function differsOnlyInInstances(before: ProxySnapshot['Upstreams'], now: ProxySnapshot['Upstreams']): boolean {
  const ids = Object.keys(now);
  return sameValue(Object.keys(before), ids) && ids.every((id) => sameFields(before[id]!, now[id]!, INSTANCE_FIELDS));
}

function* replaceInbound(
  before: Translation,
  snapshot: ProxySnapshot,
  environment: BuildEnvironment,
  encoder: ResourceEncoder,
): Steps<EncodedResources | undefined> {
  if (before.inboundNames === undefined || !differsOnlyInInbound(before.snapshot, snapshot)) return undefined;
  const { resources, inboundNames } = yield* buildParts(snapshot, environment, 'inbound');
  if (inboundNames !== before.inboundNames) return undefined;
  // Upstreams use the leaf and the roots too, and may have a secret that the public listener lacks.
  if (snapshot.Leaf !== before.snapshot.Leaf && resources.secrets.length === 0) return undefined;
  if (snapshot.Roots !== before.snapshot.Roots && resources.secrets.length < before.resources.secrets.size) return undefined;
  const inbound = yield* encoder.encode(resources);
  const all = { ...before.resources };
  for (const kind of Object.keys(inbound) as ResourceKind[]) {
    for (const [name, resource] of inbound[kind] ?? []) {
      if (all[kind]?.get(name) !== resource) all[kind] = new Map(all[kind]).set(name, resource);
    }
  }
  return all;
}

/** The upstreams are not compared. `ProxyDefaults` and the registration's `Config` reach the resources only through the other fields. */
function differsOnlyInInbound(before: ProxySnapshot, now: ProxySnapshot): boolean {
  return (
    sameFields(before, now, ['Upstreams', 'Leaf', 'Roots', 'Inbound', 'ProxyDefaults', 'Registration']) &&
    before.Roots.TrustDomain === now.Roots.TrustDomain &&
    sameValue(before.Inbound.Peers, now.Inbound.Peers) &&
    sameFields(before.Inbound.Config, now.Inbound.Config, INBOUND_SETTINGS) &&
    sameFields(before.Registration!, now.Registration!, ['Proxy']) &&
    sameFields(before.Registration!.Proxy, now.Registration!.Proxy, ['Config'])
  );
}
