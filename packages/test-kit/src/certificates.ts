import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** The certificates of a company's PKI, as PEM. */
export interface CertificateChain {
  readonly root: string;
  readonly issuingCa: string;
  readonly leaf: string;
  /** The options of a TLS server that presents the leaf and the issuing CA. */
  readonly server: { readonly cert: string; readonly key: string };
}

/**
 * Creates a root, an issuing CA, and a server's certificate with the common name `localhost`, using the command `openssl`.
 * @param names the subject alternative names of the server's certificate, such as `IP:127.0.0.1`
 */
export function createCertificateChain(...names: readonly string[]): CertificateChain {
  const cwd = mkdtempSync(join(tmpdir(), 'lictor-chain-'));
  const read = (file: string): string => readFileSync(join(cwd, file), 'utf8');
  const issue = (name: string, issuer?: string, ...extensions: readonly string[]): string => {
    const request = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=${name} -keyout ${name}.key -out ${name}.pem`;
    const signer = issuer === undefined ? [] : ['-CA', `${issuer}.pem`, '-CAkey', `${issuer}.key`];
    execFileSync('openssl', [...request.split(' '), ...signer, ...extensions.flatMap((each) => ['-addext', each])], { cwd, stdio: 'pipe' });
    return read(`${name}.pem`);
  };
  try {
    const root = issue('root');
    const issuingCa = issue('issuing', 'root');
    const leaf = issue(
      'localhost',
      'issuing',
      'basicConstraints=CA:FALSE',
      ...(names.length > 0 ? [`subjectAltName=${names.join()}`] : []),
    );
    return { root, issuingCa, leaf, server: { cert: leaf + issuingCa, key: read('localhost.key') } };
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}
