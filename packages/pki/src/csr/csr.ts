import { createPublicKey, type KeyObject } from 'node:crypto';
import { subjectAltNameExtension } from '../certificate/extensions-write.ts';
import { type Extensions, NO_EXTENSIONS, parseExtensions } from '../certificate/extensions.ts';
import { EMPTY_NAME } from '../certificate/names.ts';
import {
  checkCanonical,
  contextConstructedTag,
  decodeOid,
  decodeSmallInteger,
  decodeWholeBitString,
  DerReader,
  encodeDer,
  enterSingle,
  Oid,
  Tag,
  write,
} from '../der/index.ts';
import { PkiError } from '../errors.ts';
import { keyInfo, type KeyInfo, type PrivateKey, publicKeyOf, spkiDer } from '../keys/keys.ts';
import { readAlgorithm, signatureAlgorithm, signWith, verifySignature } from '../keys/signature.ts';
import { decodeFirstPem, encodePem } from '../pem/pem.ts';
import { formatSpiffeId, parseSpiffeId, type SpiffeId } from '../spiffe/spiffe.ts';

/** Larger requests are rejected. One for an RSA 4096 key with an id of 2 KiB has less than 4 KiB. */
export const MAX_CSR_BYTES = 16 * 1024;

/** A well-formed certificate request. Its content must not be trusted before `verifyCsr`. */
export interface CertificateRequest extends KeyInfo {
  readonly publicKey: KeyObject;
  readonly spki: Buffer;
  readonly extensions: Extensions;
  readonly signatureAlgorithm: string;
  /** The bytes that the signature covers. */
  readonly signedBytes: Buffer;
  readonly signature: Buffer;
  readonly raw: Buffer;
}

/** The size limit for PEM text, which allows for the base64 encoding. */
const MAX_CSR_PEM_BYTES = MAX_CSR_BYTES * 1.5;

/** The names that a request may contain in addition to its identity. */
export interface CsrAllowance {
  readonly allowsDnsName?: (name: string, id: SpiffeId) => boolean;
  readonly allowsIp?: (ip: string, id: SpiffeId) => boolean;
}

const MIN_RSA_BITS = 2048;
const MAX_RSA_BITS = 8192;
/** Allowed extensions. The CA sets the key usages itself, so a request may contain them as long as they are not those of a CA. */
const KNOWN_EXTENSIONS: ReadonlySet<string> = new Set([
  Oid.subjectAltName,
  Oid.basicConstraints,
  Oid.keyUsage,
  Oid.extKeyUsage,
  Oid.subjectKeyIdentifier,
]);

export interface CsrOptions {
  /** The requested identity. */
  readonly id: SpiffeId;
  /** The private key that signs the request, and whose public key the certificate will have. */
  readonly key: PrivateKey;
  /** The DNS names of an agent, a server or an ingress gateway, which clients also reach by host name. Default: none. */
  readonly dnsNames?: readonly string[];
  /** The IP addresses of an agent. Default: none. */
  readonly ips?: readonly string[];
}

export const CSR_LABEL = 'CERTIFICATE REQUEST';

/**
 * Creates a PKCS #10 request (RFC 2986) for a leaf certificate, with an empty subject and the identity in a critical URI SAN; PEM.
 * @throws PkiError invalid-san
 */
export function createCsr(options: CsrOptions): string {
  const { id, key, dnsNames = [], ips = [] } = options;
  const names = subjectAltNameExtension({ uris: [formatSpiffeId(id)], dnsNames, ips }, true);
  const extensionRequest = write.sequence(write.oid(Oid.extensionRequest), write.set(write.sequence(names)));
  const info = write.sequence(
    write.integer(0),
    EMPTY_NAME,
    write.encoded(spkiDer(publicKeyOf(key))),
    write.contextConstructed(0, extensionRequest),
  );
  const signature = signWith(key, encodeDer(info));
  return encodePem(CSR_LABEL, encodeDer(write.sequence(info, signatureAlgorithm(key.type), write.bitString(signature))));
}

/**
 * Reads a PEM request whose DER is canonical. Size is checked before anything is decoded.
 * @throws PkiError invalid-csr, and only that
 */
export function parseCsr(pem: string): CertificateRequest {
  if (pem.length > MAX_CSR_PEM_BYTES) throw invalid(`certificate request is over ${MAX_CSR_BYTES} bytes`);
  try {
    const raw = decodeFirstPem(pem, CSR_LABEL);
    checkCanonical(raw);
    return readRequest(raw);
  } catch (error) {
    if (error instanceof PkiError) throw new PkiError('invalid-csr', error.message, { cause: error });
    throw error;
  }
}

/** Whether a request has a subject, which an external CA may copy into the certificate although servers do not check it. */
export function hasSubject({ signedBytes }: CertificateRequest): boolean {
  const body = enterSingle(signedBytes);
  body.read(Tag.integer);
  return body.read(Tag.sequence).content.length > 0;
}

