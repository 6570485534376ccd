import { encodeDer, Oid, write } from '../der/index.ts';
import { keyIdOfSpki, type PrivateKey, publicKeyOf, spkiDer } from '../keys/keys.ts';
import { signatureAlgorithm, signWith } from '../keys/signature.ts';
import { encodePem } from '../pem/pem.ts';
import { formatSpiffeId, type SpiffeId, trustDomainOf } from '../spiffe/spiffe.ts';
import {
  authorityKeyIdExtension,
  basicConstraintsExtension,
  extKeyUsageExtension,
  keyUsageExtension,
  leafExtKeyUsageExtension,
  permittedDomainsExtension,
  rawExtension,
  subjectAltNameExtension,
  subjectKeyIdExtension,
} from './extensions-write.ts';
import { CA_KEY_USAGE, LEAF_KEY_USAGE } from './extensions.ts';
import { commonName, EMPTY_NAME } from './names.ts';
import type { ParsedCertificate } from './parse.ts';

interface CertificateOptions {
  /** The serial number, which must be positive, at most 20 octets long and unique for its issuer (RFC 5280 section 4.1.2.2). */
  readonly serial: number | bigint;
  /** The start of the period of validity, in ms since the Unix epoch. */
  readonly notBeforeMs: number;
  /** The end of the period of validity, in ms since the Unix epoch. */
  readonly notAfterMs: number;
}

interface IssuedOptions extends CertificateOptions {
  /** The CA that signs the certificate. */
  readonly signer: Signer;
}

export interface RootOptions extends CertificateOptions {
  /** The private key of the CA. */
  readonly key: PrivateKey;
  /** The common name of the root's subject. */
  readonly commonName: string;
  /** The cluster's ID, from which the trust domain `<id>.consul` is made. */
  readonly clusterId: string;
}

/** A CA certificate with its key, which signs other certificates. */
export interface Signer {
  readonly certificate: ParsedCertificate;
  /** The private key of the CA. */
  readonly key: PrivateKey;
}

export interface IntermediateOptions extends IssuedOptions {
  /** The cluster's ID, from which the trust domain `<id>.consul` is made. */
  readonly clusterId: string;
  /** The SubjectPublicKeyInfo of the new CA. */
  readonly spki: Uint8Array;
}

export interface CrossSignedOptions extends IssuedOptions {
  /** The new root. */
  readonly root: ParsedCertificate;
}

export interface LeafOptions extends IssuedOptions {
  /** The identity, which becomes the certificate's only URI. */
  readonly id: SpiffeId;
  /** The DNS names of an agent, a server or an ingress gateway. Default: none. */
  readonly dnsNames?: readonly string[];
  /** The IP addresses of an agent. Default: none. */
  readonly ips?: readonly string[];
  /** The SubjectPublicKeyInfo of the certificate request. */
  readonly spki: Uint8Array;
}

export type ExtKeyUsage = 'serverAuth' | 'clientAuth';

export interface AgentCaOptions extends CertificateOptions {
  readonly key: PrivateKey;
  /** At most 64 characters. */
  readonly commonName: string;
  /** The domains that its certificates may contain; empty for any. */
  readonly permittedDomains: readonly string[];
  /** The trust domain, if this CA also signs certificates of a mesh. */
  readonly trustDomain?: string;
}

export interface HostCertificateOptions extends IssuedOptions {
  readonly key: PrivateKey;
  /** At most 64 characters. */
  readonly commonName: string;
  readonly dnsNames: readonly string[];
  readonly ips: readonly string[];
  /** The extended key usages in this order; empty for any usage. */
  readonly extKeyUsage: readonly ExtKeyUsage[];
}

/** All fields of a certificate except its signature. Names, key and extensions are DER values. */
export interface CertificateFields extends CertificateOptions {
  readonly issuer: write.DerValue;
  readonly subject: write.DerValue;
  readonly spki: Uint8Array;
  readonly extensions: readonly write.DerValue[];
}

const VERSION_3 = 2;
const SERIAL_BYTES = 16;

/** Builds a self-signed root with the same fields as Consul's; PEM. */
export function buildRoot(options: RootOptions): string {
  return selfSign(options, [subjectAltNameExtension({ uris: [signingUri(options.clusterId)] }, false)]);
}

/** Builds an intermediate CA with path length 0: it can sign leaf certificates, but no further CA; PEM. */
export function buildIntermediate(options: IntermediateOptions): string {
  return issueCertificate(options, EMPTY_NAME, options.spki, [
    keyUsageExtension(CA_KEY_USAGE),
    basicConstraintsExtension(true, 0),
    subjectKeyIdExtension(keyIdOfSpki(options.spki)),
    authorityKeyIdExtension(signerKeyId(options.signer)),
    subjectAltNameExtension({ uris: [signingUri(options.clusterId)] }, true),
  ]);
}

