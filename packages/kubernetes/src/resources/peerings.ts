import { createHash } from 'node:crypto';
import type { Peering } from '@lictor/protocol/internal';
import { isConflict, KubeError } from '../api/kube-api.ts';
import { type KubeSecret, type ObjectName, SECRETS } from '../api/resources.ts';
import { WorkQueue } from '../api/work-queue.ts';
import { CLUSTER_META } from '../common/cluster-id.ts';
import type { ControllerContext } from '../common/context.ts';
import { followServers } from '../common/follow-servers.ts';
import { GROUP, releaseLabels } from '../common/names.ts';
import { byAge } from '../pods/objects.ts';
import { type Claimant, Claims } from './claims.ts';
import { refusalOf } from './entry-reconciler.ts';
import { PEERING_ACCEPTORS, PEERING_KINDS, type Resource } from './kinds.ts';
import { PEERING_VERSION, type PeeringRequest, readPeering } from './peering-spec.ts';
import { failure, StatusWriter, type SyncResult } from './status.ts';

/** The label of a Secret with a token. The controller follows such Secrets, and writes and deletes no other. */
const TOKEN_LABEL = `${GROUP}/peering-token`;
/** A token works only once, so a dialled peering records in its meta which one it has used. */
const TOKEN_META = 'k8s-token-digest';
const DISABLED = failure('PeeringDisabledError', 'peering is switched off: set the value global.peering.enabled of the chart to true');

/** A Secret does not allow the next step. */
class SecretError extends Error {}

/** Keeps the peerings as the PeeringAcceptors and PeeringDialers describe them. Each has the name of its resource. */
export async function followPeerings(clusterId: string, context: ControllerContext): Promise<void> {
  const { informers, servers, settings } = context;
  const sources = PEERING_KINDS.map((kind) => ({ kind, resources: informers.of(kind) }));
  await Promise.all(sources.map(({ resources }) => resources.synced));
  const claims = new Claims();
  const reconciler = new PeeringReconciler(claims, clusterId, context);
  const queue = new WorkQueue((name) => reconciler.reconcile(name), context);
  for (const { kind, resources } of sources) claims.follow(kind, resources, nameOf, (name) => queue.add(name));
  if (!settings.global.peering.enabled) return;

  const refresh = (namespace?: string): void => {
    for (const { resources } of sources) for (const resource of resources.list(namespace)) queue.add(nameOf(resource));
  };
  const secrets = informers.of(SECRETS, { labelSelector: `${TOKEN_LABEL}=true`, trim: ({ metadata }) => ({ metadata }) });
  secrets.onChange((current, previous) => refresh((current ?? previous)?.metadata.namespace));
  for await (const peerings of followServers('the peerings', (options) => servers.peering.list(options), context)) {
    refresh();
    for (const { Name, Meta } of peerings) if (Meta?.[CLUSTER_META] === clusterId) queue.add(Name);
  }
}

class PeeringReconciler {
  readonly #claims: Claims;
  readonly #clusterId: string;
  readonly #context: ControllerContext;
  readonly #status: StatusWriter;

  constructor(claims: Claims, clusterId: string, context: ControllerContext) {
    this.#claims = claims;
    this.#clusterId = clusterId;
    this.#context = context;
    this.#status = new StatusWriter(context);
  }

