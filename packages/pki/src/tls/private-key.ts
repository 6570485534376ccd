import { createPrivateKey, type KeyObject } from 'node:crypto';
import { Secret } from '@lictor/protocol/internal';
import { encodePem } from '../pem/index.ts';
import { TlsFileError } from './error.ts';
import { describeLack, isKeyLabel } from './file-content.ts';
import { findPemSections } from './pem-sections.ts';

const FORMS: Readonly<Record<string, 'pkcs8' | 'pkcs1' | 'sec1'>> = {
  'PRIVATE KEY': 'pkcs8',
  'RSA PRIVATE KEY': 'pkcs1',
  'EC PRIVATE KEY': 'sec1',
};

export interface FileKey {
  readonly key: KeyObject;
  readonly pem: Secret;
}

/** Reads the first private key of a PEM file and ignores certificates. Errors never contain key material. @throws TlsFileError */
export function readPrivateKey(bytes: Uint8Array, file: string): FileKey {
  const section = findPemSections(bytes).find(({ label }) => isKeyLabel(label) && label !== 'OPENSSH PRIVATE KEY');
  if (section === undefined) {
    throw new TlsFileError(file, describeLack(file, bytes, 'private key'));
  }
  const { label, line, der, hasEnd, isEncrypted } = section;
  if (isEncrypted) {
    const remedy = 'store it without one, e.g. by `openssl pkey -in FILE -out NEW`, and let only the agent read it';
    throw new TlsFileError(file, `${file}: the private key is encrypted with a passphrase, which cannot be given here: ${remedy}`);
  }
  if (!hasEnd) throw new TlsFileError(file, `${file}:${line}: the private key has no end: the file is cut off, or half written`);
  const type = FORMS[label];
  if (type === undefined) throw new TlsFileError(file, `${file}: keys of the kind "${label}" are not supported`);
  try {
    if (der !== undefined) return { key: createPrivateKey({ key: der, format: 'der', type }), pem: new Secret(encodePem(label, der)) };
  } catch {
    // OpenSSL's message does not help the user and might contain parts of the key.
  }
  throw new TlsFileError(file, `${file}:${line}: the private key is damaged`);
}
