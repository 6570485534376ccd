import { createPublicKey } from 'node:crypto';
import { memoised } from '@lictor/base';
import { certificateFingerprint, cleanRootBundle, colonHex, keyInfo, parseCertificate } from '@lictor/pki/internal';
import type { CaConfiguration, CaRoot } from '@lictor/protocol/internal';
import type { LeaderTaskDeps } from '../consensus/leader-task.ts';
import { CA_SET_ROOTS, type CaRootFields, caRootsIndex, type SetRootsBody } from '../fsm/commands/connect-ca.ts';
import { CA_CONFIG_KEY, caConfigTable, caRootsTable } from '../state/tables/connect-ca.ts';
import type { StateReader } from '../state/types.ts';

const PRETTY_NAMES: ReadonlyMap<string, string> = new Map([
  ['consul', 'Consul'],
  ['vault', 'Vault'],
  ['aws-pca', 'Aws-Pca'],
]);

/** Consul and earlier versions have stored whatever the operator's `RootCert` contained. */
const withCleanBundle = memoised((row: CaRoot): CaRoot => ({ ...row, RootCert: cleanRootBundle(row.RootCert) }));

export function readCaConfig(reader: StateReader): CaConfiguration | undefined {
  return reader.get(caConfigTable, CA_CONFIG_KEY);
}

export function readCaRoots(reader: StateReader): readonly CaRoot[] {
  return Array.from(reader.scan(caRootsTable), withCleanBundle);
}

export function readActiveRoot(reader: StateReader): CaRoot | undefined {
  return readCaRoots(reader).find((root) => root.Active);
}

/**
 * The row of a provider's root certificate, which the certificates above it may follow.
 * @throws PkiError when it is not a certificate or has an unknown type of key
 */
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
    RootCert: withNewline(cleanRootBundle(rootPem)),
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

/** Replaces the stored roots. The command is rejected when another one changes them first. */
export async function storeRoots(roots: readonly CaRootFields[], deps: LeaderTaskDeps): Promise<void> {
  const body: SetRootsBody = { roots, rootsIndex: caRootsIndex(deps.reader()) };
  await deps.propose(CA_SET_ROOTS, body);
}