/** Builds a cross-signed certificate: the new root's name, key and constraints, signed by the old root; PEM. */
export function buildCrossSigned(options: CrossSignedOptions): string {
  const { root, signer } = options;
  const copied = [Oid.keyUsage, Oid.extKeyUsage, Oid.basicConstraints, Oid.subjectKeyIdentifier, Oid.subjectAltName].flatMap((oid) => {
    const extension = root.extensions.raw.get(oid);
    return extension === undefined ? [] : [rawExtension(oid, extension.critical, extension.value)];
  });
  return issueCertificate(options, write.encoded(root.subject), root.spki, [...copied, authorityKeyIdExtension(signerKeyId(signer))]);
}

/**
 * Builds a leaf certificate like Consul's: with an empty subject and the identity in a critical URI SAN; PEM.
 * @throws PkiError invalid-san
 */
export function buildLeaf(options: LeafOptions): string {
  const { signer, id, dnsNames = [], ips = [] } = options;
  return issueCertificate(options, EMPTY_NAME, options.spki, [
    keyUsageExtension(LEAF_KEY_USAGE),
    leafExtKeyUsageExtension(),
    basicConstraintsExtension(false),
    subjectKeyIdExtension(keyIdOfSpki(options.spki)),
    authorityKeyIdExtension(signerKeyId(signer)),
    subjectAltNameExtension({ uris: [formatSpiffeId(id)], dnsNames, ips }, true),
  ]);
}

/** Builds the self-signed CA for agents that `tls ca create` writes; PEM. @throws SpiffeIdError */
export function buildAgentCa(options: AgentCaOptions): string {
  const { trustDomain, permittedDomains } = options;
  return selfSign(options, [
    ...(trustDomain === undefined ? [] : [subjectAltNameExtension({ uris: [formatSpiffeId({ kind: 'signing', trustDomain })] }, false)]),
    ...(permittedDomains.length === 0 ? [] : [permittedDomainsExtension(permittedDomains)]),
  ]);
}

/** Builds the certificate of an agent or of a command line user that `tls cert create` writes; PEM. @throws PkiError invalid-san */
export function buildHostCertificate(options: HostCertificateOptions): string {
  const { signer, key, dnsNames, ips, extKeyUsage } = options;
  const spki = spkiDer(publicKeyOf(key));
  return issueCertificate(options, commonName(options.commonName), spki, [
    keyUsageExtension(['digitalSignature', 'keyEncipherment']),
    ...(extKeyUsage.length === 0 ? [] : [extKeyUsageExtension(extKeyUsage)]),
    basicConstraintsExtension(false),
    subjectKeyIdExtension(keyIdOfSpki(spki)),
    authorityKeyIdExtension(signerKeyId(signer)),
    subjectAltNameExtension({ dnsNames, ips }, false),
  ]);
}

/** Builds a self-signed CA, which has `more` after the extensions of every CA. */
function selfSign(options: Omit<RootOptions, 'clusterId'>, more: readonly write.DerValue[]): string {
  const spki = spkiDer(publicKeyOf(options.key));
  const id = keyIdOfSpki(spki);
  const name = commonName(options.commonName);
  const common = [keyUsageExtension(CA_KEY_USAGE), basicConstraintsExtension(true), subjectKeyIdExtension(id), authorityKeyIdExtension(id)];
  return buildCertificate({ ...options, issuer: name, subject: name, spki, extensions: [...common, ...more] }, options.key);
}

export function issueCertificate(
  { signer, serial, notBeforeMs, notAfterMs }: IssuedOptions,
  subject: write.DerValue,
  spki: Uint8Array,
  extensions: readonly write.DerValue[],
): string {
  const issuer = write.encoded(signer.certificate.subject);
  return buildCertificate({ serial, notBeforeMs, notAfterMs, issuer, subject, spki, extensions }, signer.key);
}

/** Signs and returns PEM. */
export function buildCertificate(fields: CertificateFields, signer: PrivateKey): string {
  const algorithm = signatureAlgorithm(signer.type);
  const body = write.sequence(
    write.contextConstructed(0, write.integer(VERSION_3)),
    write.integer(fields.serial),
    algorithm,
    fields.issuer,
    write.sequence(write.time(fields.notBeforeMs), write.time(fields.notAfterMs)),
    fields.subject,
    write.encoded(fields.spki),
    write.contextConstructed(3, write.sequence(...fields.extensions)),
  );
  const signature = signWith(signer, encodeDer(body));
  return encodePem('CERTIFICATE', encodeDer(write.sequence(body, algorithm, write.bitString(signature))));
}

/**
 * The subject key id in the signer's certificate, which OpenSSL needs to find the issuer. It is read instead of computed, because an
 * external root may use another hash.
 */
export function signerKeyId(signer: Signer): Buffer {
  return signer.certificate.subjectKeyId ?? keyIdOfSpki(signer.certificate.spki);
}

function signingUri(clusterId: string): string {
  return `spiffe://${trustDomainOf(clusterId)}`;
}

/** A positive serial number with 128 random bits. */
export function createSerial(draw: (length: number) => Uint8Array): bigint {
  return BigInt(`0x${Buffer.from(draw(SERIAL_BYTES)).toString('hex')}`) || 1n;
}
