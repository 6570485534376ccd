import type { AgentService, LictorClient } from '@lictor/sdk';
import type { KubeApi } from '../api/kube-api.ts';
import { DEPLOYMENTS, ENDPOINT_SLICES, EVENTS, keyOf, type Pod, PODS, SERVICES } from '../api/resources.ts';
import { ignoreMissing } from '../common/missing.ts';
import { catalogNodeOf, DATAPLANE, GROUP, INJECT_STATUS } from '../common/names.ts';
import { describeCommandOf } from '../common/problems.ts';
import { type LocalName, localNameOf } from '../identity/name-table.ts';
import { DATAPLANE_CONTAINER } from '../inject/dataplane-container.ts';
import { workloadNameOf } from '../pods/mesh-services.ts';
import { isFinished, isPodReady, SERVICE_LABEL, trimDeployment } from '../pods/objects.ts';

export interface Call {
  /** A pod, or the workload that has it. */
  readonly caller: LocalName;
  readonly service: LocalName;
  /** The number or the name of the Service's port. Empty means its first. */
  readonly port: string;
}

/** One thing that a call needs. It is a fault exactly when it has remedies. */
export interface CallStep {
  readonly message: string;
  readonly remedies?: readonly string[];
}

interface Deps {
  readonly kube: KubeApi;
  readonly servers: LictorClient;
}

/** Steps with a result, which is undefined after a fault beyond which nothing can be said. */
type Search<T> = AsyncGenerator<CallStep, T | undefined>;

/** Follows a call from a pod to a Service through what Kubernetes and the servers know. It makes no call itself. */
export async function* explainCall(call: Call, deps: Deps): AsyncGenerator<CallStep, void> {
  const caller = yield* findCaller(call.caller, deps);
  const ofCaller = caller && (yield* findProxies(caller, deps));
  if (caller === undefined || ofCaller === undefined) return;
  const [source] = ofCaller;
  const place = `The pod ${keyOf(caller.metadata)}`;
  yield { message: source ? `${place} calls as "${serviceOf(source)}"` : `${place} is outside the mesh` };

  const callee = yield* findCallee(call, deps);
  const ofCallee = callee && (yield* findProxies(callee.pod, deps));
  if (callee === undefined || ofCallee === undefined) return;
  const sidecars = ofCallee.filter(({ Kind }) => Kind === 'connect-proxy');
  if (sidecars.length === 0) return yield await checkPlainDestination(source !== undefined, deps);
  const atPort = sidecars.filter(({ Proxy }) => Proxy?.LocalServicePort === callee.port);
  const destination = atPort.find(({ Meta }) => Meta?.['k8s-service-name'] === call.service.name) ?? atPort[0];
  if (destination === undefined) {
    const remedies = [`Give that port a name in the annotation ${GROUP}/connect-service, or remove the annotation`];
    return yield { message: `The port ${callee.port} of the pod ${keyOf(callee.pod.metadata)} is no service of the mesh`, remedies };
  }
  const name = serviceOf(destination);
  yield {
    message: `That port is the service "${name}", whose application must listen at ${destination.Proxy?.LocalServiceAddress}:${callee.port}`,
  };
  if (source === undefined) return yield await checkPlainCaller(name, deps);
  if (source.Kind === 'connect-proxy' && source.Proxy?.Mode !== 'transparent') yield checkUpstream(source, name);
  yield* checkTargets(source, name, deps);
}

async function* findCaller(wanted: LocalName, { kube }: Deps): Search<Pod> {
  const { namespace, name } = wanted;
  const { items } = await kube.list(PODS, { namespace });
  const pods = items.filter((pod) => !isFinished(pod) && (pod.metadata.name === name || workloadNameOf(pod) === name));
  if (pods.length > 0) return pods.find(isPodReady) ?? pods[0];
  const deployment = await kube.get(DEPLOYMENTS, wanted);
  const refusal = deployment && trimDeployment(deployment).status?.conditions?.[0]?.message;
  return void (yield refusal
    ? { message: `The Deployment ${keyOf(wanted)} cannot create pods: ${refusal}`, remedies: [describeCommandOf('Deployment', wanted)] }
    : { message: `No pod runs for ${keyOf(wanted)}`, remedies: [`kubectl -n ${namespace} get pods`] });
}

