import {
  type CommonCaConfig,
  findSignerFault,
  findSignerProblem,
  parseCertificate,
  parseCommonCaConfig,
  trustDomainOf,
} from '@lictor/pki/internal';
import { type CaRoot, LictorError, rejected } from '@lictor/protocol/internal';
import type { LeaderTaskDeps } from '../consensus/leader-task.ts';
import {
  CA_SET_CONFIG,
  CA_SET_ROOTS_AND_CONFIG,
  type CaConfigFields,
  type CaRootFields,
  caRootsIndex,
  type SetConfigBody,
  type SetRootsAndConfigBody,
} from '../fsm/commands/connect-ca.ts';
import { signingIntermediateOf, withCrossSigned, withSigningCert } from './chain.ts';
import { fromPkiError } from './errors.ts';
import { intermediateRenewalAtMs, isFromFuture, type RenewalOptions, signingLifeOf } from './expiry.ts';
import type { GuardedProvider } from './guarded-provider.ts';
import type { CaProviders } from './providers.ts';
import { createCaRoot, readActiveRoot, readCaConfig, readCaRoots, rfc3339, rotateRoots, storeRoots, withNewline } from './roots.ts';
import { checkSettingsApply } from './unused-settings.ts';

/** The CA that signs leaves. It is replaced as a whole, so that a leaf never gets the chain of another root. */
export interface ActiveCa {
  readonly provider: GuardedProvider;
  readonly root: CaRootFields;
  readonly common: CommonCaConfig;
  readonly trustDomain: string;
}

/** A configured provider that does not sign yet, and the configuration to store for it. */
export interface CandidateCa {
  readonly provider: GuardedProvider;
  readonly config: CaConfigFields;
  readonly common: CommonCaConfig;
}

export interface Activation {
  readonly index: number;
  readonly ca: ActiveCa;
  /** False when only the configuration has changed, and not the root. */
  readonly isRotated: boolean;
}

export interface ActivationOptions {
  /** The provider of the active root; undefined when there is none yet. */
  readonly old: GuardedProvider | undefined;
  /** Rotate the root without a cross-signed certificate: services that know only the old root will refuse new leaves. */
  readonly withoutCrossSigning: boolean;
}

/**
 * Makes a candidate the active CA. If it has the active root, its configuration and its signing certificate are stored. Otherwise the old
 * provider cross-signs the new root, and one command stores roots and configuration.
 * @throws LictorError or PkiError, after which only the provider's own records may have changed
 */
export async function activateCa(candidate: CandidateCa, options: ActivationOptions, deps: LeaderTaskDeps): Promise<Activation> {
  const { provider, config, common } = candidate;
  const trustDomain = trustDomainOf(config.ClusterID);
  const rootPem = await rootBundleOf(provider);
  const signingPem = await provider.activeLeafSigningCert();
  checkSettingsApply({ config, configKeys: provider.configKeys, rootPem, signingPem }, deps);
  const reader = deps.reader();
  const configIndex = readCaConfig(reader)?.ModifyIndex ?? 0;
  const activeRow = readActiveRoot(reader);
  const fresh = createCaRoot(rootPem, config.Provider, config.ClusterID);
  const isRotated = activeRow?.ID !== fresh.ID;
  if (isRotated) refuseUnusableRoot(rootPem, signingPem, trustDomain, deps.clock.now());
  const crossSigned = activeRow !== undefined && isRotated ? await crossSign(rootPem, activeRow, options, deps) : [];
  const root = withSigningCert(isRotated ? withCrossSigned(fresh, crossSigned) : activeRow, signingPem);
  const ca = { provider, root, common, trustDomain };
  if (root === activeRow) {
    const body: SetConfigBody = { config, configIndex };
    return { index: (await deps.propose(CA_SET_CONFIG, body)).index, ca, isRotated };
  }
  const roots = rotateRoots(readCaRoots(reader), root, deps.clock.now());
  const body: SetRootsAndConfigBody = { config, configIndex, roots, rootsIndex: caRootsIndex(reader) };
  return { index: (await deps.propose(CA_SET_ROOTS_AND_CONFIG, body)).index, ca, isRotated };
}

