import { isObject } from '@lictor/base';
import { parseCertificate, type ParsedCertificate } from '../../certificate/parse.ts';
import { hasStatus, VaultError } from './client.ts';
import type { PkiMount } from './pki-mount.ts';

/** A CA certificate in a mount. Vault has kept several in one mount since 1.11. */
export interface Issuer {
  readonly id: string;
  /** Empty when the mount does not have its key. */
  readonly keyId: string;
  readonly pem: string;
  readonly certificate: ParsedCertificate;
}

/** Returns undefined for an issuer that does not exist. @param reference an issuer's ID, or `default` */
export async function readIssuer(mount: PkiMount, reference: string, signal: AbortSignal | undefined): Promise<Issuer | undefined> {
  try {
    const answer = await mount.send('read', `issuer/${reference}`, signal);
    const pem = answer.textAt('data', 'certificate');
    const keyId = answer.at('data', 'key_id');
    return {
      id: answer.textAt('data', 'issuer_id'),
      keyId: typeof keyId === 'string' ? keyId : '',
      pem,
      certificate: parseCertificate(pem),
    };
  } catch (error) {
    if (isMissingIssuer(error)) return undefined;
    throw error;
  }
}

/** Vault has no status of its own for this error, so its text decides. */
export function isMissingIssuer(error: unknown): boolean {
  return error instanceof VaultError && hasStatus(error, 400, 500) && /unable to find PKI issuer|no default issuer/.test(error.message);
}

/** Stores a signed intermediate with its chain, and returns the issuer that has the key. */
export async function importIssuer(mount: PkiMount, bundlePem: string, keyId: string, signal: AbortSignal | undefined): Promise<Issuer> {
  const mapping = (await mount.send('write', 'intermediate/set-signed', signal, { certificate: bundlePem })).at('data', 'mapping');
  const id = Object.entries(isObject(mapping) ? mapping : {}).find(([, key]) => key === keyId)?.[0];
  const issuer = id === undefined ? undefined : await readIssuer(mount, id, signal);
  if (issuer === undefined) throw new Error(`Vault did not store the new intermediate in ${mount.path}`);
  return issuer;
}

export async function makeDefault(mount: PkiMount, { id }: Issuer, signal: AbortSignal | undefined): Promise<void> {
  // A write resets the settings that it leaves out.
  const settings = (await mount.send('read', 'config/issuers', signal)).at('data');
  await mount.send('write', 'config/issuers', signal, { ...(isObject(settings) && settings), default: id });
}

/** Deletes an issuer and its key. The certificates that it has signed stay valid. */
export async function deleteIssuer(mount: PkiMount, { id, keyId }: Issuer, signal: AbortSignal | undefined): Promise<void> {
  await mount.send('delete', `issuer/${id}`, signal);
  await mount.send('delete', `key/${keyId}`, signal);
}
