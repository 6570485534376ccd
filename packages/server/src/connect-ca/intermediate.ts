import { parseCertificate } from '@lictor/pki/internal';
import type { LeaderTaskDeps } from '../consensus/leader-task.ts';
import type { ActiveCa } from './activation.ts';
import { signingIntermediateOf, withSigningCert } from './chain.ts';
import { intermediateRenewalAtMs, isFromFuture, type RenewalOptions, signingLifeOf } from './expiry.ts';
import { readCaRoots, rfc3339, rotateRoots, storeRoots } from './roots.ts';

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
