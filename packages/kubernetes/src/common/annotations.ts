import type { V1Volume, V1VolumeMount } from '@kubernetes/client-node';
import { validateServiceMeta } from '@lictor/mesh/internal';
import type { Upstream } from '@lictor/protocol/internal';
import type { Json, Namespace } from '../api/resources.ts';
import { annotationField, AnnotationReader, type PodDraft } from './annotation-reader.ts';
import { upstreamsOf } from './annotation-upstreams.ts';
import * as value from './annotation-values.ts';
import { type CompatibilityVersion, CURRENT_VERSION, FIRST_VERSION } from './compatibility.ts';
import { DATAPLANE, GROUP } from './names.ts';
import { COMPATIBILITY_VERSIONS, type Settings } from './settings.ts';

/** The annotations that `parsePodOptions` reads, without their prefix and without `service-meta-KEY`. */
export const POD_ANNOTATIONS = [
  'proxy',
  'compatibility-version',
  'connect-service',
  'connect-service-port',
  'kubernetes-service',
  'connect-service-upstreams',
  'service-tags',
  'service-weight',
  'proxy-config-map',
  'transparent-proxy',
  'consul-dns',
  'transparent-proxy-overwrite-probes',
  'transparent-proxy-exclude-inbound-ports',
  'transparent-proxy-exclude-outbound-ports',
  'transparent-proxy-exclude-outbound-cidrs',
  'transparent-proxy-exclude-uids',
  'enable-metrics',
  'enable-metrics-merging',
  'merged-metrics-port',
  'service-metrics-port',
  'service-metrics-path',
  'prometheus-scrape-port',
  'prometheus-scrape-path',
  'prometheus-ca-file',
  'prometheus-ca-path',
  'prometheus-cert-file',
  'prometheus-key-file',
  'sidecar-proxy-cpu-request',
  'sidecar-proxy-cpu-limit',
  'sidecar-proxy-memory-request',
  'sidecar-proxy-memory-limit',
  'consul-envoy-proxy-concurrency',
  'envoy-extra-args',
  'consul-sidecar-user-volume',
  'consul-sidecar-user-volume-mount',
  'enable-sidecar-proxy-lifecycle',
  'enable-sidecar-proxy-lifecycle-shutdown-drain-listeners',
  'sidecar-proxy-lifecycle-shutdown-grace-period-seconds',
  'sidecar-proxy-lifecycle-graceful-port',
  'sidecar-proxy-lifecycle-graceful-shutdown-path',
  'sidecar-proxy-lifecycle-graceful-startup-path',
] as const;

export type PodAnnotation = (typeof POD_ANNOTATIONS)[number];
export const META_PREFIX = 'service-meta-';

const MERGED_METRICS_PORT = 20_100;
/** The sidecar does not run as root, so it cannot listen below this port. */
const FIRST_UNPRIVILEGED_PORT = 1024;
const MAX_USER_ID = 2 ** 32 - 2;

/** What the annotations of a pod ask for, with all defaults applied. */
export interface PodOptions extends ServiceOptions {
  readonly proxy: Settings['connectInject']['proxy'];
  readonly compatibilityVersion: CompatibilityVersion;
  /** Undefined without a transparent proxy. */
  readonly transparent: TransparentOptions | undefined;
  /** Undefined when the sidecar serves no metrics. */
  readonly metrics: MetricsOptions | undefined;
  readonly sidecar: SidecarOptions;
}

export interface ServiceOptions {
  /** The names of `connect-service`. The list is empty without that annotation. */
  readonly serviceNames: readonly string[];
  /** The ports of `connect-service-port`: none, one for each name, or one when there is no name. 0 is a service without a port. */
  readonly servicePorts: readonly number[];
  /** The one Service that counts among those that select the pod. */
  readonly kubernetesService: string | undefined;
  readonly upstreams: readonly Upstream[];
  /** The destination of each upstream as the annotation spells it. */
  readonly upstreamNames: readonly string[];
  /** In tags and meta, the value `$POD_NAME` has been replaced when the pod has a name. */
  readonly tags: readonly string[];
  readonly meta: Readonly<Record<string, string>>;
  readonly weight: number | undefined;
  readonly proxyConfig: Readonly<Record<string, unknown>>;
}