/** Only a new root is checked, because the leader must be able to load an active one in order to replace it. */
function refuseUnusableRoot(rootPem: string, signingPem: string, trustDomain: string, nowMs: number): void {
  const problem = findSignerProblem(rootPem, trustDomain, nowMs);
  if (problem !== undefined) throw rejected(`the new root cannot sign certificates for the mesh: ${problem}`);
  const fault = findSignerFault(signingPem, trustDomain);
  if (fault !== undefined) throw rejected(`the new intermediate cannot sign certificates for the mesh: ${fault}`);
}

async function crossSign(
  rootPem: string,
  activeRow: CaRoot,
  { old, withoutCrossSigning }: ActivationOptions,
  deps: LeaderTaskDeps,
): Promise<readonly string[]> {
  if (withoutCrossSigning) {
    deps.logger.warn('ForceWithoutCrossSigning set, CA reconfiguration skipping cross-signing');
    return [];
  }
  // No service trusts an expired root, so a cross-signed certificate has no use.
  if (Date.parse(activeRow.NotAfter) < deps.clock.now()) {
    deps.logger.warn('active root has expired, CA reconfiguration skipping cross-signing', { id: activeRow.ID });
    return [];
  }
  if (old === undefined) throw new LictorError('unavailable', 'CA is uninitialized and unable to cross-sign a new root: provider is nil');
  if (!old.supportsCrossSigning()) {
    throw rejected(
      'The current CA Provider does not support cross-signing. You can try again with ForceWithoutCrossSigningSet ' +
        'but this may cause disruption - see documentation for more.',
    );
  }
  return [await old.crossSign(parseCertificate(rootPem))];
}

/** The provider's root, followed by the certificates above it. */
async function rootBundleOf(provider: GuardedProvider): Promise<string> {
  const rootPem = withNewline(await provider.generateRoot());
  const chain = (await provider.rootChain()).trim();
  return chain === '' ? rootPem : rootPem + withNewline(chain);
}

/**
 * Creates a provider and configures it, which validates `config`. A provider that fails is stopped.
 * @throws LictorError with Consul's message
 */
export async function createCandidate(
  providers: CaProviders,
  config: CaConfigFields,
  datacenter: string,
  leadership: AbortSignal,
): Promise<CandidateCa> {
  let provider: GuardedProvider;
  try {
    provider = providers.create(config.Provider, leadership);
  } catch (thrown) {
    throw fromPkiError(thrown, 'could not initialize provider: ');
  }
  try {
    await provider.configure({ clusterId: config.ClusterID, datacenter, config: config.Config, state: config.State });
    return { provider, config: { ...config, State: provider.state() }, common: parseCommonCaConfig(config.Config) };
  } catch (thrown) {
    provider.stop();
    throw fromPkiError(thrown, 'error configuring provider: ');
  }
}

/** Puts a signing certificate into the chain of the active root, unless it is there already. @returns The CA with that root. */
export async function storeSigningCert(ca: ActiveCa, signingPem: string, deps: LeaderTaskDeps): Promise<ActiveCa> {
  const root = withSigningCert(ca.root, signingPem);
  if (root !== ca.root) await storeRoots(rotateRoots(readCaRoots(deps.reader()), root, deps.clock.now()), deps);
  return { ...ca, root };
}

/** Has the provider replace an intermediate that is due, or not valid yet. @returns The CA with the intermediate that signs afterwards. */
export async function renewIntermediateIfDue(before: ActiveCa, options: RenewalOptions, deps: LeaderTaskDeps): Promise<ActiveCa> {
  if (signingIntermediateOf(before.root) === undefined) return before;
  // The provider may have another intermediate already: from a renewal that could not be stored, or from its operator.
  const ca = await storeSigningCert(before, await before.provider.activeLeafSigningCert(), deps);
  const nowMs = deps.clock.now();
  const isDue = nowMs >= intermediateRenewalAtMs(ca.root, ca.common.leafCertTtlMs, options);
  if (!isDue && !isFromFuture(signingLifeOf(ca.root), nowMs)) return ca;
  const renewedPem = await ca.provider.renewIntermediate();
  if (renewedPem === null) return ca;
  const renewed = await storeSigningCert(ca, renewedPem, deps);
  deps.logger.info('generated new intermediate certificate', { expiration: rfc3339(parseCertificate(renewedPem).notAfterMs) });
  return renewed;
}
