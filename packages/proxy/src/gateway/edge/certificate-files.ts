import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { createSecureContext } from 'node:tls';
import { messageOf } from '@lictor/base';

/** A certificate and its private key, either as PEM texts or as the paths of PEM files. */
export interface KeyPair {
  readonly Certificate: string;
  readonly PrivateKey: string;
}

const MAX_FILE_BYTES = 1024 * 1024;

/**
 * Loads the two files of a `file-system-certificate` entry. The last usable pair stays in use while the files are unusable, for example in
 * the middle of a rotation, when only one of them has been replaced.
 */
export class CertificateFiles {
  pair: KeyPair | undefined;
  /** Why the files cannot be used as they are now, or empty. */
  problem = '';
  readonly #paths: KeyPair;

  constructor(paths: KeyPair) {
    this.#paths = paths;
    this.reload();
  }

  /** Reads the files again, and returns whether `pair` or `problem` has changed. */
  reload(): boolean {
    const { pair, problem } = this;
    try {
      const [cert, key] = [readPem(this.#paths.Certificate), readPem(this.#paths.PrivateKey)];
      if (cert !== pair?.Certificate || key !== pair.PrivateKey) {
        if (!new X509Certificate(cert).checkPrivateKey(createPrivateKey(key)))
          throw new Error('the key does not belong to the certificate');
        createSecureContext({ cert, key });
        this.pair = { Certificate: cert, PrivateKey: key };
      }
      this.problem = '';
    } catch (error) {
      this.problem = messageOf(error);
    }
    return this.pair !== pair || this.problem !== problem;
  }
}

/** Reads only a small regular file, because reading a pipe or a device might never end. */
function readPem(path: string): string {
  const stats = statSync(path);
  if (!stats.isFile() || stats.size > MAX_FILE_BYTES) throw new Error(`${path} is not a regular file of at most 1 MiB`);
  return readFileSync(path, 'utf8');
}