export interface TransparentOptions {
  readonly redirectsDns: boolean;
  readonly overwritesProbes: boolean;
  /** Ports, or ranges such as `8000:8010`. */
  readonly excludedInboundPorts: readonly string[];
  readonly excludedOutboundPorts: readonly string[];
  readonly excludedOutboundCidrs: readonly string[];
  readonly excludedUids: readonly number[];
}

export interface MetricsOptions {
  /** The port of `envoy_prometheus_bind_addr` in the registration of the pod's first proxy. */
  readonly scrapePort: number;
  readonly scrapePath: string;
  /** Where the application's own metrics are, when they are added to the page. */
  readonly merged: { readonly port: number; readonly servicePort: number; readonly servicePath: string } | undefined;
  /** Paths in the sidecar, when it serves the page with TLS. */
  readonly tls: { readonly ca: string; readonly cert: string; readonly key: string } | undefined;
}

export interface SidecarOptions {
  readonly resources: Settings['connectInject']['sidecarProxy']['resources'];
  readonly envoyConcurrency: number;
  /** Undefined when the chart's `envoyExtraArgs` applies. A mistake in that value must not affect pods that need no new Envoy. */
  readonly envoyArgs: readonly string[] | undefined;
  readonly volumes: readonly Json<V1Volume>[];
  readonly volumeMounts: readonly Json<V1VolumeMount>[];
  /** Whether the pod stops in good order: the application after a pause, and the sidecar after its last connection. */
  readonly hasLifecycle: boolean;
  readonly drainsListeners: boolean;
  readonly shutdownGracePeriodSeconds: number;
  readonly lifecyclePort: number;
  readonly startupPath: string | undefined;
  readonly shutdownPath: string | undefined;
}

export interface ParsedPodOptions {
  /** An annotation with a problem counts as absent here. */
  readonly options: PodOptions;
  /** Each problem names its annotation. */
  readonly problems: readonly string[];
}

type Reader = AnnotationReader<PodAnnotation>;

/** Reads the annotations of a pod. An injected pod needs no `namespace`, because the webhook has written down what it inherited. */
export function parsePodOptions(pod: PodDraft, settings: Settings, namespace?: Namespace): ParsedPodOptions {
  const reader: Reader = new AnnotationReader(pod, namespace);
  const service = readService(reader, pod, settings);
  const byDefault = namespace === undefined ? FIRST_VERSION : settings.connectInject.compatibilityVersion || CURRENT_VERSION;
  const compatibilityVersion = reader.readInherited('compatibility-version', value.oneOf(...COMPATIBILITY_VERSIONS)) ?? byDefault;
  const transparent = readTransparent(reader, pod, settings);
  const own = readOwnMetrics(pod, service.servicePorts[0]);
  // A transparent proxy would refuse Prometheus, which has no certificate of the mesh.
  const isCutOff =
    compatibilityVersion !== '0.2' && own.isScraped && transparent !== undefined && !isExcludedInbound(transparent, own.port);
  const options = {
    ...service,
    compatibilityVersion,
    proxy: reader.read('proxy', value.oneOf('builtin', 'envoy')) ?? settings.connectInject.proxy,
    transparent,
    metrics: readMetrics(reader, pod, settings, own, isCutOff),
    sidecar: readSidecar(reader, pod, settings),
  };
  return { options, problems: reader.problems };
}

/** Whether callers reach a port of the application without passing its transparent proxy. */
export function isExcludedInbound({ excludedInboundPorts }: TransparentOptions, port = 0): boolean {
  return excludedInboundPorts.some((range) => {
    const [first = 0, last = first] = range.split(':').map(Number);
    return port >= first && port <= last;
  });
}

function readService(reader: Reader, pod: PodDraft, { global }: Settings): ServiceOptions {
  // A binding rule can grant only names without capital letters.
  const serviceName = global.acls.manageSystemACLs
    ? value.matching(/^[a-z\d](?:[a-z\d_-]{0,254}[a-z\d])?$/, 'a service name of small letters, digits, - and _')
    : value.matching(/^[a-z\d][\w.-]{0,255}$/i, 'a service name of letters, digits, -, _ and .');
  const withPodName = (text: string): string => (text === '$POD_NAME' ? (pod.metadata.name ?? text) : text);
  const serviceNames = reader.read('connect-service', (text) => checkNames(value.listOf(serviceName)(text))) ?? [];
  const ports = value.listOf(value.portOf(pod, 0));
  const upstreams = reader.read('connect-service-upstreams', upstreamsOf(value.portOf(pod))) ?? [];
  return {
    serviceNames,
    servicePorts: reader.read('connect-service-port', (text) => portForEach(serviceNames, ports(text))) ?? [],
    kubernetesService: reader.read('kubernetes-service', value.anyText),
    upstreams: upstreams.map(({ upstream }) => upstream),
    upstreamNames: upstreams.map(({ name }) => name),
    tags: reader.read('service-tags', value.listOf(withPodName)) ?? [],
    meta: Object.fromEntries(readMeta(reader).map(([key, text]) => [key, withPodName(text)])),
    weight: reader.read('service-weight', value.integer(1, 65_535)),
    proxyConfig: reader.read('proxy-config-map', value.jsonObject) ?? {},
  };
}

