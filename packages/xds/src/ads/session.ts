import { LictorError } from '@lictor/protocol/internal';
import type { ResourceKind } from '../proto/index.ts';
import { Subscription } from './subscription.ts';
import type { Accepted, AdsRequest, AdsResponse, AdsVariant, EncodedResource, EncodedResources, Rejection } from './types.ts';

const PUSH_ORDER = ['secrets', 'clusters', 'endpoints', 'listeners', 'routes', 'filters'] as const;
const ACCESS_KINDS = ['secrets', 'filters'] as const;
const CHILD_KINDS: Partial<Record<ResourceKind, ResourceKind>> = { clusters: 'endpoints', listeners: 'routes' };
/**
 * Limits the names and versions that match no resource, as all do until the first update. A gateway that resumes 10,000 resources of each
 * kind stays below this.
 */
const MAX_UNKNOWN_MIB = 24;

/**
 * One stream of the aggregated discovery service, without I/O. It takes requests and resources, and returns responses in
 * make-before-break order (https://www.envoyproxy.io/docs/envoy/latest/api-docs/xds_protocol).
 *
 * 1. Only access rules are sent before the first `update`, so a proxy keeps what it has while the agent knows nothing.
 * 2. Secrets, clusters and endpoints wait for no other kind. Envoy acknowledges a cluster only when it has its endpoints and secrets.
 * 3. A listener, route or filter waits until the proxy has the clusters that it names, and for no others. Filters wait together, because the
 *    intentions in one filter depend on the JWTs that another has verified.
 * 4. The endpoints of a changed cluster and the routes of a changed listener are sent again, because Envoy waits for them to warm it.
 * 5. Clusters are removed when the proxy has accepted all listeners, routes and filters; endpoints and secrets after that.
 * 6. Filters are never removed. Connections of a former listener still pass them, and the proxy gives them up when the last one has ended.
 * 7. A listener with intentions is sent after the secrets of its update. Otherwise a denied TCP caller could connect to the new listener
 *    under the old rules, and no drain would end that connection.
 */
export class AdsSession {
  readonly #of: Readonly<Record<ResourceKind, Subscription>>;
  #hasResources = false;
  #hasAccessRules = false;
  #sharesRoutes = false;
  #sentCount = 0;

