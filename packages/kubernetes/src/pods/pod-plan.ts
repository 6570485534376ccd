import type { Upstream } from '@lictor/protocol/internal';
import type { KubeNode, Pod, Service } from '../api/resources.ts';
import { parsePodOptions } from '../common/annotations.ts';
import { DATAPLANE, GATEWAY_KIND, isNamespaceAllowed } from '../common/names.ts';
import { originalOf } from '../common/pod-copies.ts';
import type { Settings } from '../common/settings.ts';
import { type Claim, problemOfName } from '../identity/claim.ts';
import type { NameTable } from '../identity/name-table.ts';
import type { VirtualIp } from './virtual-ip-index.ts';
import { parseGateway, type PodGateway } from './gateways.ts';
import { gatewayInstance, type Instance, sidecarInstances } from './instances.ts';
import { accountOf, callerOnly, clusterIpsOf, meshServicesOf, type ProvidedService, withAccountFirst } from './mesh-services.ts';
import { isFinished } from './objects.ts';
import type { ProtocolVote } from './protocols.ts';

/** What a pod's place in the mesh depends on, besides the pod itself. */
export interface PlanInputs {
  /** The Services that select the pod, or the original of a copy. */
  readonly services: readonly Service[];
  /** Those among them that also have ready pods outside the mesh. */
  readonly partlyMeshed?: readonly Service[];
  /** The Service that has the name of the pod's account. */
  readonly namesake?: Service | undefined;
  readonly node: KubeNode | undefined;
  readonly names: NameTable;
  readonly holderOf: (name: string) => string | undefined;
  readonly clusterId: string;
  readonly settings: Settings;
}

export interface PodProblem {
  readonly reason: 'InvalidAnnotation' | 'NameRefused' | 'NotRegistered';
  readonly message: string;
}

export interface PodPlan {
  /** The names that the pod has or waits for. */
  readonly claims: readonly Claim[];
  /** Those among them that its instances need. */
  readonly needed: readonly Claim[];
  /** The list is empty while the pod has no address, and when it is kept out of the mesh. */
  readonly instances: readonly Instance[];
  readonly virtualIps: readonly VirtualIp[];
  readonly protocols: readonly ProtocolVote[];
  readonly problems: readonly PodProblem[];
}

export const NO_PLAN: PodPlan = { claims: [], needed: [], instances: [], virtualIps: [], protocols: [], problems: [] };

/** Returns what the mesh should have of a pod. */
export function planPod(
  pod: Pod,
  { services, partlyMeshed = [], namesake, node, names, holderOf, clusterId, settings }: PlanInputs,
): PodPlan {
  const { namespace = '' } = pod.metadata;
  const { options, problems: invalid } = parsePodOptions(pod, settings);
  const original = originalOf(pod);
  const selected = meshServicesOf(original ?? pod, services, options);
  const isNamed = options.compatibilityVersion === '0.2' || options.serviceNames.length > 0 || options.kubernetesService !== undefined;
  const ordered = isNamed || namesake === undefined ? selected : withAccountFirst(pod, selected, namesake);
  const provided = original === undefined ? ordered : ordered.slice(0, 1).map(({ name, port }) => callerOnly(name, port));
  const { gateway, problems: invalidForGateway } = parseGateway(pod, provided[0]?.service);
  const problems = [...invalid, ...invalidForGateway].map((message): PodProblem => ({ reason: 'InvalidAnnotation', message }));
  if (gateway === undefined && pod.metadata.annotations?.[GATEWAY_KIND]) return { ...NO_PLAN, problems };
  const exclusion = exclusionOf(namespace, gateway, settings);
  if (exclusion !== undefined) return { ...NO_PLAN, problems: [{ reason: 'NotRegistered', message: exclusion }] };

  const named =
    gateway === undefined
      ? provided.map((each) => ({ ...each, name: names.meshNameOf(namespace, each.name) }))
      : provided.slice(0, 1).map((each) => ({
          ...each,
          name: gatewayNameOf(options.serviceNames[0] ?? gateway.name ?? each.name, namespace, names, settings),
        }));
  const claimOf = ({ name }: ProvidedService): Claim => ({ name, namespace, account: accountOf(pod), gateway: gateway?.kind });
  const { admitted, waiting, refusals } = admit(named, namespace, holderOf, settings);
  if (isFinished(pod)) {
    // The pods that a CronJob keeps hold its name until the next run, but gain none.
    return { ...NO_PLAN, claims: admitted.filter(({ name }) => holderOf(name) === namespace).map(claimOf) };
  }

  const upstreams = options.upstreams.map((upstream) => inOwnNamespace(upstream, namespace, names));
  const placement = { pod, node, options: { ...options, upstreams }, partlyMeshed, clusterId };
  const isHeadless = provided.some(({ frontends }) => frontends.some(({ spec }) => spec?.clusterIP === 'None'));
  const instances = (): Instance[] =>
    gateway === undefined
      ? sidecarInstances(placement, admitted, isHeadless)
      : admitted.map((each) => gatewayInstance(placement, each, gateway));
  const voteOf = ({ name, protocol }: ProvidedService) => ({ name, protocol: options.compatibilityVersion === '0.2' ? '' : protocol });
  return {
    claims: [...admitted, ...waiting].map(claimOf),
    needed: admitted.map(claimOf),
    instances: pod.status?.podIP ? instances() : [],
    virtualIps: gateway === undefined ? admitted.flatMap((each) => virtualIpsOf(each, namespace, names)) : [],
    protocols: gateway === undefined ? admitted.filter(({ service }) => service !== undefined).map(voteOf) : [],
    problems: [...problems, ...refusals],
  };
}

