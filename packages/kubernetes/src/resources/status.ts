import { isDeepStrictEqual } from 'node:util';
import { messageOf } from '@lictor/base';
import type { KubeDeps } from '../api/informer.ts';
import { isConflict, isNotFound } from '../api/kube-api.ts';
import { type Claimant, type Claimants, describeConflict } from './claims.ts';
import { type ResourceCondition, finalizerOf, REGISTRATIONS, type Resource, type ResourceStatus } from './kinds.ts';

/** The first four reasons are consul-k8s's. */
export type FailureReason =
  | 'ConsulAgentError'
  | 'ConsulPatchError'
  | 'ExternallyManagedConfigError'
  | 'MigrationFailedError'
  | 'KubernetesError'
  | 'PeeringDisabledError'
  | 'ValidationError';

/** What the condition `Synced` shall say. */
export type SyncResult =
  | {
      readonly isSynced: true;
      /** Whether this attempt has changed something at the servers. */
      readonly wasWritten: boolean;
      readonly reason?: 'ExternallyManagedConfig';
      readonly message?: string;
      readonly details?: Pick<ResourceStatus, 'secret' | 'latestPeeringVersion'>;
    }
  | { readonly isSynced: false; readonly reason: FailureReason; readonly message: string };

const MAX_MESSAGE_LENGTH = 2048;

export function failure(reason: FailureReason, ...messages: readonly string[]): SyncResult {
  return { isSynced: false, reason, message: messages.join('; ') };
}

export function syncedConditionOf({ status }: Resource): ResourceCondition | undefined {
  return status?.conditions?.find(({ type }) => type === 'Synced');
}

/** Returns the status that states a result, or undefined when the resource has it already. */
export function nextStatus({ kind, resource }: Claimant, result: SyncResult, now: string): ResourceStatus | undefined {
  const { status = {}, metadata } = resource;
  const before = syncedConditionOf(resource);
  const state = result.isSynced ? 'True' : 'False';
  const said = {
    status: state,
    ...(result.reason !== undefined && { reason: result.reason }),
    ...(result.message !== undefined && { message: result.message.slice(0, MAX_MESSAGE_LENGTH) }),
    lastTransitionTime: (before?.status === state ? before.lastTransitionTime : undefined) ?? now,
  };
  // The definitions of consul-k8s drop observedGeneration. If its absence moved the time, each write would lead to the next.
  const isNewGeneration = (status.observedGeneration ?? metadata.generation) !== metadata.generation;
  const hasSynced = result.isSynced && (result.wasWritten || isNewGeneration || before?.status !== 'True');
  const next: ResourceStatus = {
    ...status,
    conditions: (kind === REGISTRATIONS ? ['Synced', 'Registered'] : ['Synced']).map((type) => ({ type, ...said })),
    ...(metadata.generation !== undefined && { observedGeneration: metadata.generation }),
    ...(hasSynced && { lastSyncedTime: now }),
    ...(result.isSynced && result.details),
  };
  return isDeepStrictEqual(next, status) ? undefined : next;
}

/** Writes the finalizers and the status of resources. Each write fails with a conflict when the resource has changed since it was read. */
export class StatusWriter {
  readonly #deps: Pick<KubeDeps, 'kube' | 'clock'>;

  constructor(deps: Pick<KubeDeps, 'kube' | 'clock'>) {
    this.#deps = deps;
  }

  async report(claim: Claimant, result: SyncResult): Promise<void> {
    // Kubernetes keeps times in whole seconds.
    const now = new Date(this.#deps.clock.now()).toISOString().replace(/\.\d+Z$/, 'Z');
    const status = nextStatus(claim, result, now);
    if (status !== undefined) await this.#patch(claim, {}, status);
  }

  /** Gives a resource its finalizer, and returns it as it is then. Call this before anything is written for it. */
  async addFinalizer(claim: Claimant): Promise<Claimant> {
    const { finalizers = [] } = claim.resource.metadata;
    if (hasFinalizer(claim)) return claim;
    try {
      return await this.#patch(claim, { finalizers: [...finalizers, finalizerOf(claim.kind)] });
    } catch (error) {
      if (!isConflict(error)) await this.report(claim, failure('ConsulPatchError', `cannot add the finalizer: ${messageOf(error)}`));
      throw error;
    }
  }

  /** Lets resources that are being deleted go. */
  async removeFinalizers(claims: readonly Claimant[]): Promise<void> {
    for (const claim of claims.filter(hasFinalizer)) {
      await this.#patch(claim, { finalizers: claim.resource.metadata.finalizers?.filter((name) => name !== finalizerOf(claim.kind)) });
    }
  }

  /** Tells the duplicates of a holder why they have no effect, and lets those go that the holder has replaced. */
  async reportConflicts({ holder, duplicates, terminating }: Claimants): Promise<void> {
    if (holder === undefined) return;
    const result = failure('ExternallyManagedConfigError', describeConflict(holder.kind.kind, holder.resource));
    for (const duplicate of duplicates) await this.report(duplicate, result);
    await this.removeFinalizers(terminating);
  }

  async #patch({ kind, resource }: Claimant, metadata: object, status?: ResourceStatus): Promise<Claimant> {
    const patch = { metadata: { ...metadata, resourceVersion: resource.metadata.resourceVersion }, status };
    try {
      return { kind, resource: await this.#deps.kube.patch(kind, resource.metadata, patch, status && 'status') };
    } catch (error) {
      // The informer is about to report the deletion, which leads to a new attempt.
      if (isNotFound(error)) return { kind, resource };
      throw error;
    }
  }
}

export function hasFinalizer({ kind, resource }: Claimant): boolean {
  return resource.metadata.finalizers?.includes(finalizerOf(kind)) === true;
}
