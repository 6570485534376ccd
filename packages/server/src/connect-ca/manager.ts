import { type Backoff, backoffMs, doneWithin, oneAtATime, sameValue, type Steps, type Timer } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import type { Authorizer, IngressPlace } from '@lictor/mesh/internal';
import { BUILTIN_PROVIDER, type LeafSigningRequest, parseCsr, type RawCaConfig, trustDomainOf } from '@lictor/pki/internal';
import { type CaConfiguration, type CaConfigurationRequest, LictorError, rejected } from '@lictor/protocol/internal';
import { noLeader } from '../consensus/errors.ts';
import type { LeaderTask } from '../consensus/leader-task.ts';
import { sameContent } from '../fsm/catalog/rows.ts';
import { CA_SET_CONFIG, type CaConfigFields, type SetConfigBody } from '../fsm/commands/connect-ca.ts';
import { dnsNamesOf } from '../queries/edge-gateways.ts';
import {
  activateCa,
  type Activation,
  type ActiveCa,
  type CandidateCa,
  createCandidate,
  renewIntermediateIfDue,
  storeSigningCert,
} from './activation.ts';
import { bootstrapCaConfig } from './config.ts';
import { fromPkiError } from './errors.ts';
import {
  clearExpiry,
  intermediateRenewalAtMs,
  isFromFuture,
  latestLifeOf,
  replacesFutureRoot,
  reportExpiry,
  rootLifeOf,
  rootRenewalAtMs,
  setExpiryGauges,
} from './expiry.ts';
import type { GuardedProvider } from './guarded-provider.ts';
import { authorizeIdentity, type IssuedLeaf, issueLeaf } from './leaf.ts';
import { CaProviders, type CaProvidersDeps } from './providers.ts';
import { keepRootUntil, pruneCaRoots } from './pruning.ts';
import { isSameCertificate, readActiveRoot, readCaConfig } from './roots.ts';
import { hideCaSecrets, restoreCaSecrets } from './secrets.ts';
import { SigningLimiter } from './signing-limiter.ts';

/** What has started a run of the maintenance. */
type RenewalTrigger = 'new-leader' | 'new-config' | 'timer' | 'future-certificate';

export interface ConnectCaConfig extends IngressPlace {
  readonly datacenter: string;
  /** The agent's `connect.ca_provider` and `ca_config`; null for the built-in provider with Consul's defaults. */
  readonly caConfig: CaConfigurationRequest | null;
}

const MAINTENANCE_INTERVAL_MS = 3600_000;
const MAINTENANCE_BACKOFF: Backoff = { firstMs: 5000, maxMs: 600_000 };
const INITIALIZE_BACKOFF: Backoff = { firstMs: 1000, maxMs: 256_000 };
/** The pause between renewals of a certificate from the future, which change nothing while the provider's clock is ahead. */
const FUTURE_BACKOFF: Backoff = { firstMs: 5000, maxMs: MAINTENANCE_INTERVAL_MS };
/** How long the leader's later tasks, and the start of a single server, wait for a provider other than the built-in one. */
const START_WAIT_MS = 2000;
/** How long a request to sign waits while a new leader initialises the CA. */
const READY_WAIT_MS = 500;

/**
 * The certificate authority of the mesh, which runs on the leader.
 *
 * 1. Changes of roots or configuration run one at a time. Signing runs at the same time, always with one consistent `ActiveCa`.
 * 2. All decisions follow from the replicated state, so that the next leader makes the same ones.
 * 3. `stop` aborts the calls of providers, and work that was in progress no longer changes the active CA.
 */
export class ConnectCa implements LeaderTask {
  readonly #config: ConnectCaConfig;
  readonly #deps: CaProvidersDeps;
  readonly #providers: CaProviders;
  readonly #limiter: SigningLimiter;
  readonly #requests: SliceQueue;
  readonly #inTurn = oneAtATime();
  #active: ActiveCa | undefined;
  /** Exists from `start` until `stop` aborts it, so that work from an earlier leadership has no effect on this one. */
  #leadership: AbortController | undefined;
  #initializing: Promise<void> = Promise.resolve();
  #timer: Timer | undefined;
  #futureRenewals = { count: 0, nextAtMs: 0 };

