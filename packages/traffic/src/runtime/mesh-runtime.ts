import { messageOf, type Timer } from '@lictor/base';
import type { Decision } from '@lictor/mesh/internal';
import type { CaRoots, IssuedCert, ProxySnapshot } from '@lictor/protocol/internal';
import { type AuthenticatedPeer, reauthenticate } from '../identity/authenticate.ts';
import { type Credentials, CredentialStore } from '../identity/credentials.ts';
import { type LeafHealth, leafHealth, usableCredentials } from '../identity/expiry.ts';
import { peerTrustOf } from '../identity/peer-trust.ts';
import { InboundRules, type InboundRulesDeps } from '../inbound/rules.ts';
import { Upstreams, type UpstreamsDeps } from '../outbound/upstreams.ts';
import { type OpenStream, StreamRegistry } from '../registry/registry.ts';

/** The decision on a connection whose bytes are not read as HTTP. */
export interface Admission {
  readonly allowed: boolean;
  /** Names the rule that has decided, in Consul's wording. */
  readonly reason: string;
  /** Absent when the intentions were not consulted, or when the agent has authorised the connection and counts it itself. */
  readonly decision?: Decision | undefined;
}

export interface MeshRuntimeDeps extends InboundRulesDeps, Pick<UpstreamsDeps, 'environment'> {
  /** Authorises callers while there is no snapshot. A sidecar needs this when its agent does not serve snapshots. */
  readonly admitWithoutSnapshot?: (peer: AuthenticatedPeer) => Admission | undefined;
}

/** The events that a runtime reports to the owners of listeners and of pooled connections. */
export interface RuntimeObserver {
  /** Called when the credentials have changed. Connections that were made with the former ones should take no further streams. */
  onCredentials?(credentials: Credentials): void;
  /** Called after the open streams have been checked against changed intentions. */
  onRevocation?(): void;
  /** Called when the ACL token is refused. `closesStreams` is false when open connections are left to end by themselves. */
  onSuspended?(closesStreams: boolean): void;
  onResumed?(): void;
}

/** The log line of a revocation. */
export const CLOSED_CONNECTIONS = 'closed open connections';
/** The reason that peers are given. The control plane's own reason names the token, so it goes only to the log. */
const TOKEN_REFUSED = 'the ACL token is refused';
/** The leaf's expiry is polled instead of timed, because it is a wall-clock time, and that clock jumps after the machine was suspended. */
const EXPIRY_CHECK_MS = 5000;

/**
 * The state of one service in the mesh: its credentials, its rules, its upstreams and its open connections. A sidecar, a gateway, each
 * service behind a terminating gateway and a program with the SDK have one each.
 *
 * 1. A runtime opens no listener and calls no agent. Its owner gives it snapshots, from any source, and tells it when the ACL token is
 *    refused.
 * 2. Runtimes share no state, so one process can hold many. Those that serve one service in several threads share their `counters`.
 * 3. The last snapshot stays in force until the next, through any outage. Only a rule, a removed root or a refused token closes
 *    connections.
 */
export class MeshRuntime {
  readonly credentials = new CredentialStore();
  readonly registry = new StreamRegistry();
  readonly rules: InboundRules;
  readonly upstreams: Upstreams;
  readonly #deps: MeshRuntimeDeps;
  readonly #isLive: boolean;
  readonly #allUpstreams: Upstreams[] = [];
  readonly #observers = new Set<RuntimeObserver>();
  #snapshot: ProxySnapshot | undefined;
  #credentialProblems: readonly string[] = [];
  #leafHealth: LeafHealth = 'valid';
  #expiryCheck: Timer | undefined;
  #isClosed = false;

  constructor(deps: MeshRuntimeDeps) {
    const { logger, revocation } = deps;
    this.#deps = deps;
    this.#isLive = revocation !== 'new-connections';
    this.rules = new InboundRules({ ...deps, logger: logger.named('inbound') });
    this.upstreams = this.createUpstreams();
  }

  /** The last snapshot. Undefined before the first one, and with an agent that does not serve snapshots. */
  get snapshot(): ProxySnapshot | undefined {
    return this.#snapshot;
  }

  /** Why parts of the last snapshot's certificates or TLS settings are not in use. */
  get credentialProblems(): readonly string[] {
    return this.#credentialProblems;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Creates a further set of upstreams, which its owner updates. It has this runtime's credentials, and closes with it. */
  createUpstreams(): Upstreams {
    const { clock, random, logger, environment, counters } = this.#deps;
    const credentials = (): Credentials | undefined => this.credentials.current;
    const { registry } = this;
    const upstreams = new Upstreams({ clock, random, environment, counters, logger: logger.named('upstream'), credentials, registry });
    this.#allUpstreams.push(upstreams);
    return upstreams;
  }

  /** Calls the observer until the returned function is called. */
  observe(observer: RuntimeObserver): () => void {
    this.#observers.add(observer);
    return () => void this.#observers.delete(observer);
  }

  /** Applies the parts of a snapshot that have changed, and closes the connections that it no longer allows. */
  update(snapshot: ProxySnapshot): void {
    if (this.#isClosed) return;
    const before = this.#snapshot;
    const { Mesh, Roots, Leaf, Inbound } = snapshot;
    const store = this.credentials;
    this.#snapshot = snapshot;
    this.rules.update(snapshot);
    this.upstreams.update(snapshot);
    this.#resume();
    this.#changeCredentials({
      'TLS settings': () => store.setMesh(Mesh),
      'roots of peers': () => store.setPeers(peerTrustOf(snapshot)),
      roots: () => store.setRoots(Roots),
      leaf: () => store.setLeaf(Leaf),
    });
    if (Inbound !== before?.Inbound) this.revokeDenied();
  }

