import { doneWithin } from '@lictor/base';
import type { Authorizer } from '@lictor/mesh';
import type { IngressPlace } from '@lictor/mesh/internal';
import { BuiltinCaProvider, type CaProvider, type CaProviderFactory, parseCsr } from '@lictor/pki';
import { BUILTIN_PROVIDER, trustDomainOf } from '@lictor/pki/internal';
import { type CaConfiguration, type CaConfigurationRequest, LictorError, type Random, type Timer } from '@lictor/protocol';
import { sameContent, sameValue } from '../fsm/catalog/same-content.ts';
import { CA_SET_CONFIG, type CaConfigFields, type SetConfigBody } from '../fsm/commands/connect-ca.ts';
import type { LeaderTask, LeaderTaskDeps } from '../consensus/leader-task.ts';
import { noLeader } from '../consensus/errors.ts';
import { dnsNamesOf } from '../queries/edge-gateways.ts';
import { activateCa, type Activation, type ActiveCa, type CandidateCa, createCandidate } from './activation.ts';
import { bootstrapCaConfig, restoreKey } from './config.ts';
import { fromPkiError } from './errors.ts';
import { clearExpiry, isRenewalDue, pruneCaRoots, readActiveRoot, readCaConfig, reportExpiry } from './roots.ts';
import { authorizeIdentity, type IssuedLeaf, issueLeaf } from './leaf.ts';
import { createReplicatedCaStore } from './replicated-store.ts';
import { SigningLimiter } from './signing-limiter.ts';

export interface ConnectCaConfig extends IngressPlace {
  readonly datacenter: string;
  /** The agent's `connect.ca_provider` and `ca_config`; null for the built-in provider with Consul's defaults. */
  readonly caConfig: CaConfigurationRequest | null;
}

export interface ConnectCaDeps extends LeaderTaskDeps {
  readonly random: Random;
}

const MAINTENANCE_INTERVAL_MS = 3600_000;
const FIRST_RETRY_MS = 1000;
const MAX_RETRY_MS = 256_000;
/** How long a request to sign waits while a new leader initialises the CA. */
const READY_WAIT_MS = 500;

/**
 * The certificate authority of the mesh, which runs on the leader.
 *
 * 1. Changes of roots or configuration run one at a time. Signing runs at the same time, always with one consistent `ActiveCa`.
 * 2. All decisions follow from the replicated state, so that the next leader makes the same ones.
 * 3. After `stop`, work in progress may finish, but no longer changes the active CA.
 */
export class ConnectCa implements LeaderTask {
  readonly #config: ConnectCaConfig;
  readonly #deps: ConnectCaDeps;
  readonly #factories: ReadonlyMap<string, CaProviderFactory>;
  readonly #limiter: SigningLimiter;
  readonly #mutex = new Mutex();
  #active: ActiveCa | undefined;
  /** Counts starts and stops, so that work from an earlier leadership has no effect on this one. */
  #term = 0;
  #isRunning = false;
  #starting: Promise<void> = Promise.resolve();
  #timer: Timer | undefined;

  constructor(config: ConnectCaConfig, deps: ConnectCaDeps, providers?: ReadonlyMap<string, CaProviderFactory>) {
    this.#config = config;
    this.#deps = deps;
    this.#limiter = new SigningLimiter(deps.clock);
    const builtin: CaProviderFactory = () => new BuiltinCaProvider({ ...deps, store: createReplicatedCaStore(deps) });
    this.#factories = providers ?? new Map([[BUILTIN_PROVIDER, builtin]]);
  }

