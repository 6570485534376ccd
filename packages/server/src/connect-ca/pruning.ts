import { parseCertificate } from '@lictor/pki/internal';
import type { CaRoot } from '@lictor/protocol/internal';
import type { LeaderTaskDeps } from '../consensus/leader-task.ts';
import { CA_KEEP_ROOT, type CaRootFields, type KeepRootBody, leavesExpireAtMs } from '../fsm/commands/connect-ca.ts';
import { hasFeature } from '../fsm/features.ts';
import { signingIntermediateOf } from './chain.ts';
import { readCaConfig, readCaRoots, storeRoots } from './roots.ts';

/** The recorded time is this much later than the leaf's expiry, so that one log entry covers the leaves of the next hour. */
const RECORD_AHEAD_MS = 3600_000;

/** What is known of the leaves that retired roots have signed. */
export interface LeafLifetimes {
  /** The configured lifetime of a leaf, which may be shorter than that of earlier leaves. */
  readonly ttlMs: number;
  /** The time after which no leaf of a root is valid; 0 when none was recorded. */
  readonly expireAtMs: (rootId: string) => number;
}

/** Records that a root has a leaf that is valid until `notAfterMs`, so that no later leader removes the root before then. */
export async function keepRootUntil(rootId: string, notAfterMs: number, deps: LeaderTaskDeps): Promise<void> {
  const reader = deps.reader();
  if (notAfterMs <= leavesExpireAtMs(reader, rootId) || !hasFeature(reader, 'roots-outlive-leaves')) return;
  const body: KeepRootBody = { id: rootId, untilMs: Math.ceil(notAfterMs + RECORD_AHEAD_MS) };
  await deps.propose(CA_KEEP_ROOT, body);
}

/**
 * The roots that are still needed. A retired root is kept until its last recorded leaf has expired. It is also kept for twice the lifetime of a
 * leaf, as in Consul, because Consul and earlier versions record no leaves. The active root loses its expired cross-signed certificates.
 */
export function pruneRoots(roots: readonly CaRoot[], leaves: LeafLifetimes, nowMs: number): readonly CaRootFields[] {
  const isNeeded = ({ ID, Active, RotatedOutAt }: CaRoot): boolean =>
    Active || RotatedOutAt === undefined || nowMs <= Math.max(Date.parse(RotatedOutAt) + 2 * leaves.ttlMs, leaves.expireAtMs(ID));
  return roots.filter(isNeeded).map((root) => (root.Active ? withoutExpired(root, nowMs) : root));
}

/**
 * Removes roots that no leaf needs any more. While the configuration has `ForceWithoutCrossSigning`, by which an operator accepts failed
 * connections, recorded leaves do not count: a short `LeafCertTTL` then ends the trust in a stolen key within hours.
 * @returns The active root after that.
 */
export async function pruneCaRoots(leafTtlMs: number, deps: LeaderTaskDeps): Promise<CaRootFields | undefined> {
  const reader = deps.reader();
  const roots = readCaRoots(reader);
  const isForced = readCaConfig(reader)?.ForceWithoutCrossSigning === true;
  const expireAtMs = (id: string): number => (isForced ? 0 : leavesExpireAtMs(reader, id));
  const needed = pruneRoots(roots, { ttlMs: leafTtlMs, expireAtMs }, deps.clock.now());
  const isUnchanged = needed.length === roots.length && needed.every((root, position) => root === roots[position]);
  if (!isUnchanged) {
    const keptIds = new Set(needed.map((root) => root.ID));
    for (const root of roots) if (!keptIds.has(root.ID)) deps.logger.info('pruning old unused root CA', { id: root.ID });
    await storeRoots(needed, deps);
  }
  return needed.find((root) => root.Active);
}

/** An expired signing certificate stays, so that its expiry is still reported. */
function withoutExpired(root: CaRoot, nowMs: number): CaRootFields {
  const certs = root.IntermediateCerts ?? [];
  const signingPem = signingIntermediateOf(root);
  const valid = certs.filter((pem) => pem === signingPem || parseCertificate(pem).notAfterMs >= nowMs);
  if (valid.length === certs.length) return root;
  return { ...root, IntermediateCerts: valid.length === 0 ? null : valid };
}
