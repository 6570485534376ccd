import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import {
  parseCertificate,
  parsePrivateKey,
  permitsDnsName,
  permittedDomainsOf,
  PkiError,
  publicKeyOf,
  type Signer,
} from '@lictor/pki/internal';
import { readCertificates, readPrivateKey } from '@lictor/pki/tls';
import { CommandFailure, withErrorPrefix } from '../../framework/command.ts';
import type { Io } from '../../framework/io.ts';

/** The contents of a CA's files, which `parseSigner` validates. */
export interface SignerFiles {
  readonly caFile: string;
  readonly keyFile: string;
  readonly ca: Uint8Array;
  readonly key: Uint8Array;
}

/** Reads the CA's certificate and key. @throws CommandFailure with Consul's text */
export async function readSignerFiles(io: Io, caFile: string, keyFile: string): Promise<SignerFiles> {
  const ca = await withErrorPrefix('Error reading CA', () => readFile(resolve(io.cwd, caFile)));
  const key = await withErrorPrefix('Error reading CA key', () => readFile(resolve(io.cwd, keyFile)));
  return { caFile, keyFile, ca, key };
}

/** Parses a CA that is valid now, and its key. @throws CommandFailure, PkiError */
export function parseSigner({ caFile, keyFile, ca, key }: SignerFiles, nowMs: number): Signer {
  const certificate = parseCertificate(readCertificates(ca, caFile)[0]?.raw ?? ca);
  const signer = { certificate, key: parsePrivateKey(readPrivateKey(key, keyFile).pem) };
  const own = publicKeyOf(signer.key).export({ type: 'spki', format: 'der' });
  if (!own.equals(certificate.spki)) throw new CommandFailure("x509: provided PrivateKey doesn't match parent's PublicKey");
  if (!certificate.isCa || certificate.keyUsage?.includes('keyCertSign') === false) {
    throw new CommandFailure('x509: invalid signature: parent certificate cannot sign this kind of certificate');
  }
  if (nowMs < certificate.notBeforeMs || nowMs > certificate.notAfterMs) {
    throw new CommandFailure('x509: certificate has expired or is not yet valid');
  }
  return signer;
}

/** Refuses names outside of the CA's name constraints, because clients would refuse the certificate. @throws CommandFailure */
export function checkPermitted({ certificate }: Signer, dnsNames: readonly string[]): void {
  const permitted = permittedDomainsOf(certificate);
  const outside = permitted === undefined ? undefined : dnsNames.find((name) => !permitsDnsName(permitted, name));
  if (outside === undefined) return;
  const why = `DNS name ${JSON.stringify(outside)} is not permitted by any constraint`;
  throw new CommandFailure(`x509: a root or intermediate certificate is not authorized to sign for this name: ${why}`);
}

/** Converts a PkiError to a CommandFailure. */
export function withPkiErrors<T>(action: () => T): T {
  try {
    return action();
  } catch (error) {
    if (error instanceof PkiError) throw new CommandFailure(error.message, undefined, { cause: error });
    throw error;
  }
}
