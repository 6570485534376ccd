import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { errorCodeOf, messageOf } from '@lictor/base';
import { PkiError } from '../errors.ts';

/**
 * A file cannot be used for TLS. The message names the file, the cause and, if there is one, the remedy. It never contains the file's
 * content.
 */
export class TlsFileError extends PkiError {
  override readonly name = 'TlsFileError';
  readonly file: string;
  /** True when the file cannot be read. It may be readable on another machine or for another user. */
  readonly isUnreadable: boolean;

  constructor(file: string, message: string, options: { readonly isUnreadable?: boolean; readonly cause?: unknown } = {}) {
    super('invalid-tls-file', message, { cause: options.cause });
    this.file = file;
    this.isUnreadable = options.isUnreadable ?? false;
  }
}

/** The size limit, several times that of the largest bundle of public CAs. */
const MAX_FILE_BYTES = 4 * 1024 * 1024;
const CHUNK_BYTES = 64 * 1024;

const CAUSES: Readonly<Record<string, string>> = {
  ENOENT: 'no such file or directory',
  EACCES: 'permission denied',
  EPERM: 'permission denied',
  ENOTDIR: 'a part of its path is not a folder',
  EISDIR: 'it is a folder, not a file',
  ELOOP: 'too many symbolic links',
  EMFILE: 'too many open files',
};

/** Reads a whole file. It supports pipes (`-ca-file <(...)` in a shell). @throws TlsFileError */
export function readTlsFile(file: string): Buffer {
  try {
    const descriptor = openSync(file, 'r');
    try {
      if (fstatSync(descriptor).isDirectory()) throw new TlsFileError(file, `${file}: ${CAUSES['EISDIR']}`);
      return readToEnd(descriptor, file);
    } finally {
      closeSync(descriptor);
    }
  } catch (error) {
    throw error instanceof TlsFileError ? error : unreadable(file, error);
  }
}

/** @param error the error of the file system */
export function unreadable(file: string, error: unknown): TlsFileError {
  const cause = CAUSES[errorCodeOf(error) ?? ''] ?? messageOf(error);
  return new TlsFileError(file, `${file}: ${cause}`, { isUnreadable: true, cause: error });
}

function readToEnd(descriptor: number, file: string): Buffer {
  const chunks: Buffer[] = [];
  for (let total = 0; ; ) {
    const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
    const length = readSync(descriptor, chunk);
    if (length === 0) return Buffer.concat(chunks);
    total += length;
    if (total > MAX_FILE_BYTES) throw new TlsFileError(file, `${file} is over ${MAX_FILE_BYTES} bytes, which no certificate or key is`);
    chunks.push(chunk.subarray(0, length));
  }
}