  async reconcile(name: string): Promise<void> {
    const claimants = this.#claims.of(name);
    const { holder, terminating } = claimants;
    await this.#status.reportConflicts(claimants);
    if (!this.#context.settings.global.peering.enabled)
      return holder === undefined ? this.#status.removeFinalizers(terminating) : this.#status.report(holder, DISABLED);
    if (holder === undefined) return this.#reportingFailure(terminating, () => this.#remove(name, terminating));
    const { value: request, problems } = readPeering(holder.resource);
    if (problems !== undefined) return this.#status.report(holder, failure('ValidationError', ...problems));
    const held = await this.#status.addFinalizer(holder);
    return this.#reportingFailure([held], async () => this.#status.report(held, await this.#ensure(held, request)));
  }

  async #reportingFailure(claims: readonly Claimant[], step: () => Promise<void>): Promise<void> {
    try {
      await step();
    } catch (error) {
      if (isConflict(error) || this.#context.signal.aborted) throw error;
      const reason = error instanceof SecretError || error instanceof KubeError ? 'KubernetesError' : 'ConsulAgentError';
      for (const claim of claims) await this.#status.report(claim, failure(reason, refusalOf(error)));
      throw error;
    }
  }

  async #remove(name: string, terminating: readonly Claimant[]): Promise<void> {
    const { servers, signal } = this.#context;
    const peering = await this.#readPeering(name);
    if (peering !== undefined && this.#isOurs(peering, terminating)) await servers.peering.delete(name, { signal });
    for (const { kind, resource } of terminating) if (kind === PEERING_ACCEPTORS) await this.#deleteToken(recordedSecretOf(resource));
    await this.#status.removeFinalizers(terminating);
  }

  async #ensure(claim: Claimant, request: PeeringRequest): Promise<SyncResult> {
    const { name, namespace } = claim.resource.metadata;
    const peering = await this.#readPeering(name);
    if (peering !== undefined && !this.#isOurs(peering, [claim]))
      return failure('ExternallyManagedConfigError', `a peering named "${name}" exists, and this cluster has not made it`);
    const secret = await this.#context.kube.get(SECRETS, { namespace, name: request.secret.name });
    const isAcceptor = claim.kind === PEERING_ACCEPTORS;
    const wasWritten = await (isAcceptor
      ? this.#accept(claim.resource, request, peering, secret)
      : this.#dial(claim.resource, request, peering, secret));
    const { resourceVersion } = (isAcceptor ? undefined : secret?.metadata) ?? {};
    const details = {
      secret: { ...request.secret, ...(resourceVersion !== undefined && { resourceVersion }) },
      ...(request.version !== undefined && {
        latestPeeringVersion: Math.max(request.version, claim.resource.status?.latestPeeringVersion ?? 0),
      }),
    };
    return { isSynced: true, wasWritten, details };
  }

  /** Sees to it that the Secret has a token of the peering, and returns whether that took a new one. */
  async #accept(
    resource: Resource,
    request: PeeringRequest,
    peering: Peering | undefined,
    secret: KubeSecret | undefined,
  ): Promise<boolean> {
    const { kube, servers, settings, signal } = this.#context;
    const { name, key } = request.secret;
    const { namespace = '' } = resource.metadata;
    if (secret !== undefined && !holdsToken(secret))
      throw new SecretError(`spec.peer.secret.name: the Secret "${name}" exists, and lacks the label ${TOKEN_LABEL}=true`);
    const owner = this.#firstPeerWithSecret({ namespace, name });
    if (owner !== undefined && owner !== nameOf(resource))
      throw new SecretError(`spec.peer.secret.name: the Secret "${name}" is for the token of the peer "${owner}": choose another name`);
    const recorded = recordedSecretOf(resource);
    if (recorded?.name !== name) await this.#deleteToken(recorded);
    // The Secret itself says which version it has, because the status may be older than the Secret.
    const issued = Number(secret?.metadata.annotations?.[PEERING_VERSION] ?? resource.status?.latestPeeringVersion ?? -1);
    if (peering !== undefined && secret?.data?.[key] !== undefined && (request.version ?? -1) <= issued) return false;
    // If the new token cannot be stored, that of a former peering must not pass for it.
    if (peering === undefined && secret !== undefined) await kube.delete(SECRETS, { namespace, name });
    const token = await servers.peering.generateToken(
      { PeerName: nameOf(resource), Meta: { [CLUSTER_META]: this.#clusterId } },
      { signal },
    );
    const labels = { ...releaseLabels(settings), [TOKEN_LABEL]: 'true' };
    const annotations = request.version === undefined ? {} : { [PEERING_VERSION]: String(request.version) };
    await kube.apply(SECRETS, { metadata: { namespace, name, labels, annotations }, data: { [key]: btoa(token) } });
    return true;
  }

  /** Sees to it that the peering was established with the Secret's token, and returns whether that took a call. */
  async #dial(resource: Resource, request: PeeringRequest, peering: Peering | undefined, secret: KubeSecret | undefined): Promise<boolean> {
    const { servers, signal } = this.#context;
    const { name, key } = request.secret;
    const encoded = secret?.data?.[key];
    if (secret === undefined) throw new SecretError(`spec.peer.secret.name: the Secret "${name}" does not exist`);
    if (encoded === undefined) throw new SecretError(`spec.peer.secret.key: the Secret "${name}" has no key "${key}"`);
    const token = atob(encoded).trim();
    const digest = createHash('sha256').update(token).digest('hex');
    const used = peering?.Meta?.[TOKEN_META];
    // consul-k8s records only the version of the Secret that it has used.
    const isUsed = used === undefined ? resource.status?.secret?.resourceVersion === secret.metadata.resourceVersion : used === digest;
    if (peering !== undefined && isUsed) return false;
    const Meta = { [CLUSTER_META]: this.#clusterId, [TOKEN_META]: digest };
    await servers.peering.establish({ PeerName: nameOf(resource), PeeringToken: token, Meta }, { signal });
    return true;
  }

  /** A Secret has the token of one peer, because a cluster that got another peer's token would get that peer's exports and intentions. */
  #firstPeerWithSecret({ namespace, name }: ObjectName): string | undefined {
    const resources = PEERING_KINDS.flatMap((kind) => this.#context.informers.of(kind).list(namespace));
    return resources.sort(byAge).find((resource) => readPeering(resource).value?.secret.name === name)?.metadata.name;
  }

  /** Returns a peering unless it is being deleted. */
  async #readPeering(name: string): Promise<Peering | undefined> {
    const { value } = await this.#context.servers.peering.get(name, { signal: this.#context.signal });
    return value?.State === 'DELETING' ? undefined : value;
  }

  /** The peerings of consul-k8s have no meta, but their resources have recorded a Secret. */
  #isOurs({ Meta }: Peering, claims: readonly Claimant[]): boolean {
    const clusterId = Meta?.[CLUSTER_META];
    return clusterId === undefined
      ? claims.some(({ resource }) => recordedSecretOf(resource) !== undefined)
      : clusterId === this.#clusterId;
  }

  async #deleteToken(name: ObjectName | undefined): Promise<void> {
    const { kube } = this.#context;
    const secret = name && (await kube.get(SECRETS, name));
    if (secret !== undefined && holdsToken(secret)) await kube.delete(SECRETS, secret.metadata);
  }
}

function nameOf({ metadata }: Resource): string {
  return metadata.name;
}

function recordedSecretOf({ metadata: { namespace }, status }: Resource): ObjectName | undefined {
  return status?.secret?.name ? { namespace, name: status.secret.name } : undefined;
}

function holdsToken({ metadata }: KubeSecret): boolean {
  return metadata.labels?.[TOKEN_LABEL] === 'true';
}