  constructor(config: ConnectCaConfig, deps: CaProvidersDeps) {
    this.#config = config;
    this.#deps = deps;
    this.#limiter = new SigningLimiter(deps.clock);
    this.#requests = new SliceQueue(deps.clock);
    this.#providers = new CaProviders(deps);
  }

  async start(): Promise<void> {
    if (this.#leadership === undefined) {
      this.#leadership = new AbortController();
      this.#initializing = this.#initialize(this.#leadership.signal, 0);
    }
    const provider = (readCaConfig(this.#deps.reader()) ?? this.#config.caConfig)?.Provider ?? '';
    if (provider === '' || provider === BUILTIN_PROVIDER) await this.#initializing;
    else await doneWithin(this.#deps.clock, START_WAIT_MS, this.#initializing);
  }

  stop(): void {
    if (this.#leadership === undefined) return;
    // After this error the caller's server repeats the call on the next leader.
    this.#leadership.abort(noLeader());
    this.#leadership = undefined;
    this.#timer?.cancel();
    this.#active?.provider.stop();
    this.#active = undefined;
    clearExpiry(this.#deps);
  }

  /** Returns a provider's configuration with its secrets hidden. It also works on a follower. */
  publicConfig({ Provider, Config }: Pick<CaConfiguration, 'Provider' | 'Config'>): RawCaConfig {
    return hideCaSecrets(Config, this.#providers.secretKeysOf(Provider));
  }

  /**
   * Stores a configuration, and rotates the root when the configuration needs a new one.
   * @returns The log index of the change.
   * @throws LictorError with Consul's message
   */
  async configure(request: CaConfigurationRequest): Promise<number> {
    if (this.#leadership === undefined) throw noLeader();
    const leadership = this.#leadership.signal;
    return this.#exclusive(leadership, () => this.#configure(request, leadership));
  }

  /**
   * Signs a certificate request in PEM, if the caller's token allows its identity.
   * @throws LictorError `invalid-argument`, `permission-denied`, `rate-limited`, `unavailable`, `deadline-exceeded` or `rejected`
   */
  async sign(csrPem: string, authorizer: Authorizer): Promise<IssuedLeaf> {
    const { trustDomain, common, root } = await this.#ready();
    this.#renewIfFromFuture(root);
    try {
      const { csr, id } = await this.#requests.runNow(this.#verify(csrPem, authorizer, trustDomain));
      // The CA is read again after the wait, because the root may have been rotated.
      return await this.#limiter.run(common, () => issueLeaf(this.#requireActive(), csr, id, this.#deps));
    } catch (thrown) {
      throw fromPkiError(thrown);
    }
  }

  /** Each step takes a fifth of a millisecond, and all agents send their requests together after a restart. */
  *#verify(csrPem: string, authorizer: Authorizer, trustDomain: string): Steps<LeafSigningRequest> {
    const csr = parseCsr(csrPem);
    yield;
    const ingressNames = (service: string) => dnsNamesOf(this.#deps.reader(), service, this.#config);
    return { csr, id: authorizeIdentity(csr, authorizer, { trustDomain, datacenter: this.#config.datacenter, ingressNames }) };
  }

  /** No timer notices that a clock was set back, but agents then ask for new leaves. */
  #renewIfFromFuture(root: ActiveCa['root']): void {
    const { clock, random } = this.#deps;
    const { count, nextAtMs } = this.#futureRenewals;
    if (this.#leadership === undefined || clock.monotonic() < nextAtMs) return;
    if (isFromFuture(latestLifeOf(root), clock.now())) {
      this.#futureRenewals = { count: count + 1, nextAtMs: clock.monotonic() + backoffMs(FUTURE_BACKOFF, count + 1, random) };
      void this.#runMaintenance(this.#leadership.signal, 0, 'future-certificate');
    } else this.#futureRenewals = { count: 0, nextAtMs: 0 };
  }

  async #initialize(leadership: AbortSignal, failures: number): Promise<void> {
    try {
      await this.#exclusive(leadership, () => this.#bootstrap(leadership));
      // Renewals do not wait, because the cluster may have been down, or may change its leader more often than once an hour. Nothing is pruned
      // yet, so that stored or restored roots open as they were, and a wrong clock at the start removes none.
      void this.#runMaintenance(leadership, 0, 'new-leader');
    } catch (error) {
      if (leadership.aborted) return;
      this.#deps.logger.error('Failed to initialize Connect CA', { error: fromPkiError(error) });
      reportExpiry(this.#deps);
      const pauseMs = backoffMs(INITIALIZE_BACKOFF, failures + 1, this.#deps.random);
      this.#schedule(leadership, pauseMs, () => this.#initialize(leadership, failures + 1));
    }
  }

  async #bootstrap(leadership: AbortSignal): Promise<void> {
    // `configure` may have initialised the CA before this ran.
    if (this.#active !== undefined) return;
    const stored = readCaConfig(this.#deps.reader());
    const config = stored ?? bootstrapCaConfig(this.#config.caConfig, this.#deps.random);
    const candidate = await this.#candidate(config, leadership);
    try {
      this.#adopt(leadership, await this.#load(candidate, stored));
    } catch (thrown) {
      candidate.provider.stop();
      throw thrown;
    }
    this.#deps.logger.info('initialized primary datacenter CA with provider', { provider: config.Provider });
  }

  /** Returns the CA of a new leader: with the stored root, or with the first root of the cluster. */
  async #load(candidate: CandidateCa, stored: CaConfiguration | undefined): Promise<ActiveCa> {
    // The configuration comes first, because the root contains the cluster id.
    if (stored === undefined) await this.#storeConfig(candidate.config);
    const root = readActiveRoot(this.#deps.reader());
    if (stored === undefined || root === undefined) {
      return (await activateCa(candidate, { old: undefined, withoutCrossSigning: false }, this.#deps)).ca;
    }
    const rootPem = await candidate.provider.generateRoot();
    if (!isSameCertificate(rootPem, root.RootCert)) {
      throw rejected(`stored CA root ${JSON.stringify(root.ID)} is not the root of its provider`);
    }
    if (!sameValue(candidate.config.State, stored.State)) await this.#storeConfig(candidate.config);
    const { provider, common } = candidate;
    const ca = { provider, root, common, trustDomain: trustDomainOf(stored.ClusterID) };
    return storeSigningCert(ca, await provider.activeLeafSigningCert(), this.#deps);
  }

  async #storeConfig(config: CaConfigFields): Promise<void> {
    const body: SetConfigBody = { config, configIndex: readCaConfig(this.#deps.reader())?.ModifyIndex ?? 0 };
    await this.#deps.propose(CA_SET_CONFIG, body);
  }

  async #configure(request: CaConfigurationRequest, leadership: AbortSignal): Promise<number> {
    const reader = this.#deps.reader();
    const found = readCaConfig(reader);
    const stored: CaConfigFields = found ?? bootstrapCaConfig(this.#config.caConfig, this.#deps.random);
    const isSameProvider = request.Provider === stored.Provider;
    if (Object.keys(request.State).length > 0 && !sameContent(request.State, stored.State ?? {})) {
      throw rejected('CA Provider State is read-only');
    }
    const config: CaConfigFields = {
      Provider: request.Provider,
      // Another provider does not get the stored secrets, because it may show them or send them elsewhere.
      Config: isSameProvider
        ? restoreCaSecrets(request.Config, stored.Config, this.#providers.secretKeysOf(stored.Provider))
        : request.Config,
      State: isSameProvider ? stored.State : null,
      ForceWithoutCrossSigning: request.ForceWithoutCrossSigning,
      ClusterID: stored.ClusterID,
    };
    if (this.#active !== undefined && isSameProvider && sameValue(config.Config, stored.Config)) {
      if (config.ForceWithoutCrossSigning !== stored.ForceWithoutCrossSigning) await this.#storeConfig(config);
      return this.#deps.reader().appliedIndex;
    }
    const candidate = await this.#candidate(config, leadership);
    const { index, isRotated } = await this.#switch(candidate, request.ForceWithoutCrossSigning, leadership);
    this.#deps.logger.info(isRotated ? 'CA rotated to new root under provider' : 'CA provider config updated', {
      provider: config.Provider,
    });
    // Other lifetimes or a root near its end can make a renewal due.
    void this.#runMaintenance(leadership, 0, 'new-config');
    return index;
  }

  /** Activates a candidate, and disposes of the provider that is not active afterwards. */
  async #switch(candidate: CandidateCa, withoutCrossSigning: boolean, leadership: AbortSignal): Promise<Activation> {
    const old = this.#active?.provider;
    let activation: Activation;
    try {
      if (readCaConfig(this.#deps.reader()) === undefined) await this.#storeConfig(candidate.config);
      await this.#keepRootForEarlierLeaves();
      activation = await activateCa(candidate, { old, withoutCrossSigning }, this.#deps);
    } catch (thrown) {
      const error = fromPkiError(thrown);
      // A command with an unknown outcome may still be committed, and the next leader then needs the candidate's key.
      if (error.code === 'outcome-unknown') candidate.provider.stop();
      else await this.#dispose(candidate.provider, leadership);
      throw error;
    }
    this.#adopt(leadership, activation.ca);
    if (old !== undefined) await this.#dispose(old, leadership);
    return activation;
  }

  /** Covers the leaves that Consul or an earlier version has signed, before a new configuration replaces their lifetime. */
  async #keepRootForEarlierLeaves(): Promise<void> {
    if (this.#active === undefined) return;
    await keepRootUntil(this.#active.root.ID, this.#deps.clock.now() + this.#active.common.leafCertTtlMs, this.#deps);
  }

  #candidate(config: CaConfigFields, leadership: AbortSignal): Promise<CandidateCa> {
    return createCandidate(this.#providers, config, this.#config.datacenter, leadership);
  }

  /** Stops a provider. It is cleaned up first when its root is known not to be the active one, because cleaning up deletes the root's key. */
  async #dispose(provider: GuardedProvider, leadership: AbortSignal): Promise<void> {
    const activePem = readActiveRoot(this.#deps.reader())?.RootCert;
    try {
      const hasOtherRoot = provider.rootPem !== undefined && (activePem === undefined || !isSameCertificate(provider.rootPem, activePem));
      if (hasOtherRoot && !leadership.aborted) await provider.cleanup();
    } catch (error) {
      this.#deps.logger.warn('failed to clean up old provider', { error });
    }
    provider.stop();
  }

  #adopt(leadership: AbortSignal, ca: ActiveCa): void {
    if (leadership.aborted) {
      ca.provider.stop();
      return;
    }
    this.#active = ca;
    setExpiryGauges(ca.root, this.#deps);
  }

  /** Runs once an hour, and sooner when a renewal is due or has failed. `failures` counts the runs in a row that have failed. */
  async #runMaintenance(leadership: AbortSignal, failures: number, trigger: RenewalTrigger): Promise<void> {
    try {
      await this.#exclusive(leadership, () => this.#maintain(leadership, trigger));
      this.#scheduleMaintenance(leadership);
    } catch (error) {
      if (leadership.aborted) return;
      this.#deps.logger.error('failed to renew or prune the certificates of the CA', { error: fromPkiError(error) });
      const pauseMs = backoffMs(MAINTENANCE_BACKOFF, failures + 1, this.#deps.random);
      this.#schedule(leadership, pauseMs, () => this.#runMaintenance(leadership, failures + 1, trigger));
    }
    if (!leadership.aborted) reportExpiry(this.#deps);
  }

  /** A renewal that is overdue after a run is one that the provider cannot make, so it does not bring the next run forward. */
  #scheduleMaintenance(leadership: AbortSignal): void {
    const nowMs = this.#deps.clock.now();
    const delaysMs = this.#renewalTimesMs().map((atMs) => Math.ceil(atMs - nowMs));
    const delayMs = Math.min(MAINTENANCE_INTERVAL_MS, ...delaysMs.filter((each) => each > 0));
    this.#schedule(leadership, delayMs, () => this.#runMaintenance(leadership, 0, 'timer'));
  }

  #renewalTimesMs(): readonly number[] {
    if (this.#active === undefined) return [];
    const { root, common } = this.#active;
    return [rootRenewalAtMs(rootLifeOf(root), common.leafCertTtlMs), intermediateRenewalAtMs(root, common.leafCertTtlMs)];
  }

  /** The intermediate comes first: it expires sooner, and so must not wait for a root whose renewal fails. */
  async #maintain(leadership: AbortSignal, trigger: RenewalTrigger): Promise<void> {
    const before = this.#requireActive();
    const { leafCertTtlMs } = before.common;
    const root = trigger === 'new-leader' ? undefined : await pruneCaRoots(leafCertTtlMs, this.#deps);
    const pruned = { ...before, root: root ?? before.root };
    this.#adopt(leadership, pruned);
    const ca = await renewIntermediateIfDue(pruned, { hasNewConfig: trigger === 'new-config' }, this.#deps);
    this.#adopt(leadership, ca);
    const [life, nowMs] = [rootLifeOf(ca.root), this.#deps.clock.now()];
    const isTooNew = trigger === 'future-certificate' && replacesFutureRoot(life, nowMs);
    if (isTooNew || nowMs >= rootRenewalAtMs(life, leafCertTtlMs)) await this.#renewRoot(ca, leadership);
  }

  /** Rotates to a new root with the same configuration. */
  async #renewRoot(ca: ActiveCa, leadership: AbortSignal): Promise<void> {
    const state = ca.provider.renewalState();
    const config = readCaConfig(this.#deps.reader());
    // Without cross-signing, services with the old and the new root would refuse each other, so an operator has to rotate such a root.
    if (state === null || config === undefined || !ca.provider.supportsCrossSigning()) return;
    const candidate = await this.#candidate({ ...config, State: state }, leadership);
    await this.#switch(candidate, false, leadership);
    const reason = isFromFuture(rootLifeOf(ca.root), this.#deps.clock.now()) ? 'was not valid yet' : 'was about to expire';
    this.#deps.logger.info(`root certificate ${reason} and has been renewed`, { provider: config.Provider });
  }

  /** Runs a change of roots or configuration after the earlier ones, unless the leadership has ended by then. */
  #exclusive<Value>(leadership: AbortSignal, task: () => Promise<Value>): Promise<Value> {
    return this.#inTurn(() => {
      leadership.throwIfAborted();
      return task();
    });
  }

  async #ready(): Promise<ActiveCa> {
    if (this.#active === undefined) await doneWithin(this.#deps.clock, READY_WAIT_MS, this.#initializing);
    return this.#requireActive();
  }

  #requireActive(): ActiveCa {
    if (this.#active !== undefined) return this.#active;
    throw new LictorError('unavailable', 'CA is uninitialized and unable to sign certificates yet: provider is nil');
  }

  /** Replaces the one task that waits for its time. */
  #schedule(leadership: AbortSignal, delayMs: number, run: () => Promise<void>): void {
    if (leadership.aborted) return;
    this.#timer?.cancel();
    this.#timer = this.#deps.clock.setTimer(delayMs, () => void run());
  }
}
