import { parseCertificate } from '@lictor/pki';
import { certificateFingerprint, colonHex, keyInfo } from '@lictor/pki/internal';
import type { CaConfiguration, CaRoot } from '@lictor/protocol';
import { createPublicKey } from 'node:crypto';
import { CA_SET_ROOTS, type CaRootFields, caRootsIndex, type SetRootsBody } from '../fsm/commands/connect-ca.ts';
import { CA_CONFIG_KEY, caConfigTable, caRootsTable } from '../state/tables/connect-ca.ts';
import type { StateReader } from '../state/types.ts';
import type { LeaderTaskDeps } from '../consensus/leader-task.ts';

const PRETTY_NAMES: ReadonlyMap<string, string> = new Map([
  ['consul', 'Consul'],
  ['vault', 'Vault'],
  ['aws-pca', 'Aws-Pca'],
]);

const DAY_MS = 24 * 3600_000;
const WARN_BEFORE_MS = 28 * DAY_MS;
const WARN_FRACTION = 0.4;
const RENEW_FRACTION = 0.1;
const ROOT_EXPIRY_GAUGE = 'mesh.active-root-ca.expiry';
const SIGNING_EXPIRY_GAUGE = 'mesh.active-signing-ca.expiry';

export function readCaConfig(reader: StateReader): CaConfiguration | undefined {
  return reader.get(caConfigTable, CA_CONFIG_KEY);
}

export function readCaRoots(reader: StateReader): readonly CaRoot[] {
  return [...reader.scan(caRootsTable)];
}

export function readActiveRoot(reader: StateReader): CaRoot | undefined {
  return readCaRoots(reader).find((root) => root.Active);
}

/** The row of a provider's root certificate. @throws PkiError when it is not a certificate or has an unknown type of key */
export function createCaRoot(rootPem: string, provider: string, clusterId: string): CaRootFields {
  const certificate = parseCertificate(rootPem);
  const { type, bits } = keyInfo(createPublicKey({ key: certificate.spki, format: 'der', type: 'spki' }));
  return {
    ID: certificateFingerprint(certificate.raw),
    Name: `${PRETTY_NAMES.get(provider) ?? provider} CA Primary Cert`,
    SerialNumber: Number(BigInt.asUintN(64, BigInt(`0x${certificate.serialHex}`))),
    SigningKeyID: colonHex(certificate.subjectKeyId ?? Buffer.alloc(0)),
    ExternalTrustDomain: clusterId,
    NotBefore: rfc3339(certificate.notBeforeMs),
    NotAfter: rfc3339(certificate.notAfterMs),
    RootCert: withNewline(rootPem),
    IntermediateCerts: null,
    Active: true,
    PrivateKeyType: type,
    PrivateKeyBits: bits,
  };
}

/** The roots with `next` as the active one; the last active root is retired at `nowMs`. */
export function rotateRoots(roots: readonly CaRoot[], next: CaRootFields, nowMs: number): readonly CaRootFields[] {
  const others = roots.filter((root) => root.ID !== next.ID);
  return [...others.map((root) => (root.Active ? { ...root, Active: false, RotatedOutAt: rfc3339(nowMs) } : root)), next];
}

/**
 * The roots that are still needed. A retired root is kept for twice the lifetime of a leaf, as in Consul, so that every leaf that it signed has
 * expired. The active root loses its expired intermediates.
 */
export function pruneRoots(roots: readonly CaRoot[], leafTtlMs: number, nowMs: number): readonly CaRootFields[] {
  const isNeeded = (root: CaRoot): boolean =>
    root.Active || root.RotatedOutAt === undefined || nowMs - Date.parse(root.RotatedOutAt) <= 2 * leafTtlMs;
  return roots.filter(isNeeded).map((root) => (root.Active ? withoutExpired(root, nowMs) : root));
}

