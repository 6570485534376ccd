import { isDeepStrictEqual } from 'node:util';
import type { Container, PodDraft } from '../common/annotation-reader.ts';
import { shellWords } from '../common/annotation-values.ts';
import type { MetricsOptions, PodOptions, SidecarOptions, TransparentOptions } from '../common/annotations.ts';
import { DATAPLANE } from '../common/names.ts';
import type { Settings } from '../common/settings.ts';
import { DATAPLANE_CONTAINER, dataplaneContainer, type Installation, podVariable, PROBE_ADDRESS } from './dataplane-container.ts';
import type { RelayedProbes } from './probes.ts';

const REDIRECT_CONTAINER = 'consul-connect-inject-init';
const PROBES_FLAG = '-probes=';

/**
 * The kubelet starts the next container when this probe succeeds, and `/startup` holds its answer back until the proxies listen. When the
 * failures are used up, the kubelet restarts the sidecar and the application goes on waiting. A `postStart` hook cannot do this: one with
 * `httpGet` fails before the sidecar listens, and during one with `exec` the kubelet does not report the address that is to be registered.
 */
const STARTUP_GATE = {
  httpGet: { path: '/startup', port: DATAPLANE.probePort },
  periodSeconds: 1,
  timeoutSeconds: 10,
  failureThreshold: 300,
};

export function isInjected({ name }: Container): boolean {
  return name === DATAPLANE_CONTAINER || name === REDIRECT_CONTAINER;
}

/**
 * Returns the init containers that come before the pod's own: the native sidecar, and the one that redirects the traffic. The kubelet takes
 * one step a second. A startup probe would cost one of them, so the second container waits for the sidecar instead, where there is one.
 */
export function injectedContainers(installation: Installation, options: PodOptions, probes: RelayedProbes): Container[] {
  const { proxy, transparent, metrics, sidecar } = options;
  const flags = [
    ...(transparent?.redirectsDns ? dnsFlags(installation.settings) : []),
    ...(metrics === undefined ? [] : metricsFlags(metrics)),
    ...lifecycleFlags(sidecar),
    ...(Object.keys(probes).length > 0 ? [PROBES_FLAG + JSON.stringify(probes)] : []),
    ...(proxy === 'envoy' ? envoyFlags(sidecar, installation.settings) : []),
  ];
  const dataplane = dataplaneContainer(installation, { proxy, resources: sidecar.resources, flags });
  const volumeMounts = [...(dataplane.volumeMounts ?? []), ...sidecar.volumeMounts];
  const native = { ...dataplane, volumeMounts, restartPolicy: 'Always' };
  if (transparent === undefined) return [{ ...native, startupProbe: STARTUP_GATE }];
  return [native, redirectContainer(installation.settings, transparent, metrics)];
}

/** Returns the probes that the sidecar of an earlier injection makes. */
export function relayedBy(former: readonly Container[]): RelayedProbes {
  const flag = former.flatMap(({ args = [] }) => args).find((argument) => argument.startsWith(PROBES_FLAG));
  return flag === undefined ? {} : (JSON.parse(flag.slice(PROBES_FLAG.length).replaceAll('$$', '$')) as RelayedProbes);
}

/**
 * Returns the container of an earlier injection when it does the same as the new one. The API server calls a webhook again after other
 * plug-ins have worked on its containers, and the limits of a LimitRange or the image of a mirror must not be lost then.
 */
export function keepingEdits(container: Container, former: readonly Container[]): Container {
  const essence = ({ name, command, args = [], restartPolicy, startupProbe }: Container): unknown[] => [
    name,
    command,
    args.filter((argument) => !argument.startsWith(PROBES_FLAG)),
    restartPolicy,
    startupProbe?.httpGet?.path,
  ];
  const edited = former.find((each) => isDeepStrictEqual(essence(each), essence(container)));
  return edited === undefined ? container : { ...edited, args: container.args ?? [] };
}