/** Returns the registered proxies of a pod, of which the first makes its calls. A pod outside the mesh has none. */
async function* findProxies({ metadata, spec, status }: Pod, { kube, servers }: Deps): Search<readonly AgentService[]> {
  if (metadata.labels?.[INJECT_STATUS] !== 'injected') return [];
  const { namespace = '', name, uid } = metadata;
  const { value } = await servers.catalog.nodeServices(catalogNodeOf(spec?.nodeName ?? ''));
  const proxies = (value?.Services ?? []).filter(({ Kind, Meta }) => Kind && Meta?.['pod-uid'] === uid);
  const container = [status?.initContainerStatuses, status?.containerStatuses].flat().find((each) => each?.name === DATAPLANE_CONTAINER);
  if (proxies.length > 0 && container?.state?.running !== undefined)
    return proxies.sort((a, b) => Number(b.Port === DATAPLANE.publicPort) - Number(a.Port === DATAPLANE.publicPort));
  const { items: events } = await kube.list(EVENTS, { namespace, fieldSelector: `involvedObject.uid=${uid},type=Warning` });
  const problem = proxies.length === 0 ? 'is not registered in the mesh' : 'has a sidecar that does not run';
  const commands = [describeCommandOf('Pod', metadata), `kubectl -n ${namespace} logs ${name} -c ${DATAPLANE_CONTAINER}`];
  return void (yield {
    message: `The pod ${keyOf(metadata)} ${problem}`,
    remedies: [...events.map(({ message = '' }) => message), ...commands],
  });
}

/** Returns a pod behind the Service's port, with its own port. One in the mesh is preferred, and then one that is ready. */
async function* findCallee({ service, port: wanted }: Call, { kube }: Deps): Search<{ readonly pod: Pod; readonly port: number }> {
  const { namespace } = service;
  const subject = `The Service ${keyOf(service)}`;
  const remedies = [describeCommandOf('Service', service)];
  const found = await kube.get(SERVICES, service);
  if (found === undefined) return void (yield { message: `${subject} does not exist`, remedies: [`kubectl -n ${namespace} get services`] });
  const port = found.spec?.ports?.find((each) => ['', each.name, String(each.port)].includes(wanted));
  if (port === undefined) return void (yield { message: `${subject} has no port ${wanted}`.trim(), remedies });

  const slices = await kube.list(ENDPOINT_SLICES, { namespace, labelSelector: `${SERVICE_LABEL}=${service.name}` });
  const pods = (await kube.list(PODS, { namespace })).items.filter((pod) => !isFinished(pod));
  const endpoints = slices.items.flatMap((slice) => {
    const target = slice.ports?.find(({ name = '' }) => name === (port.name ?? ''))?.port;
    const listed = pods.filter(({ status }) => slice.endpoints?.some(({ addresses }) => addresses.includes(status?.podIP ?? '')));
    return target === undefined ? [] : listed.map((pod) => ({ pod, port: target }));
  });
  const rankOf = ({ pod }: { readonly pod: Pod }): number =>
    2 * Number(INJECT_STATUS in (pod.metadata.labels ?? {})) + Number(isPodReady(pod));
  const [best] = endpoints.sort((a, b) => rankOf(b) - rankOf(a));
  if (best === undefined)
    return void (yield {
      message: `${subject} leads to no pod at its port ${port.port}`,
      remedies: ['Compare its selector and targetPort with the pods', ...remedies],
    });
  const ready = endpoints.filter(({ pod }) => isPodReady(pod)).length;
  const message = `${subject} leads from its port ${port.port} to the port ${best.port}, and ${ready} of ${endpoints.length} pods are ready`;
  yield { message, ...(ready === 0 && { remedies: [describeCommandOf('Pod', best.pod.metadata)] }) };
  return best;
}

