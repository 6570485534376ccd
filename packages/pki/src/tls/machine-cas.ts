import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { isShortage, runToEnd } from '@lictor/base';

type Environment = Readonly<Record<string, string | undefined>>;

/** The CA bundles of Linux distributions; the first existing one is used. The list equals that of Go's crypto/x509 (root_linux.go). */
const BUNDLES = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
  '/etc/pki/tls/cacert.pem',
  '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem',
  '/etc/ssl/cert.pem',
];
/** Folders whose files are read in addition to the bundle. */
const FOLDERS = ['/etc/ssl/certs', '/etc/pki/tls/certs'];
const CERTIFICATE = /-----BEGIN CERTIFICATE-----[A-Za-z0-9+/=\s]+-----END CERTIFICATE-----/g;

/**
 * Reads the CAs that this machine trusts (PEM, without duplicates). The result is undefined when the machine has none, as in small
 * container images; callers then use Node's built-in list. `SSL_CERT_FILE` and `SSL_CERT_DIR` (folders separated by colons) replace the
 * default file and folders, as in Go programs. `NODE_EXTRA_CA_CERTS` adds CAs, as for Node's built-in list. It yields after each file, so
 * that the caller can let the event loop run.
 * @returns the value of the generator
 */
export function* readMachineCas(
  environment: Environment = process.env,
  platform: NodeJS.Platform = process.platform,
): Generator<void, readonly string[] | undefined> {
  const { SSL_CERT_FILE: file = '', SSL_CERT_DIR: folders = '', NODE_EXTRA_CA_CERTS: extra = '' } = environment;
  const isNamed = file !== '' || folders !== '';
  const hasKeychain = !isNamed && (platform === 'darwin' || platform === 'win32');
  const found = new Set(hasKeychain ? readKeychain() : []);
  const add = (path: string): boolean => {
    const text = attempt(() => readFileSync(path, 'latin1'));
    for (const [pem] of text?.matchAll(CERTIFICATE) ?? []) found.add(pem.replaceAll('\r', ''));
    return text !== undefined;
  };
  for (const path of hasKeychain ? [] : file === '' ? BUNDLES : [file]) if (add(path)) break;
  for (const folder of hasKeychain ? [] : folders === '' ? FOLDERS : folders.split(':')) {
    for (const path of filesIn(folder)) {
      add(path);
      yield;
    }
  }
  if (found.size === 0 && !isNamed) return undefined;
  if (extra !== '') add(extra);
  return [...found];
}

/** Runs `readMachineCas` without a pause. */
export function readMachineCasNow(...where: Parameters<typeof readMachineCas>): readonly string[] | undefined {
  return runToEnd(readMachineCas(...where));
}

/** Skips links to files in the same folder: OpenSSL uses them to look up CAs, and the files themselves are read anyway. */
function filesIn(folder: string): readonly string[] {
  const entries = attempt(() => readdirSync(folder, { withFileTypes: true })) ?? [];
  return entries
    .filter((entry) => !entry.isDirectory())
    .filter((entry) => !entry.isSymbolicLink() || attempt(() => readlinkSync(join(folder, entry.name)))?.includes('/') === true)
    .map((entry) => join(folder, entry.name));
}

/** Reads the CAs of the operating system. Node supports this since 22.15; earlier versions use their built-in list. */
function readKeychain(): readonly string[] {
  const tls = process.getBuiltinModule('node:tls');
  return 'getCACertificates' in tls ? tls.getCACertificates('system') : [];
}

/** @throws a shortage, because the callers keep the result, and would never trust the CAs that were left out */
function attempt<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (isShortage(error)) throw error;
    return undefined;
  }
}