/** Compares the certificates instead of their text, because an external CA may wrap the same PEM differently. @throws PkiError */
export function isSameCertificate(pem: string, otherPem: string): boolean {
  return parseCertificate(pem).raw.equals(parseCertificate(otherPem).raw);
}

export function withNewline(pem: string): string {
  return pem.endsWith('\n') ? pem : `${pem}\n`;
}

/** The time without milliseconds, which certificates do not have. */
export function rfc3339(atMs: number): string {
  return new Date(atMs).toISOString().replace(/\.\d+Z$/, 'Z');
}

function withoutExpired(root: CaRoot, nowMs: number): CaRootFields {
  const certs = root.IntermediateCerts ?? [];
  const valid = certs.filter((pem) => parseCertificate(pem).notAfterMs >= nowMs);
  if (valid.length === certs.length) return root;
  return { ...root, IntermediateCerts: valid.length === 0 ? null : valid };
}

/** Whether to warn of the expiry: in the last 28 days or the last 40 % of the certificate's lifetime, whichever is shorter. Consul warns then, too. */
export function expiresSoon(lifetimeMs: number, remainingMs: number): boolean {
  return remainingMs < Math.min(WARN_BEFORE_MS, lifetimeMs * WARN_FRACTION);
}

/**
 * Whether to replace a root now: in the last tenth of its lifetime, or earlier when less than four lifetimes of a leaf remain, so that all
 * services have the new root in time. It is never replaced in the first half of its lifetime. Consul only warns, and its mesh stops working
 * when the root expires.
 */
export function isRenewalDue(lifetimeMs: number, remainingMs: number, leafTtlMs: number): boolean {
  return remainingMs < Math.min(lifetimeMs / 2, Math.max(lifetimeMs * RENEW_FRACTION, 4 * leafTtlMs));
}

/** Removes roots that no leaf needs any more. @returns The active root after that. */
export async function pruneCaRoots(leafTtlMs: number, deps: LeaderTaskDeps): Promise<CaRootFields | undefined> {
  const reader = deps.reader();
  const roots = readCaRoots(reader);
  const needed = pruneRoots(roots, leafTtlMs, deps.clock.now());
  const isUnchanged = needed.length === roots.length && needed.every((root, position) => root === roots[position]);
  if (!isUnchanged) {
    const keptIds = new Set(needed.map((root) => root.ID));
    for (const root of roots) if (!keptIds.has(root.ID)) deps.logger.info('pruning old unused root CA', { id: root.ID });
    const body: SetRootsBody = { roots: needed, rootsIndex: caRootsIndex(reader) };
    await deps.propose(CA_SET_ROOTS, body);
  }
  return needed.find((root) => root.Active);
}

/** Sets the gauges of the time until expiry, in seconds, and logs a warning when the root expires soon. */
export function reportExpiry(root: Pick<CaRoot, 'NotBefore' | 'NotAfter'>, deps: LeaderTaskDeps): void {
  const remainingMs = Date.parse(root.NotAfter) - deps.clock.now();
  const seconds = Math.trunc(remainingMs / 1000);
  deps.metrics.setGauge(ROOT_EXPIRY_GAUGE, seconds);
  deps.metrics.setGauge(SIGNING_EXPIRY_GAUGE, seconds);
  if (!expiresSoon(Date.parse(root.NotAfter) - Date.parse(root.NotBefore), remainingMs)) return;
  deps.logger.warn('root certificate will expire soon', {
    time_to_expiry_seconds: seconds,
    expiration: root.NotAfter,
    suggested_action: 'manually rotate the root certificate',
  });
}

/** Clears the gauges when leadership is lost, because this server no longer updates them. */
export function clearExpiry(deps: LeaderTaskDeps): void {
  deps.metrics.setGauge(ROOT_EXPIRY_GAUGE, Number.NaN);
  deps.metrics.setGauge(SIGNING_EXPIRY_GAUGE, Number.NaN);
}