function redirectContainer(
  { global, connectInject }: Settings,
  options: TransparentOptions,
  metrics: MetricsOptions | undefined,
): Container {
  const { uid, publicPort, maxServices, outboundPort, probePort, dnsPort } = DATAPLANE;
  const openPorts = [`${publicPort}:${publicPort + maxServices - 1}`, probePort, ...(metrics === undefined ? [] : [metrics.scrapePort])];
  return {
    name: REDIRECT_CONTAINER,
    image: global.image,
    imagePullPolicy: global.imagePullPolicy,
    command: ['lictor', 'connect', 'redirect-traffic'],
    args: [
      `-wait-for-dataplane=${PROBE_ADDRESS}`,
      `-proxy-uid=${uid}`,
      `-proxy-inbound-port=${publicPort}`,
      `-proxy-outbound-port=${outboundPort}`,
      ...(options.redirectsDns ? [`-consul-dns-port=${dnsPort}`, '-all-dns'] : []),
      ...[...openPorts, ...options.excludedInboundPorts].map((port) => `-exclude-inbound-port=${port}`),
      ...options.excludedOutboundPorts.map((port) => `-exclude-outbound-port=${port}`),
      ...options.excludedOutboundCidrs.map((cidr) => `-exclude-outbound-cidr=${cidr}`),
      ...options.excludedUids.map((user) => `-exclude-uid=${user}`),
    ],
    env: [podVariable('POD_IP')],
    resources: connectInject.initContainer.resources,
    terminationMessagePolicy: 'FallbackToLogsOnError',
    securityContext: {
      runAsUser: 0,
      runAsGroup: 0,
      runAsNonRoot: false,
      readOnlyRootFilesystem: true,
      allowPrivilegeEscalation: false,
      capabilities: { drop: ['ALL'], add: ['NET_ADMIN'] },
      seccompProfile: { type: 'RuntimeDefault' },
    },
  };
}

function dnsFlags({ global }: Settings): string[] {
  return [`-consul-dns-bind-port=${DATAPLANE.dnsPort}`, '-dns-resolv-conf=/etc/resolv.conf', `-dns-domain=${global.domain}`];
}

function metricsFlags({ scrapePath, merged, tls }: MetricsOptions): string[] {
  return [
    `-telemetry-prom-scrape-path=${scrapePath}`,
    ...(merged
      ? [
          `-telemetry-prom-merge-port=${merged.port}`,
          `-telemetry-prom-service-metrics-url=http://127.0.0.1:${merged.servicePort}${merged.servicePath}`,
        ]
      : []),
    ...(tls
      ? [`-telemetry-prom-ca-certs-path=${tls.ca}`, `-telemetry-prom-cert-file=${tls.cert}`, `-telemetry-prom-key-file=${tls.key}`]
      : []),
  ];
}

function lifecycleFlags(sidecar: SidecarOptions): string[] {
  const { hasLifecycle, shutdownGracePeriodSeconds, drainsListeners, lifecyclePort, startupPath, shutdownPath } = sidecar;
  return [
    ...(hasLifecycle
      ? [`-shutdown-grace-period-seconds=${shutdownGracePeriodSeconds}`, `-shutdown-drain-listeners=${drainsListeners}`]
      : []),
    ...(lifecyclePort === DATAPLANE.lifecyclePort ? [] : [`-graceful-port=${lifecyclePort}`]),
    ...(startupPath === undefined ? [] : [`-graceful-startup-path=${startupPath}`]),
    ...(shutdownPath === undefined ? [] : [`-graceful-shutdown-path=${shutdownPath}`]),
  ];
}

/** These flags come last, because Envoy gets all that follows `--`. */
function envoyFlags({ envoyConcurrency, envoyArgs }: SidecarOptions, { connectInject }: Settings): string[] {
  const args = envoyArgs ?? shellWords(connectInject.envoyExtraArgs);
  return [`-envoy-concurrency=${envoyConcurrency}`, ...(args.length > 0 ? ['--', ...args] : [])];
}

/** Returns the containers that the user wrote, each with the path of its field. */
export function ownContainers({ spec }: PodDraft): { readonly field: string; readonly container: Container }[] {
  return (['initContainers', 'containers'] as const).flatMap((list) =>
    (spec?.[list] ?? []).flatMap((container, at) =>
      list === 'initContainers' && isInjected(container) ? [] : [{ field: `spec.${list}[${at}]`, container }],
    ),
  );
}