function readRequest(raw: Buffer): CertificateRequest {
  const request = enterSingle(raw);
  const info = request.read(Tag.sequence);
  const signatureAlgorithm = readAlgorithm(request);
  const signature = decodeWholeBitString(request.read(Tag.bitString).content);
  request.end();

  const body = new DerReader(info.content);
  if (decodeSmallInteger(body.read(Tag.integer).content) !== 0) throw invalid('unknown version of certificate request');
  body.read(Tag.sequence);
  const spki = body.read(Tag.sequence).raw;
  const attributes = body.readOptional(contextConstructedTag(0));
  body.end();
  const publicKey = readPublicKey(spki);
  return {
    ...keyInfo(publicKey),
    publicKey,
    spki,
    extensions: attributes === undefined ? NO_EXTENSIONS : readAttributes(new DerReader(attributes.content)),
    signatureAlgorithm,
    signedBytes: info.raw,
    signature,
    raw,
  };
}

function readPublicKey(spki: Buffer): KeyObject {
  try {
    return createPublicKey({ key: spki, format: 'der', type: 'spki' });
  } catch {
    throw invalid('public key cannot be read');
  }
}

/** Reads the extension request. Other attributes, such as a challenge password, are rejected (CVE-2022-40716). */
function readAttributes(reader: DerReader): Extensions {
  let extensions: Extensions | undefined;
  while (!reader.isAtEnd) {
    const attribute = reader.enter(Tag.sequence);
    const oid = decodeOid(attribute.read(Tag.oid).content);
    const values = attribute.enter(Tag.set);
    attribute.end();
    if (oid !== Oid.extensionRequest) throw invalid(`certificate request has an attribute that is not allowed: ${oid}`);
    if (extensions !== undefined) throw invalid('certificate request has two extension requests');
    extensions = parseExtensions(values.enter(Tag.sequence));
    values.end();
  }
  return extensions ?? NO_EXTENSIONS;
}

/**
 * Verifies a request for a leaf certificate and returns its identity. The signature must prove possession of the key, and the request must
 * contain exactly one URI SAN and nothing that is not allowed (CVE-2022-40716). The caller must check whether the sender may have this
 * identity.
 * @throws PkiError invalid-csr with Consul's message, SpiffeIdError
 */
export function verifyCsr(csr: CertificateRequest, allowance: CsrAllowance = {}): SpiffeId {
  if (csr.type === 'rsa' && (csr.bits < MIN_RSA_BITS || csr.bits > MAX_RSA_BITS))
    throw invalid(`RSA key of ${csr.bits} bits is not allowed`);
  checkSignature(csr);
  const { names, isCa, keyUsage, raw } = csr.extensions;
  const [uri] = names.uris;
  if (uri === undefined || names.uris.length !== 1) throw invalid(`CSR SAN contains an invalid number of URIs: ${names.uris.length}`);
  if (names.emails.length > 0) throw invalid('CSR SAN does not allow specifying email addresses');
  if (names.otherNames > 0) throw invalid('CSR SAN contains names of a type that is not allowed');
  if (isCa) throw invalid('CSR asks for a CA certificate');
  if (keyUsage?.includes('keyCertSign') === true || keyUsage?.includes('cRLSign') === true)
    throw invalid('CSR asks for the key usage of a CA');
  for (const oid of raw.keys()) if (!KNOWN_EXTENSIONS.has(oid)) throw invalid(`CSR asks for an extension that is not allowed: ${oid}`);
  const id = parseSpiffeId(uri);
  const dnsName = names.dnsNames.find((name) => allowance.allowsDnsName?.(name, id) !== true);
  if (dnsName !== undefined) throw invalid(`CSR SAN contains a DNS name that is not allowed: ${dnsName}`);
  const ip = names.ips.find((address) => allowance.allowsIp?.(address, id) !== true);
  if (ip !== undefined) throw invalid(`CSR SAN contains an IP address that is not allowed: ${ip}`);
  return id;
}

/**
 * Verifies a request from another CA of the same trust domain. Only its key is copied into the certificate, so the request does not need
 * CA:true, and DNS names or email addresses are rejected.
 * @throws PkiError invalid-csr with Consul's message, SpiffeIdError
 */
export function verifyIntermediateCsr(csr: CertificateRequest, trustDomain: string): void {
  checkSignature(csr);
  const { uris, dnsNames, emails, ips, otherNames } = csr.extensions.names;
  const [uri] = uris;
  if (uri === undefined || uris.length !== 1) throw invalid(`incoming CSR has unexpected number of URIs: ${uris.length}`);
  if (dnsNames.length + emails.length + ips.length + otherNames > 0) {
    throw invalid('incoming CSR has names that are not allowed');
  }
  const id = parseSpiffeId(uri);
  if (id.kind !== 'signing' || id.trustDomain !== trustDomain) {
    throw invalid(`incoming CSR domain "${uri}" is not valid for our domain "spiffe://${trustDomain}"`);
  }
}

function checkSignature(csr: CertificateRequest): void {
  const isValid = verifySignature(csr.signatureAlgorithm, csr.publicKey, csr.signedBytes, csr.signature);
  if (!isValid) throw invalid('signature of certificate request is not valid');
}

function invalid(message: string): PkiError {
  return new PkiError('invalid-csr', message);
}
