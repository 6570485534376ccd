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
  readonly frontends: readonly Service[];
  /** Whether an earlier service of the pod has the same Service. */
  readonly isExtraPort: boolean;
  /** The pod has this name only as a caller, because the Service of that name does not select it. */
  readonly isCallerOnly?: boolean;
}

/** A Service with its TCP ports that lead to the pod. */
interface Frontend {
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
  const frontends = rankFrontends(pod, chosen, serviceNames[0] ?? accountOf(pod), mainPort);
  if (serviceNames.length > 1) return namedServices(serviceNames, servicePorts, frontends, mainPort);
  if (serviceNames.length === 0 && frontends.length > 0) {
    const selected = selectedServices(frontends, mainPort, servicePorts.length > 0);
    if (frontends.some(({ service }) => hasSelector(service))) return selected;
    // A slice can list a pod only after it has started, and must not change the identity that it has by then.
    const own = selected.find(({ name }) => name === fallbackName(pod)) ?? meshService(fallbackName(pod), mainPort ?? 0, undefined);
    return [own, ...selected.filter((each) => each !== own)];
  }
  const only = meshService(serviceNames[0] ?? fallbackName(pod), mainPort ?? frontends[0]?.ports[0]?.target ?? 0, frontends[0]);
  return [{ ...only, frontends: frontends.map(({ service }) => service) }];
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
  return atTarget.find((each) => isAsked(each.service)) ?? atTarget[0] ?? provided.find(({ frontends }) => frontends.some(isAsked));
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
function rankFrontends(pod: Pod, services: readonly Service[], ownName: string, mainPort: number | undefined): Frontend[] {
  const scoreOf = (frontend: Frontend): number =>
    Number(hasSelector(frontend.service)) * 8 +
    Number(frontend.service.metadata.name === ownName) * 4 +
    Number(leadsTo(frontend, mainPort)) * 2 +
    Number(clusterIpOf(frontend.service) !== undefined);
  return services
    .map((service) => ({ service, ports: portsOf(pod, service) }))
    .filter(({ service, ports }) => ports.length > 0 || !service.spec?.ports?.length)
    .sort((a, b) => scoreOf(b) - scoreOf(a) || byAge(a.service, b.service));
}

function portsOf(pod: Pod, service: Service): Frontend['ports'] {
  const declared = runningContainers(pod).flatMap(({ ports }) => ports ?? []);
  return (service.spec?.ports ?? []).filter(isTcp).flatMap((given) => {
    const { name = '', port, targetPort = port } = given;
    const target = typeof targetPort === 'number' ? targetPort : declared.find((each) => each.name === targetPort)?.containerPort;
    return target === undefined ? [] : [{ name, port, target, protocol: protocolOfPort(given) }];
  });
}

/** Each of several names of `connect-service` has the Service of that name, or else one that leads to its port. */
function namedServices(
  names: readonly string[],
  ports: readonly number[],
  frontends: readonly Frontend[],
  mainPort = 0,
): ProvidedService[] {
  const namesakes = names.map((name) => frontends.find(({ service }) => service.metadata.name === name));
  const taken = new Set(namesakes);
  return names.map((name, at) => {
    const port = ports[at] ?? namesakes[at]?.ports[0]?.target ?? mainPort;
    const frontend = namesakes[at] ?? frontends.find((each) => leadsTo(each, port));
    const isExtraPort = frontend !== undefined && frontend !== namesakes[at] && taken.has(frontend);
    taken.add(frontend);
    return meshService(name, port, frontend, isExtraPort);
  });
}

/** Each Service is a service, and each of its further ports is one more. A name that occurs twice goes to the Service that has it. */
function selectedServices(frontends: readonly Frontend[], mainPort: number | undefined, isAnnotated: boolean): ProvidedService[] {
  // An annotated port wins even when no Service leads to it, as in consul-k8s.
  const forcedPort = isAnnotated && !frontends.some((frontend) => leadsTo(frontend, mainPort)) ? mainPort : undefined;
  const mainOf = ({ ports }: Frontend) => ports.find(({ target }) => target === mainPort) ?? ports[0];
  const mains = frontends.map((frontend) =>
    meshService(frontend.service.metadata.name, forcedPort ?? mainOf(frontend)?.target ?? mainPort ?? 0, frontend),
  );
  const extras = frontends.flatMap((frontend) =>
    frontend.ports
      .filter(({ target }, at, all) => target !== mainOf(frontend)?.target && all.findIndex((each) => each.target === target) === at)
      .map(({ name, target }) => meshService(`${frontend.service.metadata.name}-${name}`, target, frontend, true)),
  );
  return [...mains, ...extras].filter(({ name }, at, all) => all.findIndex((each) => each.name === name) === at);
}

function meshService(name: string, port: number, frontend: Frontend | undefined, isExtraPort = false): ProvidedService {
  const leading = frontend?.ports.filter(({ target }) => target === port) ?? [];
  const exposed = leading.length > 0 ? leading.map((each) => each.port) : [frontend?.ports[0]?.port ?? 0];
  const [protocol = '', ...others] = new Set(leading.map((each) => each.protocol).filter((each) => each !== ''));
  return {
    name,
    port,
    service: frontend?.service,
    protocol: others.length === 0 ? protocol : '',
    virtual: clusterIpsOf(frontend?.service).flatMap((Address) => exposed.map((Port) => ({ Address, Port }))),
    frontends: frontend === undefined || isExtraPort ? [] : [frontend.service],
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

function leadsTo({ ports }: Frontend, port: number | undefined): boolean {
  return ports.some(({ target }) => target === port);
}

function isTcp({ protocol = 'TCP' }: { readonly protocol?: string }): boolean {
  return protocol === 'TCP';
}
