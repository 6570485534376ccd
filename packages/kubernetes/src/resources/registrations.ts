import { createHash } from 'node:crypto';
import { filterText } from '@lictor/mesh/internal';
import { isSameName } from '@lictor/protocol/internal';
import type { CatalogService } from '@lictor/sdk';
import { WorkQueue } from '../api/work-queue.ts';
import { CLUSTER_META } from '../common/cluster-id.ts';
import type { ControllerContext } from '../common/context.ts';
import type { Claimant } from './claims.ts';
import { refusalOf } from './entry-reconciler.ts';
import { REGISTRATIONS, type Resource } from './kinds.ts';
import { type RegistrationSpec, readRegistration, serviceIdOf, toCatalogRegistration } from './registration-spec.ts';
import { failure, StatusWriter, syncedConditionOf, type SyncResult } from './status.ts';

/** The meta by which an instance names its resource, and the spec from which it was made. */
const RESOURCE_META = 'k8s-registration';
const SPEC_META = 'k8s-registration-digest';
/** The key of the search for instances whose resources have vanished. No resource can have this name. */
const SWEEP = '*';

/**
 * Keeps the instances of external services as the Registrations describe them. The catalog is not followed, because a monitor such as
 * consul-esm changes the checks of such instances, and may remove those that stay critical.
 */
export async function followRegistrations(clusterId: string, context: ControllerContext): Promise<void> {
  const { servers, settings, signal } = context;
  const resources = context.informers.of(REGISTRATIONS);
  await resources.synced;
  const status = new StatusWriter(context);

  /** Returns the instances of one resource, or else of all. */
  async function findInstances(name?: string): Promise<CatalogService[]> {
    const marked = name === undefined ? filterText`${RESOURCE_META} in ServiceMeta` : filterText`ServiceMeta[${RESOURCE_META}] == ${name}`;
    const options = { filter: [filterText`ServiceMeta[${CLUSTER_META}] == ${clusterId}`, marked].join(' and '), signal };
    const instances: CatalogService[] = [];
    for (const service of Object.keys((await servers.catalog.services(options)).value))
      instances.push(...(await servers.catalog.service(service, options)).value);
    return instances;
  }

  /** Removes the instances of a resource, apart from the one that the spec describes. */
  async function deregister(name: string, kept?: RegistrationSpec): Promise<void> {
    for (const { Node, ServiceID } of await findInstances(name)) {
      const isKept = kept !== undefined && isSameName(Node, kept.node) && isSameName(ServiceID, serviceIdOf(kept));
      if (!isKept) await servers.catalog.deregister({ Node, ServiceID }, { signal });
    }
  }

  /**
   * The instances of consul-k8s have no meta of their own, but their resources have been synced. That proves nothing for a resource that
   * has its instance elsewhere, or that has been refused a place since.
   */
  async function mayAdopt(resource: Resource): Promise<boolean> {
    if (resource.status?.lastSyncedTime === undefined || syncedConditionOf(resource)?.reason === 'ExternallyManagedConfigError')
      return false;
    return (await findInstances(resource.metadata.name)).length === 0;
  }

  /** Returns the meta of the instance at a spec's place, and whether the resource may replace that instance. */
  async function inspect(resource: Resource, spec: RegistrationSpec) {
    const { value: node } = await servers.catalog.node(spec.node, { signal });
    const instance = Object.values(node?.Services ?? {}).find(({ ID }) => isSameName(ID, serviceIdOf(spec)));
    const meta = instance?.Meta ?? {};
    const isOurs =
      meta[CLUSTER_META] === undefined
        ? instance !== undefined && (await mayAdopt(resource))
        : meta[CLUSTER_META] === clusterId && meta[RESOURCE_META] === resource.metadata.name;
    return { exists: instance !== undefined, isOurs, digest: meta[SPEC_META] };
  }

  async function register(resource: Resource, spec: RegistrationSpec): Promise<SyncResult> {
    const { name } = resource.metadata;
    const digest = createHash('sha256').update(JSON.stringify(spec)).digest('hex').slice(0, 16);
    const found = await inspect(resource, spec);
    if (found.exists && !found.isOurs)
      return failure(
        'ExternallyManagedConfigError',
        `spec.service.id: the node has an instance "${serviceIdOf(spec)}" that is not this resource's`,
      );
    const wasWritten = found.digest !== digest;
    if (wasWritten) {
      // The old checks go first: once the instance has the new digest, no later attempt looks at them.
      const checks = found.exists ? (await servers.health.node(spec.node, { signal })).value : [];
      for (const { Node, CheckID, ServiceID } of checks)
        if (isSameName(ServiceID, serviceIdOf(spec)) && CheckID !== spec.check?.checkId)
          await servers.catalog.deregister({ Node, CheckID }, { signal });
      const meta = { [CLUSTER_META]: clusterId, [RESOURCE_META]: name, [SPEC_META]: digest };
      await servers.catalog.register(toCatalogRegistration(spec, meta), { signal });
    }
    await deregister(name, spec);
    return { isSynced: true, wasWritten };
  }

  async function remove(resource: Resource, spec: RegistrationSpec | undefined): Promise<void> {
    if (spec !== undefined && (await inspect(resource, spec)).isOurs)
      await servers.catalog.deregister({ Node: spec.node, ServiceID: serviceIdOf(spec) }, { signal });
    await deregister(resource.metadata.name);
  }

  async function reportingFailure<T>(claim: Claimant, step: Promise<T>): Promise<T> {
    try {
      return await step;
    } catch (error) {
      if (!signal.aborted) await status.report(claim, failure('ConsulAgentError', refusalOf(error)));
      throw error;
    }
  }

  async function reconcile(name: string): Promise<void> {
    if (name === SWEEP) {
      const names = (await findInstances()).map(({ ServiceMeta }) => ServiceMeta?.[RESOURCE_META] ?? SWEEP);
      for (const found of names) if (found !== SWEEP) queue.add(found);
      return;
    }
    const resource = resources.get({ name });
    if (resource === undefined) return deregister(name);
    const claim = { kind: REGISTRATIONS, resource };
    const { value: spec, problems } = readRegistration(resource, settings.global.datacenter);
    if (resource.metadata.deletionTimestamp !== undefined) {
      await reportingFailure(claim, remove(resource, spec));
      return status.removeFinalizers([claim]);
    }
    if (problems !== undefined) return status.report(claim, failure('ValidationError', ...problems));
    const held = await status.addFinalizer(claim);
    const result = await reportingFailure(held, register(held.resource, spec));
    await status.report(held, result);
    // No watch tells when the place has become free, so the queue must try again.
    if (!result.isSynced) throw new Error(result.message);
  }

  const queue = new WorkQueue(reconcile, context);
  resources.onChange((_current, _previous, name) => queue.add(name));
  queue.add(SWEEP);
}