/** Anyone who creates a pod can give it the label and the annotations that the webhook or the chart would, so they prove nothing. */
function exclusionOf(namespace: string, gateway: PodGateway | undefined, { release, connectInject }: Settings): string | undefined {
  if (gateway !== undefined && namespace === release.namespace) return undefined;
  if (gateway !== undefined && gateway.kind !== 'api-gateway')
    return `A ${gateway.kind} can run only in the namespace ${release.namespace}.`;
  if (isNamespaceAllowed(namespace, connectInject)) return undefined;
  return `The values connectInject.k8sAllowNamespaces and k8sDenyNamespaces keep the namespace ${namespace} out of the mesh.`;
}

/** The controller and the chart annotate a gateway with its whole name. Any other pod must not escape its namespace's prefix as a gateway. */
function gatewayNameOf(name: string, namespace: string, names: NameTable, { release, connectInject }: Settings): string {
  const isWhole = namespace === release.namespace || (connectInject.sameName === 'prefix' && name.startsWith(`${namespace}-`));
  return isWhole ? name : names.meshNameOf(namespace, name);
}

/** An upstream is the service of the pod's own namespace where there is one, and else has its name in the mesh. */
function inOwnNamespace(upstream: Upstream, namespace: string, names: NameTable): Upstream {
  const { DestinationName: name, DestinationType, DestinationPeer, Datacenter } = upstream;
  if (DestinationType === 'prepared_query' || DestinationPeer || Datacenter) return upstream;
  return { ...upstream, DestinationName: names.heldNameOf(namespace, name) ?? name };
}

/** A pod that is refused its first name stays out altogether, because it would otherwise make its calls under a further one. */
function admit(services: readonly ProvidedService[], namespace: string, holderOf: PlanInputs['holderOf'], settings: Settings) {
  const admitted: ProvidedService[] = [];
  const waiting: ProvidedService[] = [];
  const refusals: PodProblem[] = [];
  for (const service of services) {
    const problem = admitted.length < DATAPLANE.maxServices ? problemOfName(service.name, settings) : `it has ${admitted.length} already`;
    const holder = holderOf(service.name) ?? namespace;
    if (problem === undefined && holder === namespace) {
      admitted.push(service);
      continue;
    }
    if (problem === undefined) waiting.push(service);
    const message = `The pod cannot have the service name "${service.name}": ${problem ?? conflictWith(holder, settings)}.`;
    refusals.push({ reason: 'NameRefused', message });
    if (admitted.length === 0) break;
  }
  return { admitted, waiting, refusals };
}

function conflictWith(holder: string, { connectInject }: Settings): string {
  const remedy = `the namespace ${holder} holds it. Choose another name with the annotation consul.hashicorp.com/connect-service`;
  if (connectInject.sameName === 'prefix' || connectInject.sameName === 'suffix') return remedy;
  return `${remedy}, or set the value connectInject.sameName to "share" (one service), "suffix" or "prefix" (one for each namespace)`;
}

function virtualIpsOf({ name, frontends }: ProvidedService, namespace: string, names: NameTable): VirtualIp[] {
  return frontends.flatMap((service) => {
    const isNamesake = names.meshNameOf(namespace, service.metadata.name) === name;
    return clusterIpsOf(service).map((address) => ({ name, address, isNamesake }));
  });
}
