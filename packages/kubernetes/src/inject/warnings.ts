import { closestTo } from '@lictor/protocol/internal';
import { annotationField, type PodDraft } from '../common/annotation-reader.ts';
import { isExcludedInbound, META_PREFIX, POD_ANNOTATIONS, type PodOptions } from '../common/annotations.ts';
import { GROUP } from '../common/names.ts';
import { COPY_OF } from '../common/pod-copies.ts';
import { ownContainers } from './containers.ts';
import { probedPort } from './probes.ts';

/** The annotation with a pod's warnings. `kubectl` prints them only for a pod that it has created itself. */
export const WARNINGS = 'connect-inject-warnings';

/** Looking for a similar name takes time, and a pod can have thousands of annotations. */
const MAX_WARNINGS = 10;

const KNOWN: readonly string[] = ['connect-inject', ...POD_ANNOTATIONS, 'connect-inject-status', COPY_OF, WARNINGS];

/** The annotations of consul-k8s that never have an effect here, by the reason. */
const OBSOLETE: Readonly<Record<string, readonly string[]>> = {
  'the sidecar is always a native one': ['enable-consul-dataplane-as-sidecar'],
  'the application always waits until the sidecar is ready': ['sidecar-proxy-lifecycle-startup-grace-period-seconds'],
  'the sidecar has a fixed startup probe, and no other': [
    'use-proxy-health-check',
    'sidecar-proxy-startup-failure-seconds',
    'sidecar-proxy-liveness-failure-seconds',
    'sidecar-initial-probe-check-delay-seconds',
    'sidecar-probe-period-seconds',
    'sidecar-probe-failure-threshold',
    'sidecar-probe-check-timeout-seconds',
  ],
  'the sidecar writes no token or ID to its volume': ['connect-inject-mount-volume'],
  'the mesh has no namespaces': ['consul-namespace'],
  'the protocol is set by a ServiceDefaults': ['connect-service-protocol'],
};

/** Returns what in a pod is allowed, but does not do what its author expects. Each warning names its field. */
export function findWarnings(pod: PodDraft, options: PodOptions): string[] {
  const warnings = [...findDnsWarning(pod), ...findHookWarnings(pod, options)];
  for (const key of Object.keys(pod.metadata.annotations ?? {})) {
    if (warnings.length >= MAX_WARNINGS) break;
    const name = key.slice(GROUP.length + 1);
    const warning = key.startsWith(`${GROUP}/`) && !name.startsWith(META_PREFIX) ? warningFor(name, options) : undefined;
    if (warning !== undefined) warnings.push(`${annotationField(name)}: ${warning}`);
  }
  return warnings;
}

function warningFor(name: string, options: PodOptions): string | undefined {
  const isKnown = KNOWN.includes(name);
  const reason = isKnown ? idleReason(name, options) : Object.keys(OBSOLETE).find((each) => OBSOLETE[each]?.includes(name));
  if (reason !== undefined) return `has no effect, because ${reason}`;
  if (isKnown) return undefined;
  const nearest = closestTo(name, KNOWN);
  return nearest === undefined ? 'is unknown' : `is unknown; did you mean ${nearest}?`;
}

function idleReason(name: string, { proxy, transparent, metrics, sidecar }: PodOptions): string | undefined {
  if (name.includes('envoy') && proxy !== 'envoy') return `the sidecar is the built-in proxy; set ${GROUP}/proxy to "envoy"`;
  if (/^transparent-proxy-|^consul-dns$/.test(name) && transparent === undefined) return 'the proxy is not transparent';
  if (/^prometheus-|-metrics-/.test(name) && metrics === undefined) return 'enable-metrics is off';
  if (/^(?:merged|service)-metrics-/.test(name) && metrics?.merged === undefined) return 'no metrics are merged';
  if (/-shutdown-(?:drain|grace)-/.test(name) && !sidecar.hasLifecycle) return 'enable-sidecar-proxy-lifecycle is off';
  return undefined;
}

function findDnsWarning({ spec }: PodDraft): string[] {
  const { dnsPolicy = 'ClusterFirst', hostNetwork = false } = spec ?? {};
  const usesNodeDns = dnsPolicy === 'Default' || (dnsPolicy === 'ClusterFirst' && hostNetwork);
  const remedy = hostNetwork ? 'ClusterFirstWithHostNet' : 'ClusterFirst';
  return usesNodeDns ? [`spec.dnsPolicy: the sidecar finds the servers by the cluster's DNS, which this pod lacks; use ${remedy}`] : [];
}

/** Hooks are not relayed as probes are, because every pod of the cluster could then call them without a certificate. */
function findHookWarnings(pod: PodDraft, { transparent }: PodOptions): string[] {
  if (transparent === undefined) return [];
  return ownContainers(pod).flatMap(({ field, container }) =>
    (['postStart', 'preStop'] as const).flatMap((hook) => {
      const port = probedPort(container, container.lifecycle?.[hook]);
      if (typeof port !== 'number' || isExcludedInbound(transparent, port)) return [];
      return [`${field}.lifecycle.${hook}: the proxy refuses the kubelet at the port ${port}; use exec, or exclude that inbound port`];
    }),
  );
}
