import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { encodeCertificates, isValidAt, readCertificates } from './certificates.ts';
import { describeMissingPem, findPemSections } from './pem-sections.ts';
import { readTlsFile, TlsFileError, unreadable } from './read-file.ts';
import type { TlsFiles } from './types.ts';

/** The limit for files in a folder of CAs. */
const MAX_CA_FILES = 1_000;

export interface Authorities {
  /** The PEM text of each file. */
  readonly pems: readonly string[];
  readonly warnings: readonly string[];
}

/** Loads CAs from `caFile` or else from `caPath`, as in Consul. @throws TlsFileError */
export function loadCas({ caFile, caPath }: Pick<TlsFiles, 'caFile' | 'caPath'>, nowMs: number): Authorities {
  if (caFile !== '') return readCaFile(caFile, nowMs);
  return caPath === '' ? { pems: [], warnings: [] } : readCaFolder(caPath, nowMs);
}

/** @throws TlsFileError for a file without a certificate */
function readCaFile(file: string, nowMs: number): Authorities {
  const certificates = readCertificates(readTlsFile(file), file);
  const isOver = certificates.every((certificate) => !isValidAt(certificate, nowMs));
  return {
    pems: [encodeCertificates(certificates)],
    warnings: isOver ? [`${file}: no certificate of this CA is valid now, so nothing that it signed is accepted`] : [],
  };
}

/**
 * Loads the CAs of a folder and its subfolders. Files without a certificate, such as a README or a revocation list, are skipped with a
 * warning.
 * @throws TlsFileError when there is no CA, or a certificate is damaged
 */
function readCaFolder(folder: string, nowMs: number): Authorities {
  const pems = new Set<string>();
  const warnings: string[] = [];
  for (const file of filesOf(folder)) {
    const bytes = readTlsFile(file);
    if (!findPemSections(bytes).some(({ label }) => label === 'CERTIFICATE')) {
      warnings.push(`${describeMissingPem(file, bytes, 'certificate')}, so this file of the folder is passed over`);
      continue;
    }
    const found = readCaFile(file, nowMs);
    // Folders created by `c_rehash` or Kubernetes contain each file twice.
    for (const pem of found.pems) pems.add(pem);
    warnings.push(...found.warnings);
  }
  if (pems.size === 0) throw new TlsFileError(folder, `${folder}: no CAs found: none of its files holds a certificate`);
  return { pems: [...pems], warnings };
}

function filesOf(folder: string): readonly string[] {
  try {
    if (!statSync(folder).isDirectory())
      throw new TlsFileError(folder, `${folder} is a file, not a folder: a single file is named by ca_file`);
    const files = readdirSync(folder, { recursive: true, encoding: 'utf8' })
      .map((name) => join(folder, name))
      .filter((file) => statSync(file, { throwIfNoEntry: false })?.isFile() === true)
      .sort();
    if (files.length > MAX_CA_FILES)
      throw new TlsFileError(folder, `${folder} has ${files.length} files, and CAs need at most ${MAX_CA_FILES}`);
    return files;
  } catch (error) {
    throw error instanceof TlsFileError ? error : unreadable(folder, error);
  }
}