  /** Sets the roots, for an agent that does not serve snapshots. */
  setRoots(roots: CaRoots): void {
    this.#changeCredentials({ roots: () => this.credentials.setRoots(roots) });
  }

  /**
   * Sets the leaf, for an agent that does not serve snapshots. This ends a suspension, because only a token with `service:write` gets a
   * leaf.
   */
  setLeaf(leaf: IssuedCert): void {
    this.#resume();
    this.#changeCredentials({ leaf: () => this.credentials.setLeaf(leaf) });
  }

  /** Returns the credentials for a new connection, or the reason why none may be opened. */
  usableCredentials(): Credentials | string {
    return usableCredentials(this.credentials.current, this.#deps.clock.now());
  }

  /** Authorises a connection that is not read as HTTP. Returns undefined while the intentions are not known. */
  admit(peer: AuthenticatedPeer): Admission | undefined {
    return this.#snapshot === undefined ? this.#deps.admitWithoutSnapshot?.(peer) : this.rules.admit(peer);
  }

  /**
   * Closes the inbound connections that the intentions now deny. HTTP connections stay open, because each request is authorised by itself.
   */
  revokeDenied(): void {
    if (!this.#isLive) return;
    this.#closeWhere(({ direction, isHttp, peer }) => {
      const admission = direction === 'inbound' && isHttp !== true ? this.admit(peer) : undefined;
      return admission?.allowed === false ? admission.reason : undefined;
    });
    for (const observer of this.#observers) observer.onRevocation?.();
  }

  /**
   * Stops all traffic until the next snapshot or leaf. The ACL token may no longer act for the service, although its leaf stays valid for
   * days.
   */
  suspend(reason: string): void {
    if (this.#isClosed) return;
    this.#deps.logger.error(`${TOKEN_REFUSED}: no connections until it has service:write`, { reason });
    this.registry.suspension = TOKEN_REFUSED;
    if (this.#isLive) this.registry.closeAll(TOKEN_REFUSED);
    for (const observer of this.#observers) observer.onSuspended?.(this.#isLive);
  }

  /** Closes all connections, and refuses later ones with the reason. */
  close(reason: string): void {
    this.#isClosed = true;
    this.#expiryCheck?.cancel();
    this.registry.suspension = reason;
    this.registry.closeAll(reason);
    for (const upstreams of this.#allUpstreams) upstreams.close();
    this.rules.close();
  }

  #resume(): void {
    if (this.registry.suspension !== TOKEN_REFUSED) return;
    this.registry.suspension = undefined;
    this.#deps.logger.info('the ACL token is accepted again');
    for (const observer of this.#observers) observer.onResumed?.();
  }

  /**
   * Applies each change separately. An unusable part keeps its former value and does not block the others, so that certificates stay
   * current.
   */
  #changeCredentials(changes: Readonly<Record<string, () => boolean>>): void {
    const { logger } = this.#deps;
    const before = this.credentials.current;
    const known = this.#credentialProblems;
    this.#credentialProblems = Object.entries(changes).flatMap(([part, change]) => {
      try {
        change();
        return [];
      } catch (thrown) {
        const error = messageOf(thrown);
        if (!known.includes(error)) logger.error(`failed to use new ${part}, keeping the former`, { error });
        return error;
      }
    });
    const { current } = this.credentials;
    if (current === undefined || current === before) return;
    this.#leafHealth = 'valid';
    for (const upstreams of this.#allUpstreams) upstreams.credentialsChanged();
    for (const observer of this.#observers) observer.onCredentials?.(current);
    if (before === undefined) return this.#watchExpiry();
    logger.debug('TLS identity changed', { uri: current.uri });
    if (this.#isLive) this.#revokeUntrusted(current);
  }

  /**
   * Verifies each peer again as of the time of its handshake. A removed root thus closes a connection, but a certificate's later expiry
   * does not.
   */
  #revokeUntrusted(credentials: Credentials): void {
    this.#closeWhere(({ peer, authenticatedMs }) => {
      const checked = reauthenticate(peer, credentials, authenticatedMs);
      return checked.ok ? undefined : `CA changed: ${checked.reason}`;
    });
  }

  #closeWhere(reasonToClose: (stream: OpenStream) => string | undefined): void {
    for (const { direction, peerUri, reason, count } of this.registry.closeWhere(reasonToClose))
      this.#deps.logger.named(direction).warn(CLOSED_CONNECTIONS, { client: peerUri, connections: count, reason });
  }

  #watchExpiry(): void {
    const { clock, logger } = this.#deps;
    this.#expiryCheck = clock.setTimer(EXPIRY_CHECK_MS, () => {
      this.#watchExpiry();
      const { current } = this.credentials;
      const health = current === undefined ? 'valid' : leafHealth(current, clock.now());
      if (current === undefined || health === this.#leafHealth) return;
      this.#leafHealth = health;
      const fields = { uri: current.uri, expires: new Date(current.notAfterMs).toISOString() };
      if (health === 'overdue') logger.warn('certificate should have been renewed', fields);
      if (health === 'expired') logger.error('certificate expired: refusing new connections', fields);
    });
  }
}
