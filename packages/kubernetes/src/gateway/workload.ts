import type { Deployment, KubeObject, ObjectMeta, Service, ServiceAccount } from '../api/resources.ts';
import { DATAPLANE, GATEWAY_KIND, GROUP, INJECT_STATUS, releaseLabels } from '../common/names.ts';
import type { Settings } from '../common/settings.ts';
import { dataplaneContainer, dataplaneVolumes, type Installation } from '../inject/dataplane-container.ts';
import type { ClassParameters } from './consul-objects.ts';
import { type Gateway, GATEWAY_GROUP, type Labels, namespaceOf } from './objects.ts';

/** The labels are consul-k8s's, so that network policies and monitors go on selecting the pods. */
const NAME_LABEL = `gateway.${GROUP}/name`;
/** A Deployment records the number of pods that its class asked for, to tell a change of the class from the work of an autoscaler. */
const DEFAULT_INSTANCES = `${GROUP}/default-instances`;
const COPIED_ANNOTATIONS = ['external-dns.alpha.kubernetes.io/hostname'];
const ENVOY_ADMIN_PORT = 19_000;
/** The dataplane needs this long to end after it has drained. */
const EXIT_SECONDS = 5;

/** The objects that run a Gateway, by their kinds. They all have its name. */
export interface Workload {
  readonly ServiceAccount: ServiceAccount;
  readonly Deployment: Deployment;
  readonly Service: Service;
}

export const WORKLOAD_KINDS = ['ServiceAccount', 'Deployment', 'Service'] as const satisfies readonly (keyof Workload)[];

export interface WorkloadInput extends Installation {
  readonly gateway: Gateway;
  readonly meshName: string;
  readonly parameters: ClassParameters;
  /** The ports of the Service, each with the name of its first listener. */
  readonly ports: ReadonlyMap<number, string>;
  readonly running: Deployment | undefined;
}

export function workloadOf(input: WorkloadInput): Workload {
  const account = { metadata: metadataOf(input), automountServiceAccountToken: false };
  return { ServiceAccount: account, Deployment: deploymentOf(input), Service: serviceOf(input) };
}

/** Whether this release has made the object for a Gateway. Lictor changes no other. */
export function isOwnObject(settings: Settings, { metadata: { name, labels = {} } }: KubeObject): boolean {
  return Object.entries({ ...releaseLabels(settings), [NAME_LABEL]: name }).every(([key, value]) => labels[key] === value);
}

/** Returns the ports at which no listener can be. */
export function reservedPortsOf(settings: Settings, parameters: ClassParameters): number[] {
  const metrics = metricsOf(settings, parameters);
  const admin = settings.connectInject.proxy === 'envoy' ? [ENVOY_ADMIN_PORT] : [];
  return [DATAPLANE.probePort, DATAPLANE.lifecyclePort, ...admin, ...(metrics === undefined ? [] : [metrics.port])];
}

function selectorOf(gateway: Gateway): Labels {
  return {
    component: 'api-gateway',
    [NAME_LABEL]: gateway.metadata.name,
    [`gateway.${GROUP}/namespace`]: namespaceOf(gateway),
    [`gateway.${GROUP}/managed`]: 'true',
  };
}

function labelsOf({ settings, gateway }: WorkloadInput): Labels {
  const standard = { [`${GATEWAY_GROUP}/gateway-name`]: gateway.metadata.name };
  return { ...gateway.spec.infrastructure?.labels, ...standard, ...releaseLabels(settings), ...selectorOf(gateway) };
}

function metadataOf(input: WorkloadInput, annotations: Labels = {}): ObjectMeta {
  const { apiVersion = `${GATEWAY_GROUP}/v1`, metadata, spec } = input.gateway;
  const { name, uid = '' } = metadata;
  return {
    name,
    namespace: namespaceOf(input.gateway),
    labels: labelsOf(input),
    annotations: { ...spec.infrastructure?.annotations, ...annotations },
    ownerReferences: [{ apiVersion, kind: 'Gateway', name, uid, controller: true }],
  };
}

function serviceOf(input: WorkloadInput): Service {
  const { settings, gateway, parameters, ports } = input;
  const keys = parameters.copyAnnotations?.service ?? COPIED_ANNOTATIONS;
  const copied = Object.entries(gateway.metadata.annotations ?? {}).filter(([key]) => keys.includes(key));
  return {
    metadata: metadataOf(input, Object.fromEntries(copied)),
    spec: {
      type: parameters.serviceType ?? settings.connectInject.apiGateway.managedGatewayClass.serviceType,
      selector: selectorOf(gateway),
      ports: [...ports].map(([port, listener]) => ({ name: portNameOf(port, listener), protocol: 'TCP', port, targetPort: port })),
    },
  };
}

/** A listener may have a name that a port cannot have, or one that the substitute for another such name has. */
function portNameOf(port: number, listener: string): string {
  return /^(?!port-\d+$)[a-z\d-]{1,63}$/.test(listener) ? listener : `port-${port}`;
}