function checkNames(names: readonly string[]): readonly string[] {
  if (names.length > DATAPLANE.maxServices) throw new Error(`a pod can have at most ${DATAPLANE.maxServices} services`);
  if (new Set(names).size < names.length) throw new Error('a name is listed twice');
  return names;
}

function portForEach(names: readonly string[], ports: readonly number[]): readonly number[] {
  const [first] = ports;
  if (first === undefined || ports.length === Math.max(1, names.length)) return ports;
  if (ports.length === 1) return names.map(() => first);
  throw new Error(`${ports.length} ports need as many names in connect-service, which has ${names.length}`);
}

function readMeta(reader: Reader): [string, string][] {
  return reader.readPrefixed(META_PREFIX).filter(([key, text]) => {
    const problem = validateServiceMeta('', { [key]: text });
    if (problem !== undefined) reader.problems.push(`${annotationField(META_PREFIX + key)}: ${problem}`);
    return problem === undefined;
  });
}

function readTransparent(reader: Reader, pod: PodDraft, { connectInject, dns }: Settings): TransparentOptions | undefined {
  const { defaultEnabled, defaultOverwriteProbes } = connectInject.transparentProxy;
  if (!(reader.readInherited('transparent-proxy', value.flag) ?? defaultEnabled)) return undefined;
  const ports = value.listOf(value.portRangeOf(pod));
  return {
    redirectsDns: reader.readInherited('consul-dns', value.flag) ?? dns.enableRedirection,
    overwritesProbes: reader.read('transparent-proxy-overwrite-probes', value.flag) ?? defaultOverwriteProbes,
    excludedInboundPorts: reader.read('transparent-proxy-exclude-inbound-ports', ports) ?? [],
    excludedOutboundPorts: reader.read('transparent-proxy-exclude-outbound-ports', ports) ?? [],
    excludedOutboundCidrs: reader.read('transparent-proxy-exclude-outbound-cidrs', value.listOf(value.network)) ?? [],
    excludedUids: reader.read('transparent-proxy-exclude-uids', value.listOf(value.integer(0, MAX_USER_ID))) ?? [],
  };
}

/** Where the application serves its own metrics, unless annotations of Lictor say otherwise. */
interface OwnMetrics {
  /** The pod asks Prometheus to scrape it by plain HTTP. */
  readonly isScraped: boolean;
  readonly port: number | undefined;
  readonly path: string;
}

/** In a pod that has been injected with metrics before, Prometheus' annotations lead to the sidecar. */
function readOwnMetrics({ metadata: { annotations = {} }, spec }: PodDraft, servicePort: number | undefined): OwnMetrics {
  const [scrape, scheme = 'http', port = '', path = ''] = ['scrape', 'scheme', 'port', 'path'].map(
    (key) => annotations[`prometheus.io/${key}`],
  );
  const isScraped = scrape === 'true' && scheme === 'http' && port !== annotations[`${GROUP}/prometheus-scrape-port`];
  const named = isScraped && /^\d{1,5}$/.test(port) && Number(port) <= 65_535 ? Number(port) : undefined;
  return {
    isScraped,
    port: named ?? servicePort ?? spec?.containers[0]?.ports?.[0]?.containerPort,
    path: isScraped && /^\/\S*$/.test(path) ? path : '/metrics',
  };
}

