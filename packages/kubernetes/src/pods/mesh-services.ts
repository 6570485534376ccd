import { isIP } from 'node:net';
import type { ServiceAddress } from '@lictor/protocol/internal';
import type { Pod, Service } from '../api/resources.ts';
import { runningContainers } from '../common/annotation-values.ts';
import type { ServiceOptions } from '../common/annotations.ts';
import type { CompatibilityVersion } from '../common/compatibility.ts';
import { byAge, hasSelector } from './objects.ts';
import { protocolOfPort } from './protocols.ts';

/** One service of the mesh that a pod provides. */
export interface ProvidedService {
  /** The name without the prefix or suffix of `connectInject.sameName`. */
  readonly name: string;
  /** The application's port, or 0 for a pod that only calls others. */
  readonly port: number;
  /** The Service that leads to it, if there is one. */
  readonly service: Service | undefined;
  /** The protocol that the Service's ports for it name. It is empty when they name none or several. */
  readonly protocol: string;
  /** That Service's ClusterIPs, each with its ports for this service. */
  readonly virtual: readonly ServiceAddress[];
  /** The Services whose ClusterIP leads here at any port that no other service of the pod has. */
  readonly fronts: readonly Service[];
  /** Whether an earlier service of the pod has the same Service. */
  readonly isExtraPort: boolean;
  /** The pod has this name only as a caller, because the Service of that name does not select it. */
  readonly isCallerOnly?: boolean;
}

/** A Service with its TCP ports that lead to the pod. */
interface Front {
  readonly service: Service;
  readonly ports: readonly { readonly name: string; readonly port: number; readonly target: number; readonly protocol: string }[];
}

type Options = Pick<ServiceOptions, 'serviceNames' | 'servicePorts' | 'kubernetesService'> & {
  readonly compatibilityVersion?: CompatibilityVersion;
};

/** Returns the services of a pod that `selecting` select. There is at least one, and the first is the pod's identity as a caller. */
export function meshServicesOf(pod: Pod, selecting: readonly Service[], options: Options): ProvidedService[] {
  const { serviceNames, servicePorts, kubernetesService } = options;
  const mainPort = servicePorts[0] ?? pod.spec?.containers[0]?.ports?.find(isTcp)?.containerPort;
  const counted = options.compatibilityVersion === '0.2' ? selecting.filter(hasSelector) : selecting;
  const chosen = counted.filter(({ metadata }) => metadata.name === (kubernetesService ?? metadata.name));
  const fronts = rankedFronts(pod, chosen, serviceNames[0] ?? accountOf(pod), mainPort);
  if (serviceNames.length > 1) return namedServices(serviceNames, servicePorts, fronts, mainPort);
  if (serviceNames.length === 0 && fronts.length > 0) {
    const selected = selectedServices(fronts, mainPort, servicePorts.length > 0);
    if (fronts.some(({ service }) => hasSelector(service))) return selected;
    // A slice can list a pod only after it has started, and must not change the identity that it has by then.
    const own = selected.find(({ name }) => name === fallbackName(pod)) ?? meshService(fallbackName(pod), mainPort ?? 0, undefined);
    return [own, ...selected.filter((each) => each !== own)];
  }
  const only = meshService(serviceNames[0] ?? fallbackName(pod), mainPort ?? fronts[0]?.ports[0]?.target ?? 0, fronts[0]);
  return [{ ...only, fronts: fronts.map(({ service }) => service) }];
}

/**
 * Puts the service that has the name of the pod's account first, so that the pod's identity stays when a release moves selectors.
 * @param namesake the Service of that name, which need not select the pod
 */
export function withAccountFirst(pod: Pod, services: readonly ProvidedService[], namesake: Service): readonly ProvidedService[] {
  const { name } = namesake.metadata;
  if (services[0]?.service?.metadata.name === name) return services;
  // The port stays for the calls that are under way when the Service turns to other pods.
  const [selected] = meshServicesOf(pod, [namesake], { serviceNames: [], servicePorts: [], kubernetesService: undefined });
  return [callerOnly(name, selected?.port ?? 0), ...services.filter((each) => each.name !== name)];
}

export function callerOnly(name: string, port: number): ProvidedService {
  return { ...meshService(name, port, undefined), isCallerOnly: true };
}

/** Returns the service of a pod that gets the connections to a port of `service`, which is one of those that select the pod. */
export function meshServiceBehind(
  service: Service,
  port: number,
  pod: Pod,
  selecting: readonly Service[],
  options: Options,
): ProvidedService | undefined {
  const isAsked = (each: Service | undefined): boolean => each?.metadata.name === service.metadata.name;
  const target = portsOf(pod, selecting.find(isAsked) ?? service).find((each) => each.port === port)?.target;
  const provided = meshServicesOf(pod, selecting, options);
  const atTarget = provided.filter((each) => each.port === target);
  return atTarget.find((each) => isAsked(each.service)) ?? atTarget[0] ?? provided.find(({ fronts }) => fronts.some(isAsked));
}

export function accountOf(pod: Pod): string {
  return pod.spec?.serviceAccountName || 'default';
}

export function clusterIpOf(service: Service | undefined): string | undefined {
  return clusterIpsOf(service)[0];
}