function deploymentOf(input: WorkloadInput): Deployment {
  const { settings, gateway, parameters, running } = input;
  const defaults = settings.connectInject.apiGateway.managedGatewayClass.deployment;
  const { defaultInstances = defaults.defaultInstances, minInstances = 0, maxInstances = Infinity } = parameters.deployment ?? {};
  const scaled = running?.metadata.annotations?.[DEFAULT_INSTANCES] === String(defaultInstances) ? running.spec?.replicas : undefined;
  const metadata = metadataOf(input, { [DEFAULT_INSTANCES]: String(defaultInstances) });
  const resourceVersion = running?.metadata.resourceVersion;
  return {
    // With the version, the write fails when the Deployment has been scaled since it was read.
    metadata: { ...metadata, ...(resourceVersion !== undefined && { resourceVersion }) },
    spec: {
      replicas: Math.min(Math.max(scaled ?? defaultInstances, minInstances), maxInstances),
      selector: { matchLabels: selectorOf(gateway) },
      strategy: { type: 'RollingUpdate', rollingUpdate: { maxUnavailable: 0, maxSurge: '25%' } },
      template: { metadata: podMetadataOf(input), spec: podSpecOf(input) },
    },
  };
}

function podMetadataOf(input: WorkloadInput): Omit<ObjectMeta, 'name'> {
  const { settings, gateway, parameters } = input;
  const metrics = metricsOf(settings, parameters);
  const injected = { [INJECT_STATUS]: 'injected', [`${GROUP}/connect-inject`]: 'false' };
  const annotations = {
    ...gateway.spec.infrastructure?.annotations,
    ...injected,
    [GATEWAY_KIND]: 'api-gateway',
    [`${GROUP}/connect-service`]: input.meshName,
    [`${GROUP}/transparent-proxy`]: 'false',
    [`${GROUP}/enable-metrics`]: String(metrics !== undefined),
    ...(metrics && {
      [`${GROUP}/prometheus-scrape-port`]: String(metrics.port),
      'prometheus.io/scrape': 'true',
      'prometheus.io/port': String(metrics.port),
      'prometheus.io/path': metrics.path,
    }),
  };
  return { labels: { ...labelsOf(input), ...injected }, annotations };
}

/** The pod says nothing of the listeners, so a change of them replaces no pod. */
function podSpecOf(input: WorkloadInput): NonNullable<NonNullable<Deployment['spec']>['template']['spec']> {
  const { settings, gateway, parameters } = input;
  const { proxy, apiGateway, sidecarProxy } = settings.connectInject;
  const { defaultPreStopSeconds: pauseSeconds, defaultShutdownGracePeriodSeconds: drainSeconds } = sidecarProxy.lifecycle;
  const { requests = {}, limits = {} } = parameters.deployment?.resources ?? apiGateway.managedGatewayClass.resources;
  const metrics = metricsOf(settings, parameters);
  const flags = [
    '-shutdown-drain-listeners',
    `-shutdown-grace-period-seconds=${drainSeconds}`,
    ...(metrics === undefined ? [] : [`-telemetry-prom-scrape-path=${metrics.path}`]),
  ];
  const container = dataplaneContainer(input, { proxy, resources: { requests, limits }, flags });
  const labelSelector = { matchLabels: selectorOf(gateway) };
  return {
    serviceAccountName: gateway.metadata.name,
    automountServiceAccountToken: false,
    // New connections arrive until every node has learnt that the pod is ending.
    containers: [{ ...container, ...(pauseSeconds > 0 && { lifecycle: { preStop: { sleep: { seconds: pauseSeconds } } } }) }],
    terminationGracePeriodSeconds: pauseSeconds + drainSeconds + EXIT_SECONDS,
    volumes: dataplaneVolumes(settings),
    // The standard `restricted` allows this setting. With it the gateway listens at the ports that clients name in the header Host.
    securityContext: { sysctls: [{ name: 'net.ipv4.ip_unprivileged_port_start', value: '0' }] },
    topologySpreadConstraints: [{ topologyKey: 'kubernetes.io/hostname', maxSkew: 1, whenUnsatisfiable: 'ScheduleAnyway', labelSelector }],
    ...(parameters.nodeSelector && { nodeSelector: parameters.nodeSelector }),
    ...(parameters.tolerations && { tolerations: parameters.tolerations }),
  };
}

function metricsOf({ connectInject }: Settings, { metrics = {} }: ClassParameters): { port: number; path: string } | undefined {
  const { defaultEnabled, defaultPrometheusScrapePort, defaultPrometheusScrapePath } = connectInject.metrics;
  const { enabled = defaultEnabled, port = defaultPrometheusScrapePort, path = defaultPrometheusScrapePath } = metrics;
  return enabled ? { port, path } : undefined;
}