  start(): Promise<void> {
    if (this.#isRunning) return this.#starting;
    this.#isRunning = true;
    this.#starting = this.#initialize(++this.#term, FIRST_RETRY_MS);
    return this.#starting;
  }

  stop(): void {
    if (!this.#isRunning) return;
    this.#isRunning = false;
    this.#term++;
    this.#timer?.cancel();
    this.#active?.provider.stop();
    this.#active = undefined;
    clearExpiry(this.#deps);
  }

  /**
   * Stores a configuration, and rotates the root when the configuration needs a new one.
   * @returns The log index of the change.
   * @throws LictorError with Consul's message
   */
  configure(request: CaConfigurationRequest): Promise<number> {
    return this.#exclusive((term) => this.#configure(request, term));
  }

  /**
   * Signs a certificate request in PEM, if the caller's token allows its identity.
   * @throws LictorError `invalid-argument`, `permission-denied`, `rate-limited`, `unavailable` or `rejected`
   */
  async sign(csrPem: string, authorizer: Authorizer): Promise<IssuedLeaf> {
    const { trustDomain, common } = await this.#ready();
    try {
      const csr = parseCsr(csrPem);
      const ingressNames = (service: string) => dnsNamesOf(this.#deps.reader(), service, this.#config);
      const id = authorizeIdentity(csr, authorizer, { trustDomain, datacenter: this.#config.datacenter, ingressNames });
      // The CA is read again after the wait, because the root may have been rotated.
      return await this.#limiter.run(common, () => issueLeaf(this.#requireActive(), csr, id, this.#deps));
    } catch (thrown) {
      throw fromPkiError(thrown);
    }
  }

  async #initialize(term: number, retryMs: number): Promise<void> {
    try {
      await this.#mutex.run(() => this.#bootstrap(term));
      if (term === this.#term) this.#arm(MAINTENANCE_INTERVAL_MS, () => this.#runMaintenance(term));
    } catch (error) {
      if (term !== this.#term) return;
      this.#deps.logger.error('Failed to initialize Connect CA', { error: fromPkiError(error) });
      this.#arm(retryMs, () => this.#initialize(term, Math.min(retryMs * 2, MAX_RETRY_MS)));
    }
  }

  async #bootstrap(term: number): Promise<void> {
    // `configure` may have initialised the CA before this ran.
    if (this.#active !== undefined || term !== this.#term) return;
    const stored = readCaConfig(this.#deps.reader());
    const config = stored ?? bootstrapCaConfig(this.#config.caConfig, this.#deps.random);
    const candidate = await this.#candidate(config, config.State);
    const root = stored === undefined ? undefined : readActiveRoot(this.#deps.reader());
    if (root === undefined) {
      // The configuration comes first, because the root contains the cluster id.
      if (stored === undefined) await this.#storeConfig(candidate.config);
      this.#adopt(term, await this.#activate(candidate, undefined, false));
    } else {
      const rootPem = await candidate.provider.generateRoot();
      if (rootPem.trim() !== root.RootCert.trim()) {
        throw new LictorError('rejected', `stored CA root ${JSON.stringify(root.ID)} is not the root of its provider`);
      }
      if (!sameValue(candidate.config.State, config.State)) await this.#storeConfig(candidate.config);
      const ca = { provider: candidate.provider, root, common: candidate.common, trustDomain: trustDomainOf(config.ClusterID) };
      this.#adopt(term, { index: 0, ca, isRotated: false });
    }
    this.#deps.logger.info('initialized primary datacenter CA with provider', { provider: config.Provider });
  }

  async #storeConfig(config: CaConfigFields): Promise<void> {
    const body: SetConfigBody = { config, configIndex: readCaConfig(this.#deps.reader())?.ModifyIndex ?? 0 };
    await this.#deps.propose(CA_SET_CONFIG, body);
  }

  async #configure(request: CaConfigurationRequest, term: number): Promise<number> {
    const reader = this.#deps.reader();
    const found = readCaConfig(reader);
    const stored: CaConfigFields = found ?? bootstrapCaConfig(this.#config.caConfig, this.#deps.random);
    const isSameProvider = request.Provider === stored.Provider;
    if (Object.keys(request.State).length > 0 && !sameContent(request.State, stored.State ?? {})) {
      throw new LictorError('rejected', 'CA Provider State is read-only');
    }
    const config: CaConfigFields = {
      Provider: request.Provider,
      Config: restoreKey(request.Config, stored.Config),
      State: isSameProvider ? stored.State : null,
      ForceWithoutCrossSigning: request.ForceWithoutCrossSigning,
      ClusterID: stored.ClusterID,
    };
    if (this.#active !== undefined && isSameProvider && sameValue(config.Config, stored.Config)) return reader.appliedIndex;
    const candidate = await this.#candidate(config, config.State);
    if (found === undefined) await this.#storeConfig(candidate.config);
    const { index, isRotated } = await this.#switch(candidate, request.ForceWithoutCrossSigning, term);
    this.#deps.logger.info(isRotated ? 'CA rotated to new root under provider' : 'CA provider config updated', {
      provider: config.Provider,
    });
    return index;
  }

  /** Activates a candidate, and cleans up the provider that is not active afterwards. */
  async #switch(candidate: CandidateCa, withoutCrossSigning: boolean, term: number): Promise<Activation> {
    const old = this.#active?.provider;
    let activation: Activation;
    try {
      activation = await this.#activate(candidate, old, withoutCrossSigning);
    } catch (thrown) {
      await this.#cleanupCandidate(candidate.provider);
      throw fromPkiError(thrown);
    }
    this.#adopt(term, activation);
    if (activation.isRotated && old !== undefined) await this.#cleanup(old);
    return activation;
  }

  #activate(candidate: CandidateCa, old: CaProvider | undefined, withoutCrossSigning: boolean): Promise<Activation> {
    return activateCa(candidate, { old, withoutCrossSigning }, this.#deps);
  }

  #candidate(config: CaConfigFields, state: CaConfiguration['State']): Promise<CandidateCa> {
    return createCandidate(this.#factories, config, state, this.#config.datacenter);
  }

  /** Cleans up a candidate that was not activated, unless it has the active root: cleaning up would delete the key of that root. */
  async #cleanupCandidate(provider: CaProvider): Promise<void> {
    const active = readActiveRoot(this.#deps.reader());
    const rootPem = await provider.generateRoot().catch(() => undefined);
    if (rootPem !== undefined && rootPem.trim() !== active?.RootCert.trim()) await this.#cleanup(provider);
  }

  async #cleanup(provider: CaProvider): Promise<void> {
    try {
      await provider.cleanup();
    } catch (error) {
      this.#deps.logger.warn('failed to clean up old provider', { error });
    }
    provider.stop();
  }

  #adopt(term: number, { ca }: Activation): void {
    if (term !== this.#term) {
      ca.provider.stop();
      return;
    }
    this.#active = ca;
    reportExpiry(ca.root, this.#deps);
  }

  async #runMaintenance(term: number): Promise<void> {
    try {
      await this.#mutex.run(async () => {
        if (term === this.#term && this.#active !== undefined) await this.#maintain(this.#active, term);
      });
    } catch (error) {
      this.#deps.logger.error('error pruning CA roots', { error });
    }
    if (term === this.#term) this.#arm(MAINTENANCE_INTERVAL_MS, () => this.#runMaintenance(term));
  }

  async #maintain(ca: ActiveCa, term: number): Promise<void> {
    const root = (await pruneCaRoots(ca.common.leafCertTtlMs, this.#deps)) ?? ca.root;
    this.#adopt(term, { index: 0, ca: { ...ca, root }, isRotated: false });
    const notAfterMs = Date.parse(root.NotAfter);
    const lifetimeMs = notAfterMs - Date.parse(root.NotBefore);
    if (isRenewalDue(lifetimeMs, notAfterMs - this.#deps.clock.now(), ca.common.leafCertTtlMs)) await this.#renew(ca, term);
  }

  /** Rotates to a new root with the same configuration. */
  async #renew(ca: ActiveCa, term: number): Promise<void> {
    const state = ca.provider.renewalState();
    const config = readCaConfig(this.#deps.reader());
    // Without cross-signing, services with the old and the new root would refuse each other, so an operator has to rotate such a root.
    if (state === null || config === undefined || !ca.provider.supportsCrossSigning()) return;
    const candidate = await this.#candidate(config, state);
    await this.#switch(candidate, false, term);
    this.#deps.logger.info('root certificate was about to expire and has been renewed', { provider: config.Provider });
  }

  async #exclusive<Value>(task: (term: number) => Promise<Value>): Promise<Value> {
    const term = this.#term;
    if (!this.#isRunning) throw noLeader();
    return this.#mutex.run(() => task(term));
  }

  async #ready(): Promise<ActiveCa> {
    if (this.#active === undefined) await doneWithin(this.#deps.clock, READY_WAIT_MS, this.#starting);
    return this.#requireActive();
  }

  #requireActive(): ActiveCa {
    if (this.#active !== undefined) return this.#active;
    throw new LictorError('unavailable', 'CA is uninitialized and unable to sign certificates yet: provider is nil');
  }

  #arm(delayMs: number, run: () => Promise<void>): void {
    this.#timer = this.#deps.clock.setTimer(delayMs, () => void run());
  }
}

/** Runs one task at a time, in the order of the calls. */
class Mutex {
  #tail: Promise<unknown> = Promise.resolve();

  run<Value>(task: () => Promise<Value>): Promise<Value> {
    const result = this.#tail.then(task);
    this.#tail = result.catch(() => undefined);
    return result;
  }
}
