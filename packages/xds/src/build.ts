import { runToEnd, type Steps } from '@lictor/base';
import type { ServiceKind } from '@lictor/protocol';
import type { ProxySnapshot } from '@lictor/protocol/internal';
import { applyExtensions } from './extensions/apply.ts';
import type { EnvoyEnvironment } from './extensions/context.ts';
import { addTrafficLoggers, type TrafficLog } from './observed-traffic/loggers.ts';
import type { Resources } from './proto/index.ts';
import { addEdgeListeners } from './resources/edge/listeners.ts';
import { addExposedPaths } from './resources/exposed-paths.ts';
import { addMeshGateway } from './resources/mesh-gateway.ts';
import { addUpstreamListeners } from './resources/outbound.ts';
import { addPublicListener } from './resources/public-listener.ts';
import { type MembersUse, ResourceSet } from './resources/resource-set.ts';
import { addTerminatingGateway } from './resources/terminating-gateway.ts';
import { addOutboundListener } from './resources/transparent/outbound-listener.ts';

/** The facts about an Envoy and its agent on which the translation depends, beside the snapshot. */
export interface BuildEnvironment extends EnvoyEnvironment {
  /** Where Envoy sends the access logs from which the agent counts observed traffic. Default: Envoy reports no traffic. */
  readonly trafficLog?: TrafficLog | undefined;
  /**
   * Puts the HTTP filters that carry the intentions into `Resources.filters`, which the caller then has to serve by ECDS. A changed intention
   * then applies to open connections. Default: false, and listeners contain these filters.
   */
  readonly discoversFilters?: boolean | undefined;
}

/** The functions that add the resources of each kind of proxy. A function whose work grows with the mesh works in steps. */
const PARTS: Readonly<Partial<Record<ServiceKind, readonly ((set: ResourceSet) => Steps | void)[]>>> = {
  'connect-proxy': [addPublicListener, addUpstreamListeners, addOutboundListener, addExposedPaths],
  'ingress-gateway': [addEdgeListeners],
  'api-gateway': [addEdgeListeners],
  'mesh-gateway': [addMeshGateway],
  'terminating-gateway': [addTerminatingGateway],
};

/**
 * Translates a snapshot into Envoy's configuration.
 * @throws Error when there is no safe translation; Envoy should then keep what it has
 */
export function buildResources(snapshot: ProxySnapshot, environment: BuildEnvironment = {}): Resources {
  return runToEnd(buildResourcesInSteps(snapshot, environment));
}

/** `buildResources` with a step for each upstream, target or rule. */
export function* buildResourcesInSteps(snapshot: ProxySnapshot, environment: BuildEnvironment = {}): Steps<Resources> {
  return (yield* buildWithUses(snapshot, environment)).resources;
}

/** Also tells where the instances of upstreams have gone, unless that is not known, as after an extension. */
export function* buildWithUses(
  snapshot: ProxySnapshot,
  environment: BuildEnvironment,
): Steps<{ readonly resources: Resources; readonly membersUses: readonly MembersUse[] | undefined }> {
  const set = new ResourceSet(snapshot, environment.discoversFilters, environment.publicRoots);
  const parts = PARTS[set.registration.Kind];
  if (parts === undefined) throw new Error(`Envoy cannot run a service of the kind "${set.registration.Kind}"`);
  for (const add of parts) yield* add(set) ?? [];
  const trafficLog = set.config.flag('envoy_disable_traffic_reports') ? undefined : environment.trafficLog;
  const plain = set.finish();
  const extended = applyExtensions(plain, snapshot, environment);
  return {
    resources: trafficLog === undefined ? extended : addTrafficLoggers(extended, set, trafficLog, environment.envoyVersion),
    membersUses: extended === plain ? set.membersUses : undefined,
  };
}
