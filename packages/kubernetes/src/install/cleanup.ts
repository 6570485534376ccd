import { sleep } from '@lictor/base';
import { isConflict, isNotFound, type KubeApi, type Selection } from '../api/kube-api.ts';
import {
  DEPLOYMENTS,
  type KubeObject,
  keyOf,
  LEASES,
  PODS,
  type ResourceType,
  resourceType,
  SECRETS,
  SERVICE_ACCOUNTS,
  SERVICES,
} from '../api/resources.ts';
import { GROUP, namesOf, releaseLabels } from '../common/names.ts';
import { CONTROLLER_NAME } from '../gateway/classes.ts';
import { EXPERIMENTAL_GROUP, GATEWAY_GROUP, type GatewayClass } from '../gateway/objects.ts';
import { isOwnObject } from '../gateway/workload.ts';
import { finalizerOf } from '../resources/kinds.ts';
import { isExternalCopy } from '../sync/to-kubernetes.ts';
import type { InstallDeps } from './setup.ts';

const INSTALLED_BY_LICTOR = `${GROUP}/installed-by=lictor`;
const POLL_MS = 250;

interface Definition extends KubeObject {
  readonly spec: {
    readonly group: string;
    readonly names: { readonly kind: string; readonly plural: string };
    readonly versions: readonly { readonly name: string; readonly served: boolean }[];
  };
}

const DEFINITIONS = resourceType<Definition>('apiextensions.k8s.io/v1', 'CustomResourceDefinition');
const GATEWAY_CLASSES = resourceType<GatewayClass>(`${GATEWAY_GROUP}/v1`, 'GatewayClass', 'gatewayclasses');
const MESHES = resourceType(`${EXPERIMENTAL_GROUP}/v1alpha1`, 'XMesh', 'xmeshes');
const JOBS = resourceType('batch/v1', 'Job');
const WEBHOOKS = ['Mutating', 'Validating'].map((kind) => resourceType('admissionregistration.k8s.io/v1', `${kind}WebhookConfiguration`));

/**
 * Removes what a release has created besides the objects of its chart. It runs before Helm deletes those, and may be repeated.
 *
 * The controller is stopped first. Otherwise it would put back what is removed here, and would answer the deletion of the custom resources
 * by deleting their config entries, which belong to the data that stays in the volumes.
 */
export async function cleanUp(deps: InstallDeps): Promise<void> {
  const { kube, settings } = deps;
  const { namespace, helmName } = settings.release;
  await stopController(deps);
  if (settings.connectInject.enabled) await releaseCustomResources(deps);
  const labelSelector = Object.entries(releaseLabels(settings))
    .map(([key, value]) => `${key}=${value}`)
    .join(',');
  // A Service that a person has taken over from catalog sync still has the labels of the release.
  await deleteAll(SERVICES, { labelSelector }, deps, (service) => isOwnObject(settings, service) || isExternalCopy(service, settings));
  for (const type of [DEPLOYMENTS, SERVICE_ACCOUNTS, GATEWAY_CLASSES, MESHES, SECRETS]) await deleteAll(type, { labelSelector }, deps);
  await removeGatewayApi(deps);
  await kube.delete(LEASES, { namespace, name: namesOf(settings).controller });
  // Helm leaves the Job of a hook that has failed.
  await deleteAll(JOBS, { namespace, labelSelector: `app=lictor,release=${helmName},component=setup` }, deps);
}

/**
 * Whether Helm's record says that it is uninstalling the release. A tool that knows no hooks, such as `kubectl apply`, starts their Jobs
 * with all other objects. The record is looked for in all namespaces, because Flux may keep it in another one than the release.
 */
export async function isUninstalling({ kube, settings }: InstallDeps): Promise<boolean> {
  const { items } = await kube.list(SECRETS, { labelSelector: `owner=helm,name=${settings.release.helmName},status=uninstalling` });
  return items.length > 0;
}

async function stopController({ kube, settings, clock, logger, signal }: InstallDeps): Promise<void> {
  const { namespace, helmName } = settings.release;
  const name = namesOf(settings).controller;
  // A webhook without its controller would refuse the writes that follow.
  for (const type of WEBHOOKS) await kube.delete(type, { name });
  await kube.delete(DEPLOYMENTS, { namespace, name });
  logger.info('waiting for the controller to end');
  for (;;) {
    const { items } = await kube.list(PODS, { namespace, labelSelector: `app=lictor,release=${helmName},component=controller` });
    // The timestamp is the end of a pod's grace period. The object of a pod on a lost node stays beyond it.
    if (items.every(({ metadata }) => Date.parse(metadata.deletionTimestamp ?? '') < clock.now())) return;
    await sleep(clock, POLL_MS, signal);
  }
}

async function releaseCustomResources({ kube, logger }: InstallDeps): Promise<void> {
  const { items: definitions } = await kube.list(DEFINITIONS);
  for (const { group, names, versions } of definitions.map(({ spec }) => spec)) {
    const version = versions.find(({ served }) => served);
    if (group !== GROUP || version === undefined) continue;
    const type = resourceType(`${group}/${version.name}`, names.kind, names.plural);
    const held = (await kube.list(type)).items.filter(({ metadata }) => metadata.finalizers?.includes(finalizerOf(type)));
    await Promise.all(held.map((object) => removeFinalizer(kube, type, object)));
    if (held.length > 0) logger.info('removed finalizers', { kind: type.kind, count: held.length });
  }
}

async function removeFinalizer(kube: KubeApi, type: ResourceType, { metadata }: KubeObject): Promise<void> {
  const finalizers = metadata.finalizers?.filter((finalizer) => finalizer !== finalizerOf(type));
  try {
    await kube.patch(type, metadata, { metadata: { resourceVersion: metadata.resourceVersion, finalizers } });
  } catch (error) {
    if (!isConflict(error) && !isNotFound(error)) throw error;
    const current = await kube.get(type, metadata);
    if (current !== undefined) await removeFinalizer(kube, type, current);
  }
}

/** Deletes the definitions of the Gateway API if Lictor has installed them, unless another controller has come to depend on them. */
async function removeGatewayApi(deps: InstallDeps): Promise<void> {
  const { kube, logger } = deps;
  const classes = (await kube.serves(GATEWAY_CLASSES)) ? (await kube.list(GATEWAY_CLASSES)).items : [];
  const foreign = classes.find(({ spec }) => spec.controllerName !== CONTROLLER_NAME);
  if (foreign !== undefined) {
    logger.info('the Gateway API stays, because another controller uses it', { class: foreign.metadata.name });
    return;
  }
  const { items } = await kube.list(DEFINITIONS, { labelSelector: INSTALLED_BY_LICTOR });
  for (const definition of items.filter(({ spec }) => spec.group === GATEWAY_GROUP)) await remove(DEFINITIONS, definition, deps);
}

async function deleteAll<T extends KubeObject>(
  type: ResourceType<T>,
  selection: Selection,
  deps: InstallDeps,
  isOwn: (object: T) => boolean = () => true,
): Promise<void> {
  if (!(await deps.kube.serves(type))) return;
  const { items } = await deps.kube.list(type, selection);
  await Promise.all(items.filter(isOwn).map((object) => remove(type, object, deps)));
}

async function remove(type: ResourceType, { metadata }: KubeObject, { kube, logger }: InstallDeps): Promise<void> {
  await kube.delete(type, metadata);
  logger.info('deleted', { kind: type.kind, name: keyOf(metadata) });
}
