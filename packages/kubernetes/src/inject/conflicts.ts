import { annotationField, type Container, type PodDraft } from '../common/annotation-reader.ts';
import type { PodOptions } from '../common/annotations.ts';
import { DATAPLANE, GATEWAY_KIND, GROUP } from '../common/names.ts';
import { isInjected, ownContainers } from './containers.ts';
import { PROBE_KINDS, probedPort } from './probes.ts';

/** The default of `-envoy-admin-bind-port`, which the built-in proxy uses too. */
const ADMIN_PORT = 19_000;

/** Returns what in a pod cannot work beside its sidecar. Each problem names its field. */
export function findConflicts(pod: PodDraft, options: PodOptions): string[] {
  const problems: string[] = [];
  if (pod.metadata.annotations?.[GATEWAY_KIND] !== undefined) {
    problems.push(`metadata.annotations[${GATEWAY_KIND}]: a gateway is a proxy itself, and cannot get a sidecar`);
  }
  if (pod.spec?.hostNetwork && options.transparent !== undefined) {
    problems.push(
      `spec.hostNetwork: a transparent proxy would take the traffic of the whole node; set ${GROUP}/transparent-proxy to "false"`,
    );
  }
  for (const { field, container } of ownContainers(pod)) {
    if (isInjected(container)) problems.push(`${field}.name: ${container.name} is the name of an injected container; remove this one`);
    else problems.push(...findUserConflict(pod, field, container), ...findPortConflicts(field, container, options));
  }
  return [...new Set([...problems, ...findAnnotatedPortConflicts(options)])];
}

function findUserConflict({ spec }: PodDraft, field: string, { securityContext }: Container): string[] {
  const [owner, user] =
    securityContext?.runAsUser === undefined ? ['spec', spec?.securityContext?.runAsUser] : [field, securityContext.runAsUser];
  return user === DATAPLANE.uid
    ? [`${owner}.securityContext.runAsUser: ${user} is the sidecar's user, whose traffic bypasses the proxy`]
    : [];
}

function findPortConflicts(field: string, container: Container, options: PodOptions): string[] {
  const ports = (container.ports ?? []).flatMap(({ containerPort, protocol = 'TCP' }, at) =>
    protocol === 'TCP' || containerPort === DATAPLANE.dnsPort
      ? findTaken(`${field}.ports[${at}].containerPort`, containerPort, options)
      : [],
  );
  const probes = PROBE_KINDS.flatMap((kind) => {
    const port = options.transparent?.overwritesProbes ? probedPort(container, container[`${kind}Probe`]) : undefined;
    if (typeof port === 'string') return [`${field}.${kind}Probe: the container has no port with the name ${JSON.stringify(port)}`];
    return port === DATAPLANE.probePort ? findTaken(`${field}.${kind}Probe`, port, options) : [];
  });
  return [...ports, ...probes];
}

function findAnnotatedPortConflicts(options: PodOptions): string[] {
  const { servicePorts, upstreams, metrics } = options;
  const ports = {
    'connect-service-port': servicePorts,
    'connect-service-upstreams': upstreams.map(({ LocalBindPort }) => LocalBindPort),
    'prometheus-scrape-port': metrics === undefined ? [] : [metrics.scrapePort],
    'merged-metrics-port': metrics?.merged === undefined ? [] : [metrics.merged.port],
  };
  return Object.entries(ports).flatMap(([name, list]) => list.flatMap((port) => findTaken(annotationField(name), port, options)));
}

function findTaken(field: string, port: number, options: PodOptions): string[] {
  const use = sidecarUseOf(port, options);
  return use === undefined ? [] : [`${field}: the sidecar needs the port ${port} for ${use}`];
}

function sidecarUseOf(port: number, { transparent, sidecar }: PodOptions): string | undefined {
  const { publicPort, maxServices, probePort, outboundPort, dnsPort } = DATAPLANE;
  if (port >= publicPort && port < publicPort + maxServices) return 'inbound connections';
  if (port === probePort) return 'probes';
  if (port === ADMIN_PORT) return 'its admin interface';
  if (port === sidecar.lifecyclePort) return 'its startup and shutdown paths';
  if (port === outboundPort && transparent !== undefined) return 'outbound connections';
  return port === dnsPort && transparent?.redirectsDns ? 'DNS' : undefined;
}
