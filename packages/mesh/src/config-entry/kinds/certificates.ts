import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { messageOf } from '@lictor/base';
import { validateMeta } from '../../field-rules.ts';
import { commonFields, kept, object, string } from '../../fields.ts';
import { rejectedAt } from '../../problems.ts';
import { defineKind } from '../kind.ts';

export const certificateSchema = object({ ...commonFields, Certificate: kept(string()), PrivateKey: kept(string()) });

/** Envoy silently rejects shorter RSA keys. */
const MIN_RSA_BITS = 2048;
const PEM = /-----BEGIN [A-Z0-9 ]+-----[\s\S]+?-----END [A-Z0-9 ]+-----/;

export const inlineCertificate = defineKind({
  kind: 'inline-certificate',
  schema: certificateSchema,
  validate: (entry) => {
    validateMeta(entry.Meta);
    const key = parseKey(entry.PrivateKey);
    if (!PEM.test(entry.Certificate)) throw rejectedAt(['Certificate'], 'failed to parse certificate PEM');
    const certificate = parseCertificate(entry.Certificate);
    if (!certificate.checkPrivateKey(key)) throw rejectedAt(['PrivateKey'], 'tls: private key does not match public key');
  },
});

/** The paths refer to files on the gateway's machine, so the server does not read them. */
export const fileSystemCertificate = defineKind({
  kind: 'file-system-certificate',
  schema: certificateSchema,
  validate: (entry) => validateMeta(entry.Meta),
});

/** Returns why a text is no bundle of PEM certificates. */
export function findCaProblem(bundle: string): string | undefined {
  // The header is found by splitting, because a pattern for whole blocks takes quadratic time on a text that repeats it.
  const blocks = bundle.split(/(?=-----BEGIN )/).filter((block) => block.startsWith('-----BEGIN '));
  try {
    for (const block of blocks) parseCertificate(block);
  } catch (error) {
    return messageOf(error);
  }
  return blocks.length === 0 ? 'it has no PEM certificate' : undefined;
}

function parseKey(pem: string): KeyObject {
  if (!PEM.test(pem)) throw rejectedAt(['PrivateKey'], 'failed to parse private key PEM');
  let key: KeyObject;
  try {
    key = createPrivateKey(pem);
  } catch {
    // OpenSSL's message may quote its input, and errors must not contain the key.
    throw rejectedAt(['PrivateKey'], 'failed to parse private key');
  }
  if (key.asymmetricKeyType === 'rsa' && (key.asymmetricKeyDetails?.modulusLength ?? 0) < MIN_RSA_BITS) {
    throw rejectedAt(['PrivateKey'], 'key length must be at least 2048 bits');
  }
  return key;
}

function parseCertificate(pem: string): X509Certificate {
  try {
    return new X509Certificate(pem);
  } catch (error) {
    throw rejectedAt(['Certificate'], `failed to parse certificate: ${messageOf(error)}`);
  }
}
