import type { Namespace } from '../api/resources.ts';
import type { Admission } from '../common/admission.ts';
import type { Container, PodDraft } from '../common/annotation-reader.ts';
import { parsePodOptions, type PodOptions } from '../common/annotations.ts';
import { COMPATIBILITY_VERSION } from '../common/compatibility.ts';
import { GROUP, INJECT_STATUS } from '../common/names.ts';
import { withCarriedMetadata, withOriginalAnnotations } from '../common/pod-copies.ts';
import { findConflicts } from './conflicts.ts';
import { injectedContainers, isInjected, keepingEdits, relayedBy } from './containers.ts';
import { DATAPLANE_CONTAINER, dataplaneVolumes, type Installation } from './dataplane-container.ts';
import { type RelayedProbes, relayProbes, restoreProbes } from './probes.ts';
import { isSelected } from './selection.ts';
import { findWarnings, WARNINGS } from './warnings.ts';

type PodSpec = NonNullable<PodDraft['spec']>;

const DEFAULT_GRACE_PERIOD_SECONDS = 30;

/**
 * Decides on a new pod, and gives it its sidecar. What an earlier injection has added is worked out again instead of being trusted, so a
 * second call changes nothing, and a copy of a pod gets a sidecar that works today.
 */
export function admitPod(given: PodDraft, namespace: Namespace, installation: Installation): Admission<PodDraft> {
  const draft = withOriginalAnnotations(given);
  const selected = isSelected(draft, namespace, installation.settings);
  if (typeof selected === 'string') return { isAllowed: false, problems: [selected] };
  if (!selected || draft.spec === undefined) return { isAllowed: true };
  const former = draft.spec.initContainers?.filter(isInjected) ?? [];
  const relayed = relayedBy(former);
  const pod = { ...draft, spec: mapContainers(draft.spec, (container) => restoreProbes(container, relayed)) };
  const parsed = parsePodOptions(pod, installation.settings, namespace);
  const { options } = parsed;
  const problems = [...parsed.problems, ...findConflicts(pod, options)];
  if (problems.length > 0) return { isAllowed: false, problems };
  const warnings = findWarnings(pod, options);
  const { defaultPreStopSeconds } = installation.settings.connectInject.sidecarProxy.lifecycle;
  const paused = options.sidecar.hasLifecycle ? withPause(pod.spec, defaultPreStopSeconds, former.length === 0) : pod.spec;
  const spec = withSidecar(withUpstreamVariables(paused, options), options, installation, former);
  const metadata = markedMetadata(pod, options, warnings);
  const carrying = (each: Container): Container =>
    each.name === DATAPLANE_CONTAINER && options.compatibilityVersion !== '0.2' ? withCarriedMetadata(each, metadata) : each;
  return { isAllowed: true, changed: { ...pod, metadata, spec: mapContainers(spec, carrying) }, warnings };
}

function withSidecar(original: PodSpec, options: PodOptions, installation: Installation, former: readonly Container[]): PodSpec {
  let probes: RelayedProbes = {};
  const own = { ...original, initContainers: original.initContainers?.filter((container) => !isInjected(container)) ?? [] };
  const spec = mapContainers(own, (each) => {
    if (!options.transparent?.overwritesProbes) return each;
    const { container, relayed } = relayProbes(each);
    probes = { ...probes, ...relayed };
    return container;
  });
  const injected = injectedContainers(installation, options, probes).map((container) => keepingEdits(container, former));
  const volumes = [...dataplaneVolumes(installation.settings), ...options.sidecar.volumes];
  return {
    ...spec,
    initContainers: [...injected, ...(spec.initContainers ?? [])],
    volumes: [...(spec.volumes ?? []), ...missingFrom(spec.volumes, volumes)],
  };
}

