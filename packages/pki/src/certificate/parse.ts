import { createHash } from 'node:crypto';
import {
  contextConstructedTag,
  contextTag,
  decodeSmallInteger,
  decodeTime,
  decodeUnsigned,
  decodeWholeBitString,
  DerReader,
  enterSingle,
  malformed,
  readSingle,
  Tag,
} from '../der/index.ts';
import { PkiError } from '../errors.ts';
import { colonHex } from '../hex.ts';
import { readAlgorithm } from '../keys/signature.ts';
import { decodeFirstPem } from '../pem/pem.ts';
import { type Extensions, NO_EXTENSIONS, parseExtensions } from './extensions.ts';
import type { SubjectAltNames } from './san.ts';

/** Larger certificates are rejected without parsing. Those of a mesh are far smaller. */
export const MAX_CERTIFICATE_BYTES = 64 * 1024;

/** The decoded fields of a certificate. Names are lists by type, never text with separators. */
export interface ParsedCertificate extends SubjectAltNames, Omit<Extensions, 'names' | 'raw'> {
  /** Lower-case hex, two digits a byte, no separator. */
  readonly serialHex: string;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  /** The DER of the subject, for comparing and copying. */
  readonly subject: Buffer;
  readonly issuer: Buffer;
  /** The SubjectPublicKeyInfo. */
  readonly spki: Buffer;
  readonly signatureAlgorithm: string;
  readonly extensions: Extensions;
  readonly raw: Buffer;
}

/**
 * Parses an X.509 v3 certificate from DER or from the first block of PEM text. It does not verify the certificate: see `verifyPeer`.
 * @throws PkiError invalid-pem, invalid-der, invalid-san, invalid-certificate
 */
export function parseCertificate(derOrPem: Uint8Array | string): ParsedCertificate {
  const raw = typeof derOrPem === 'string' ? decodeFirstPem(derOrPem, 'CERTIFICATE') : Buffer.from(derOrPem);
  if (raw.length > MAX_CERTIFICATE_BYTES) throw new PkiError('invalid-certificate', `certificate is over ${MAX_CERTIFICATE_BYTES} bytes`);
  const certificate = enterSingle(raw);
  const body = certificate.enter(Tag.sequence);
  const outerAlgorithm = readAlgorithm(certificate);
  decodeWholeBitString(certificate.read(Tag.bitString).content);
  certificate.end();
  return readBody(body, outerAlgorithm, raw);
}

function readBody(body: DerReader, outerAlgorithm: string, raw: Buffer): ParsedCertificate {
  readVersion(body);
  const serial = decodeUnsigned(body.read(Tag.integer).content);
  const signatureAlgorithm = readAlgorithm(body);
  if (signatureAlgorithm !== outerAlgorithm) throw malformed('two signature algorithms');
  const issuer = body.read(Tag.sequence).raw;
  const validity = body.enter(Tag.sequence);
  const notBeforeMs = decodeTime(validity.readAny());
  const notAfterMs = decodeTime(validity.readAny());
  validity.end();
  const subject = body.read(Tag.sequence).raw;
  const spki = body.read(Tag.sequence).raw;
  body.readOptional(contextTag(1));
  body.readOptional(contextTag(2));
  const wrapped = body.readOptional(contextConstructedTag(3));
  body.end();
  const extensions = wrapped === undefined ? NO_EXTENSIONS : parseExtensions(enterSingle(wrapped.content));
  const { names, raw: _raw, ...decoded } = extensions;
  return {
    ...names,
    ...decoded,
    serialHex: serial.toString('hex'),
    notBeforeMs,
    notAfterMs,
    subject,
    issuer,
    spki,
    signatureAlgorithm,
    extensions,
    raw,
  };
}

/** Requires version 3, because only it has extensions, and the identity is in the SAN extension. */
function readVersion(body: DerReader): void {
  const wrapped = body.readOptional(contextConstructedTag(0));
  if (wrapped === undefined || decodeSmallInteger(readSingle(wrapped.content, Tag.integer).content) !== 2) {
    throw new PkiError('invalid-certificate', 'certificate is not X.509 version 3');
  }
}

/**
 * The SHA-1 fingerprint in colon-separated hex, which is a root's id in Consul's API. It only identifies a certificate and must not be used
 * to trust it.
 */
export function certificateFingerprint(der: Uint8Array): string {
  return colonHex(createHash('sha1').update(der).digest());
}

/** A certificate's serial number in the format of Consul's API: `09`, `0a:1b`. */
export function formatSerial(certificate: ParsedCertificate): string {
  return colonHex(Buffer.from(certificate.serialHex, 'hex'));
}