function readMetrics(reader: Reader, pod: PodDraft, settings: Settings, own: OwnMetrics, isCutOff: boolean): MetricsOptions | undefined {
  const defaults = settings.connectInject.metrics;
  if (!(reader.read('enable-metrics', value.flag) ?? (defaults.defaultEnabled || isCutOff))) return undefined;
  const scrapePort =
    reader.read('prometheus-scrape-port', value.portOf(pod, FIRST_UNPRIVILEGED_PORT)) ?? defaults.defaultPrometheusScrapePort;
  const isMerged = reader.read('enable-metrics-merging', value.flag) ?? (defaults.defaultEnableMerging || own.isScraped);
  const merged = isMerged ? readMerged(reader, pod, own) : undefined;
  return {
    scrapePort,
    scrapePath: reader.read('prometheus-scrape-path', value.urlPath) ?? defaults.defaultPrometheusScrapePath,
    // A pod may have pointed Prometheus to the sidecar by itself, and the sidecar must not scrape its own page.
    merged: merged?.servicePort === scrapePort ? undefined : merged,
    tls: readMetricsTls(reader),
  };
}

function readMerged(reader: Reader, pod: PodDraft, own: OwnMetrics): MetricsOptions['merged'] {
  const servicePort = reader.read('service-metrics-port', value.portOf(pod)) ?? own.port;
  const servicePath = reader.read('service-metrics-path', value.urlPath) ?? own.path;
  const port = reader.read('merged-metrics-port', value.portOf(pod, FIRST_UNPRIVILEGED_PORT)) ?? MERGED_METRICS_PORT;
  return servicePort ? { port, servicePort, servicePath } : undefined;
}

function readMetricsTls(reader: Reader): MetricsOptions['tls'] {
  const ca = reader.read('prometheus-ca-file', value.anyText) ?? reader.read('prometheus-ca-path', value.anyText);
  const cert = reader.read('prometheus-cert-file', value.anyText);
  const key = reader.read('prometheus-key-file', value.anyText);
  if (ca !== undefined && cert !== undefined && key !== undefined) return { ca, cert, key };
  const missing = ca === undefined ? 'prometheus-ca-file' : cert === undefined ? 'prometheus-cert-file' : 'prometheus-key-file';
  if ((ca ?? cert ?? key) !== undefined) reader.report(missing, 'is required, because metrics with TLS need a CA, a certificate and a key');
  return undefined;
}

function readSidecar(reader: Reader, pod: PodDraft, { connectInject }: Settings): SidecarOptions {
  const { resources, concurrency, lifecycle } = connectInject.sidecarProxy;
  const quantities = (kind: 'request' | 'limit'): Record<string, string> => {
    const [cpu, memory] = (['cpu', 'memory'] as const).map((name) => reader.read(`sidecar-proxy-${name}-${kind}`, value.quantity));
    return { ...(cpu !== undefined && { cpu }), ...(memory !== undefined && { memory }) };
  };
  const [requests, limits] = [quantities('request'), quantities('limit')];
  // The chart's request could exceed a pod's own limit, which would make the pod invalid.
  const defaultRequests = Object.fromEntries(Object.entries(resources.requests).filter(([name]) => !(name in limits)));
  return {
    resources: { requests: { ...defaultRequests, ...requests }, limits: { ...resources.limits, ...limits } },
    envoyConcurrency: reader.read('consul-envoy-proxy-concurrency', value.integer(0)) ?? concurrency,
    envoyArgs: reader.read('envoy-extra-args', value.shellWords),
    volumes: reader.read('consul-sidecar-user-volume', value.namedObjects<Json<V1Volume>>) ?? [],
    volumeMounts: reader.read('consul-sidecar-user-volume-mount', value.namedObjects<Json<V1VolumeMount>>) ?? [],
    hasLifecycle: reader.read('enable-sidecar-proxy-lifecycle', value.flag) ?? lifecycle.defaultEnabled,
    drainsListeners: reader.read('enable-sidecar-proxy-lifecycle-shutdown-drain-listeners', value.flag) ?? true,
    shutdownGracePeriodSeconds:
      reader.read('sidecar-proxy-lifecycle-shutdown-grace-period-seconds', value.integer(0)) ?? lifecycle.defaultShutdownGracePeriodSeconds,
    lifecyclePort:
      reader.read('sidecar-proxy-lifecycle-graceful-port', value.portOf(pod, FIRST_UNPRIVILEGED_PORT)) ?? DATAPLANE.lifecyclePort,
    startupPath: reader.read('sidecar-proxy-lifecycle-graceful-startup-path', value.urlPath),
    shutdownPath: reader.read('sidecar-proxy-lifecycle-graceful-shutdown-path', value.urlPath),
  };
}