/** The variables come first, so that the container's own can refer to them. */
function withUpstreamVariables(spec: PodSpec, { upstreams, upstreamNames }: PodOptions): PodSpec {
  if (upstreams.length === 0) return spec;
  const ports = new Map(upstreamNames.map((name, at) => [name.toUpperCase().replaceAll('-', '_'), upstreams[at]?.LocalBindPort]));
  const variables = [...ports].flatMap(([prefix, port]) => [
    { name: `${prefix}_CONNECT_SERVICE_HOST`, value: '127.0.0.1' },
    { name: `${prefix}_CONNECT_SERVICE_PORT`, value: String(port) },
  ]);
  return mapContainers(spec, (container) => ({ ...container, env: [...missingFrom(container.env, variables), ...(container.env ?? [])] }));
}

/**
 * Holds back the SIGTERM of the application until its callers have learned that the pod is leaving. The pause counts against the grace
 * period, so the first injection adds it to that. A pod that runs to its end, as that of a Job, is not replaced in rollouts.
 */
function withPause(spec: PodSpec, pauseSeconds: number, isFirstInjection: boolean): PodSpec {
  const { restartPolicy = 'Always', terminationGracePeriodSeconds: asked = DEFAULT_GRACE_PERIOD_SECONDS } = spec;
  const hasHook = ({ lifecycle }: Container): boolean => lifecycle?.preStop !== undefined;
  if (restartPolicy !== 'Always' || asked <= 0 || pauseSeconds === 0 || spec.containers.every(hasHook)) return spec;
  const terminationGracePeriodSeconds = isFirstInjection ? asked + pauseSeconds : asked;
  const preStop = { sleep: { seconds: Math.min(pauseSeconds, terminationGracePeriodSeconds) } };
  const containers = spec.containers.map((each) => (hasHook(each) ? each : { ...each, lifecycle: { ...each.lifecycle, preStop } }));
  return { ...spec, containers, terminationGracePeriodSeconds };
}

/** The controller registers a pod by these annotations, so a later change of a default or of the namespace does not reach running pods. */
function markedMetadata({ metadata, spec }: PodDraft, options: PodOptions, warnings: readonly string[]): PodDraft['metadata'] {
  const { proxy, compatibilityVersion, transparent, metrics } = options;
  const { [`${GROUP}/${WARNINGS}`]: _, ...own } = metadata.annotations ?? {};
  const annotations = {
    'kubectl.kubernetes.io/default-container': spec?.containers[0]?.name ?? '',
    ...own,
    [INJECT_STATUS]: 'injected',
    [`${GROUP}/proxy`]: proxy,
    [COMPATIBILITY_VERSION]: compatibilityVersion,
    [`${GROUP}/transparent-proxy`]: String(transparent !== undefined),
    ...(transparent && { [`${GROUP}/consul-dns`]: String(transparent.redirectsDns) }),
    [`${GROUP}/enable-metrics`]: String(metrics !== undefined),
    ...(metrics && {
      [`${GROUP}/prometheus-scrape-port`]: String(metrics.scrapePort),
      'prometheus.io/scrape': 'true',
      'prometheus.io/port': String(metrics.scrapePort),
      'prometheus.io/path': metrics.scrapePath,
    }),
    ...(metrics?.merged && {
      [`${GROUP}/enable-metrics-merging`]: 'true',
      [`${GROUP}/service-metrics-port`]: String(metrics.merged.servicePort),
      [`${GROUP}/service-metrics-path`]: metrics.merged.servicePath,
    }),
    ...(warnings.length > 0 && { [`${GROUP}/${WARNINGS}`]: warnings.join('\n') }),
  };
  return { ...metadata, annotations, labels: { ...metadata.labels, [INJECT_STATUS]: 'injected' } };
}

function mapContainers(spec: PodSpec, map: (container: Container) => Container): PodSpec {
  return { ...spec, initContainers: spec.initContainers?.map(map) ?? [], containers: spec.containers.map(map) };
}

function missingFrom<T extends { readonly name: string }>(present: readonly T[] | undefined, wanted: readonly T[]): T[] {
  const names = new Set(present?.map(({ name }) => name));
  return wanted.filter(({ name }) => !names.has(name));
}
