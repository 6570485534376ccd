import { filterText } from '@lictor/mesh/internal';
import { type Service, SERVICES } from '../api/resources.ts';
import { WorkQueue } from '../api/work-queue.ts';
import { CLUSTER_META } from '../common/cluster-id.ts';
import type { ControllerContext } from '../common/context.ts';
import { followServers } from '../common/follow-servers.ts';
import { GROUP, releaseLabels } from '../common/names.ts';
import type { Settings } from '../common/settings.ts';
import { MANAGER } from '../pods/instances.ts';

/** The name of a Service is a DNS label that begins with a letter (RFC 1035). */
const SERVICE_NAME = /^[a-z]([-a-z0-9]{0,61}[a-z0-9])?$/;
/** What it points to consists of labels that may begin with a digit too (RFC 1123). */
const DNS_LABEL = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/;

interface ExternalNames {
  /** The Services that shall exist, by their names. */
  readonly services: ReadonlyMap<string, Service>;
  /** The names of the catalog that Kubernetes would refuse. */
  readonly invalid: ReadonlySet<string>;
}

/** Keeps an ExternalName Service in the release's namespace for each service of the catalog that does not come from Kubernetes. */
export async function syncToKubernetes(context: ControllerContext, clusterId: string): Promise<void> {
  const { servers, settings, logger } = context;
  const { namespace } = settings.release;
  const services = context.informers.of(SERVICES, { namespace });
  await services.synced;
  let wanted: ExternalNames | undefined;
  const queue = new WorkQueue(async (name) => {
    if (wanted !== undefined) await reconcile(wanted.services.get(name), services.get({ namespace, name }), context);
  }, context);
  services.onChange((current, previous) => queue.add((current ?? previous)?.metadata.name ?? ''));

  const filter = outsideInstances(clusterId);
  const lists = followServers('the services of the catalog', (query) => servers.catalog.services({ ...query, filter }), context);
  for await (const tagsByName of lists) {
    const before = wanted;
    wanted = externalNamesOf(tagsByName, settings);
    for (const name of wanted.invalid.difference(before?.invalid ?? new Set()))
      logger.warn('this service is not copied to Kubernetes, because its name is not valid for a Service', { service: name });
    const names = new Set(wanted.services.keys());
    const changed = before
      ? names.symmetricDifference(before.services)
      : [...names, ...services.list().map(({ metadata }) => metadata.name)];
    for (const name of changed) queue.add(name);
  }
}

/** Returns an ExternalName Service for each service of the catalog, except those with the tag of copies from Kubernetes. */
export function externalNamesOf(tagsByName: Readonly<Record<string, readonly string[]>>, settings: Settings): ExternalNames {
  const { syncCatalog, global, release } = settings;
  const labels = labelsOf(settings);
  const services = new Map<string, Service>();
  const invalid = new Set<string>();
  for (const [catalogName, tags] of Object.entries(tagsByName)) {
    if (tags.includes(syncCatalog.k8sTag)) continue;
    const label = catalogName.toLowerCase();
    const name = syncCatalog.k8sPrefix.toLowerCase() + label;
    if (!SERVICE_NAME.test(name) || !DNS_LABEL.test(label)) {
      invalid.add(catalogName);
      continue;
    }
    services.set(name, {
      metadata: { namespace: release.namespace, name, labels, annotations: { [`${GROUP}/service-sync`]: 'false' } },
      spec: { type: 'ExternalName', externalName: `${label}.service.${global.domain.toLowerCase()}` },
    });
  }
  return { services, invalid };
}

/** Whether this release made the Service as a copy. A person who changes its type or removes one of its labels takes it over. */
export function isExternalCopy({ metadata, spec }: Service, settings: Settings): boolean {
  return spec?.type === 'ExternalName' && Object.entries(labelsOf(settings)).every(([key, value]) => metadata.labels?.[key] === value);
}

/** Returns the filter that leaves out sidecars and gateways, the pods of the mesh, and all else that this cluster has registered. */
function outsideInstances(clusterId: string): string {
  return filterText`ServiceKind == "" and ServiceMeta["managed-by"] != ${MANAGER} and ServiceMeta[${CLUSTER_META}] != ${clusterId}`;
}

/** Each write fails when the Service is no longer the one that the informer has shown, so that a person's change is never lost. */
async function reconcile(wanted: Service | undefined, found: Service | undefined, context: ControllerContext): Promise<void> {
  const { kube, settings, events } = context;
  if (found === undefined) {
    if (wanted !== undefined) await kube.create(SERVICES, wanted);
    return;
  }
  const { resourceVersion = '' } = found.metadata;
  const externalName = wanted?.spec?.externalName;
  if (!isExternalCopy(found, settings)) {
    if (externalName !== undefined && externalName !== found.spec?.externalName)
      events.warn(SERVICES, found, 'NameInUse', `${externalName} is not copied to Kubernetes, because this Service has its name`);
  } else if (wanted === undefined) await kube.delete(SERVICES, found.metadata, resourceVersion);
  else if (externalName !== found.spec?.externalName)
    await kube.patch(SERVICES, found.metadata, { metadata: { resourceVersion }, spec: { externalName } });
}

function labelsOf(settings: Settings): Readonly<Record<string, string>> {
  return { ...releaseLabels(settings), consul: 'true' };
}