async function checkPlainDestination(isFromMesh: boolean, { servers }: Deps): Promise<CallStep> {
  const mesh = (await servers.config.get('mesh', 'mesh').catch(ignoreMissing))?.value as
    | { TransparentProxy?: { MeshDestinationsOnly?: boolean } }
    | undefined;
  if (!isFromMesh || mesh?.TransparentProxy?.MeshDestinationsOnly !== true)
    return { message: 'Its pods have no sidecar, so the call passes unchanged' };
  return { message: 'Its pods have no sidecar, and the Mesh has meshDestinationsOnly', remedies: [injectionOf('Its pods')] };
}

async function checkPlainCaller(name: string, { servers }: Deps): Promise<CallStep> {
  const modeOf = async (kind: string, entry: string): Promise<unknown> =>
    (await servers.config.get(kind, entry).catch(ignoreMissing))?.value['MutualTLSMode'];
  const mode = (await modeOf('service-defaults', name)) || (await modeOf('proxy-defaults', 'global'));
  if (mode === 'permissive') return { message: `"${name}" is permissive, and accepts callers outside the mesh` };
  const remedies = [
    injectionOf("The caller's pods"),
    'Or call it through a Gateway, or set mutualTLSMode to "permissive" in its ServiceDefaults',
  ];
  return { message: `"${name}" accepts only mutual TLS, and the caller has no sidecar`, remedies };
}

function checkUpstream({ Proxy }: AgentService, name: string): CallStep {
  const port = Proxy?.Upstreams?.find(({ DestinationName }) => DestinationName === name)?.LocalBindPort;
  if (port) return { message: `The caller's proxy is not transparent, so its application must dial 127.0.0.1:${port}` };
  const remedies = [`Add ${name}:PORT to the annotation ${GROUP}/connect-service-upstreams, and dial 127.0.0.1:PORT`];
  return { message: `The caller's proxy is not transparent, and has no upstream "${name}"`, remedies };
}

/** Checks the intentions and the instances of each local service to which routes, splits and resolvers lead. */
async function* checkTargets(source: AgentService, name: string, { servers }: Deps): AsyncGenerator<CallStep, void> {
  const { value: chain } = await servers.config.discoveryChain(name);
  const targets = Object.values(chain.Targets).filter(({ Datacenter }) => Datacenter === chain.Datacenter);
  if (chain.Default !== true) yield { message: `The routing of "${name}" leads to ${Object.keys(chain.Targets).join(', ')}` };
  for (const service of new Set([name, ...targets.map(({ Service }) => Service)])) {
    const { verdict, layer, reason } = await servers.connect.explainIntention(serviceOf(source), service);
    const pair = `from "${serviceOf(source)}" to "${service}"`;
    const namespace = source.Meta?.['k8s-namespace'] ?? '';
    const rule = `{ name: ${localNameOf(namespace, serviceOf(source))}, namespace: ${namespace}, action: allow }`;
    const remedies = [
      `Add this source to its ServiceIntentions, without the namespace unless connectInject.sameName is "suffix": ${rule}`,
      'kubectl get serviceintentions -A -o wide',
    ];
    if (layer === 'L7') yield { message: `Intentions decide on each request ${pair}` };
    else
      yield verdict === 'allow'
        ? { message: `Intentions allow calls ${pair}` }
        : { message: `Intentions deny calls ${pair}: ${reason}`, remedies };
  }
  for (const { ID, Service, Subset } of chain.Default === true ? [] : targets) {
    const { value } = await servers.health.connect(Service, { passingOnly: true, filter: Subset.Filter ?? '' });
    if (value.length === 0)
      yield { message: `${ID} has no healthy instance`, remedies: ['kubectl get servicerouters,servicesplitters,serviceresolvers -A'] };
  }
}

function serviceOf({ Service, Proxy }: AgentService): string {
  return Proxy?.DestinationServiceName || Service;
}

function injectionOf(pods: string): string {
  return `${pods} join the mesh with the annotation ${GROUP}/connect-inject: "true" and a restart`;
}
