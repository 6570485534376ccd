import { runToEnd, type Steps } from '@lictor/base';
import type { ProxySnapshot, ServiceKind } from '@lictor/protocol/internal';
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
   * Puts the filters that carry the intentions into `Resources.filters`, which the caller then has to serve by ECDS. A changed intention
   * then applies to open HTTP connections. Default: false, and listeners contain these filters.
   */
  readonly discoversFilters?: boolean | undefined;
}

/** Adds resources. A part whose work grows with the mesh works in steps. */
type Part = (set: ResourceSet) => Steps | void;

/** The parts of a sidecar that accept calls. No other part reads its intentions, or the settings of its own application. */
const INBOUND_PARTS: readonly Part[] = [addPublicListener, addExposedPaths];
const PARTS: Readonly<Partial<Record<ServiceKind, readonly Part[]>>> = {
  'connect-proxy': [addPublicListener, addUpstreamListeners, addOutboundListener, addExposedPaths],
  'ingress-gateway': [addEdgeListeners],
  'api-gateway': [addEdgeListeners],
  'mesh-gateway': [addMeshGateway],
  'terminating-gateway': [addTerminatingGateway],
};

/** Resources, with what is needed to replace some of them later. */
export interface Build {
  readonly resources: Resources;
  /** Where the instances of upstreams have gone. Undefined when that is not known, as after an extension. */
  readonly membersUses: readonly MembersUse[] | undefined;
  /** The names of the resources that the inbound parts have added, and their warnings. Undefined for a gateway, and after an extension. */
  readonly inboundNames: string | undefined;
}

/**
 * Translates a snapshot into Envoy's configuration.
 * @throws Error when there is no safe translation; Envoy should then keep what it has
 */
export function buildResources(snapshot: ProxySnapshot, environment: BuildEnvironment = {}): Resources {
  return runToEnd(buildResourcesInSteps(snapshot, environment));
}

/** `buildResources` with a step for each upstream, target or rule. */
export function* buildResourcesInSteps(snapshot: ProxySnapshot, environment: BuildEnvironment = {}): Steps<Resources> {
  return (yield* buildParts(snapshot, environment, 'all')).resources;
}

export function* buildParts(snapshot: ProxySnapshot, environment: BuildEnvironment, which: 'all' | 'inbound'): Steps<Build> {
  const set = new ResourceSet(snapshot, environment.discoversFilters, environment.publicRoots);
  const parts = which === 'inbound' ? INBOUND_PARTS : PARTS[set.registration.Kind];
  if (parts === undefined) throw new Error(`Envoy cannot run a service of the kind "${set.registration.Kind}"`);
  const inboundNames: string[] = [];
  for (const add of parts) {
    set.addedNames = INBOUND_PARTS.includes(add) ? inboundNames : undefined;
    yield* add(set) ?? [];
  }
  const trafficLog = set.config.flag('envoy_disable_traffic_reports') ? undefined : environment.trafficLog;
  const plain = set.finish();
  const extended = applyExtensions(plain, snapshot, environment);
  return {
    resources: trafficLog === undefined ? extended : addTrafficLoggers(extended, set, trafficLog, environment.envoyVersion),
    membersUses: extended === plain ? set.membersUses : undefined,
    inboundNames: extended === plain && inboundNames.length > 0 ? inboundNames.join('\n') : undefined,
  };
}