  constructor(variant: AdsVariant) {
    this.#of = {
      secrets: new Subscription('secrets', variant),
      clusters: new Subscription('clusters', variant),
      endpoints: new Subscription('endpoints', variant),
      listeners: new Subscription('listeners', variant),
      routes: new Subscription('routes', variant),
      filters: new Subscription('filters', variant),
    };
  }

  /** @returns whether the request is the ACK or NACK of a response. @throws LictorError `too-large` */
  receive(request: AdsRequest): boolean {
    const isAnswer = this.#of[request.kind].receive(request);
    if (this.unknownBytes() > MAX_UNKNOWN_MIB * 2 ** 20) {
      throw new LictorError('too-large', `a stream may have ${MAX_UNKNOWN_MIB} MiB of names and versions that do not exist`);
    }
    return isAnswer;
  }

  /** The size of the names and versions that the proxy has sent, and that no present resource has. */
  unknownBytes(): number {
    return PUSH_ORDER.reduce((sum, kind) => sum + this.#of[kind].unknownBytes(), 0);
  }

  /** @param sharesRoutes whether one resource has the routes of unrelated services, as in an ingress or API gateway */
  update(resources: EncodedResources, { sharesRoutes = false } = {}): void {
    this.#sharesRoutes = sharesRoutes;
    this.#hasResources = true;
    for (const kind of PUSH_ORDER) this.#of[kind].available = resources[kind] ?? new Map();
  }

  /** Adds secrets and filters until the next update, for the listeners that the proxy has to keep. */
  addAccessRules(resources: EncodedResources): void {
    this.#hasAccessRules = true;
    for (const kind of ACCESS_KINDS) this.#of[kind].available = new Map([...this.#of[kind].available, ...(resources[kind] ?? [])]);
  }

  /** Says what has become of the listeners of the last update that enforce intentions. */
  inboundState(): 'accepted' | 'rejected' | 'pending' {
    const { listeners } = this.#of;
    const inbound = [...listeners.available.values()].filter(({ hasIntentions }) => hasIntentions);
    if (inbound.some(({ name }) => listeners.isRejected(name))) return 'rejected';
    return inbound.every(({ name, version }) => listeners.versionOf(name) === version) ? 'accepted' : 'pending';
  }

  /** Sends these listeners in place of the rejected ones of the last update. */
  substituteListeners({ listeners }: EncodedResources): void {
    this.#of.listeners.substitute(listeners);
  }

  /** Sends the rejected resources again, because the cause may have been temporary, such as a port that was in use. */
  retry(): void {
    for (const { kind, names } of this.rejections()) this.#of[kind].forceResend(names);
  }

  /** The responses that can be sent now. The caller sends all of them, in this order. */
  takeResponses(): AdsResponse[] {
    if (!this.#hasResources && !this.#hasAccessRules) return [];
    return (this.#hasResources ? PUSH_ORDER : ACCESS_KINDS).flatMap((kind) => this.#respond(kind) ?? []);
  }

  accepted(): Accepted[] {
    return PUSH_ORDER.filter((kind) => this.#of[kind].isAsked).map((kind) => this.#of[kind].accepted());
  }

  rejections(): Rejection[] {
    return PUSH_ORDER.flatMap((kind) => this.#of[kind].rejections());
  }

  /** True when the proxy has accepted all of the last update. */
  isCurrent(): boolean {
    return this.#hasResources && this.#hasMovedTraffic() && PUSH_ORDER.every((kind) => this.#of[kind].isCurrent());
  }

  #respond(kind: ResourceKind): AdsResponse | undefined {
    const subscription = this.#of[kind];
    if (!subscription.canSend) return undefined;
    const due = subscription.due();
    const ready = due.filter((resource) => !this.#lacksCluster(kind, resource) && !this.#lacksSecret(resource));
    const isComplete = ready.length === due.length;
    if (!isComplete && (subscription.expectsAll || kind === 'filters')) return undefined;
    const obsolete = subscription.obsolete();
    const removed = obsolete.length > 0 && isComplete && this.#mayRemove(kind) ? obsolete : [];
    const response = subscription.send(ready, removed, String(this.#sentCount + 1));
    if (response === undefined) return undefined;
    this.#sentCount += 1;
    const childKind = CHILD_KINDS[kind];
    if (childKind !== undefined) {
      const replaced = response.resources.filter(({ name, version }) => subscription.versionOf(name) !== version);
      this.#of[childKind].forceResend(replaced.flatMap(({ children }) => children));
      this.#of.filters.forceResend(replaced.flatMap(({ filters = [] }) => filters));
    }
    return response;
  }

  #lacksCluster(kind: ResourceKind, resource: EncodedResource): boolean {
    if (kind !== 'listeners' && kind !== 'routes' && kind !== 'filters') return false;
    const { clusters, routes } = this.#of;
    const lacking = resource.clusters.filter(
      (name) => clusters.available.has(name) && clusters.wants(name) && clusters.versionOf(name) === '',
    );
    // A working route is not replaced by one to a rejected cluster, unless that is only a mirror. Listeners and filters cannot wait like
    // that, because they carry the intentions. Neither can shared routes, because one service would stop the updates of all others.
    const keepsRoute = kind === 'routes' && !this.#sharesRoutes && routes.versionOf(resource.name) !== '';
    return lacking.some((name) => !clusters.isRejected(name) || (keepsRoute && !resource.mirrors?.includes(name)));
  }

  #lacksSecret({ hasIntentions }: EncodedResource): boolean {
    return hasIntentions === true && this.#of.secrets.hasBacklog();
  }

  #mayRemove(kind: ResourceKind): boolean {
    // A new listener may need the port of an obsolete one, so the addition and the removal go into one response.
    if (kind === 'listeners') return true;
    if (kind === 'filters' || !this.#hasMovedTraffic()) return false;
    const { clusters } = this.#of;
    return kind === 'clusters' || kind === 'routes' || (clusters.isCurrent() && clusters.obsolete().length === 0);
  }

  /** True when no listener, route or filter of an earlier update takes new traffic. */
  #hasMovedTraffic(): boolean {
    const { listeners, routes, filters } = this.#of;
    if (!listeners.isAsked || listeners.obsolete().length > 0 || ![listeners, routes, filters].every((kind) => kind.isCurrent()))
      return false;
    // A listener that has not yet asked for its routes and filters is still warming, and its previous version still takes the traffic.
    const hasAsked = (kind: Subscription, names: readonly string[] = []): boolean =>
      names.every((name) => kind.wants(name) || !kind.available.has(name));
    const isWarm = (listener: EncodedResource): boolean => hasAsked(routes, listener.children) && hasAsked(filters, listener.filters);
    return listeners.available.values().every((listener) => !listeners.wants(listener.name) || isWarm(listener));
  }
}