/** A Service has one for each of its IP families, or none when it is headless. */
export function clusterIpsOf(service: Service | undefined): string[] {
  const { clusterIP = '', clusterIPs = [clusterIP] } = service?.spec ?? {};
  return clusterIPs.filter((address) => isIP(address) !== 0);
}

/** The order decides the pod's identity. Age comes before the name, so that a Service which is added later seldom changes it. */
function rankedFronts(pod: Pod, services: readonly Service[], ownName: string, mainPort: number | undefined): Front[] {
  const merits = (front: Front): number =>
    Number(hasSelector(front.service)) * 8 +
    Number(front.service.metadata.name === ownName) * 4 +
    Number(leadsTo(front, mainPort)) * 2 +
    Number(clusterIpOf(front.service) !== undefined);
  return services
    .map((service) => ({ service, ports: portsOf(pod, service) }))
    .filter(({ service, ports }) => ports.length > 0 || !service.spec?.ports?.length)
    .sort((a, b) => merits(b) - merits(a) || byAge(a.service, b.service));
}

function portsOf(pod: Pod, service: Service): Front['ports'] {
  const declared = runningContainers(pod).flatMap(({ ports }) => ports ?? []);
  return (service.spec?.ports ?? []).filter(isTcp).flatMap((given) => {
    const { name = '', port, targetPort = port } = given;
    const target = typeof targetPort === 'number' ? targetPort : declared.find((each) => each.name === targetPort)?.containerPort;
    return target === undefined ? [] : [{ name, port, target, protocol: protocolOfPort(given) }];
  });
}

/** Each of several names of `connect-service` has the Service of that name, or else one that leads to its port. */
function namedServices(names: readonly string[], ports: readonly number[], fronts: readonly Front[], mainPort = 0): ProvidedService[] {
  const namesakes = names.map((name) => fronts.find(({ service }) => service.metadata.name === name));
  const taken = new Set(namesakes);
  return names.map((name, at) => {
    const port = ports[at] ?? namesakes[at]?.ports[0]?.target ?? mainPort;
    const front = namesakes[at] ?? fronts.find((each) => leadsTo(each, port));
    const isExtraPort = front !== undefined && front !== namesakes[at] && taken.has(front);
    taken.add(front);
    return meshService(name, port, front, isExtraPort);
  });
}

/** Each Service is a service, and each of its further ports is one more. A name that occurs twice goes to the Service that has it. */
function selectedServices(fronts: readonly Front[], mainPort: number | undefined, isAnnotated: boolean): ProvidedService[] {
  // An annotated port wins even when no Service leads to it, as in consul-k8s.
  const forcedPort = isAnnotated && !fronts.some((front) => leadsTo(front, mainPort)) ? mainPort : undefined;
  const mainOf = ({ ports }: Front) => ports.find(({ target }) => target === mainPort) ?? ports[0];
  const mains = fronts.map((front) =>
    meshService(front.service.metadata.name, forcedPort ?? mainOf(front)?.target ?? mainPort ?? 0, front),
  );
  const extras = fronts.flatMap((front) =>
    front.ports
      .filter(({ target }, at, all) => target !== mainOf(front)?.target && all.findIndex((each) => each.target === target) === at)
      .map(({ name, target }) => meshService(`${front.service.metadata.name}-${name}`, target, front, true)),
  );
  return [...mains, ...extras].filter(({ name }, at, all) => all.findIndex((each) => each.name === name) === at);
}

function meshService(name: string, port: number, front: Front | undefined, isExtraPort = false): ProvidedService {
  const leading = front?.ports.filter(({ target }) => target === port) ?? [];
  const exposed = leading.length > 0 ? leading.map((each) => each.port) : [front?.ports[0]?.port ?? 0];
  const [protocol = '', ...others] = new Set(leading.map((each) => each.protocol).filter((each) => each !== ''));
  return {
    name,
    port,
    service: front?.service,
    protocol: others.length === 0 ? protocol : '',
    virtual: clusterIpsOf(front?.service).flatMap((Address) => exposed.map((Port) => ({ Address, Port }))),
    fronts: front === undefined || isExtraPort ? [] : [front.service],
    isExtraPort,
  };
}

/** Returns the name of the pod's own account, or else of its workload. Such names may have dots, which an identity may not. */
function fallbackName(pod: Pod): string {
  return (accountOf(pod) === 'default' ? workloadNameOf(pod) : accountOf(pod)).replaceAll('.', '-');
}

/** A Deployment adds a hash to the names of its ReplicaSets, and a CronJob adds the minute since 1970 to those of its Jobs. */
export function workloadNameOf({ metadata }: Pod): string {
  const { kind, name } = metadata.ownerReferences?.[0] ?? { kind: 'Pod', name: metadata.name };
  const hash = `-${metadata.labels?.['pod-template-hash']}`;
  if (kind === 'ReplicaSet' && name.endsWith(hash)) return name.slice(0, -hash.length);
  return kind === 'Job' ? name.replace(/-\d{8}$/, '') : name;
}

function leadsTo({ ports }: Front, port: number | undefined): boolean {
  return ports.some(({ target }) => target === port);
}

function isTcp({ protocol = 'TCP' }: { readonly protocol?: string }): boolean {
  return protocol === 'TCP';
}
