import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { CaRoots } from '@lictor/protocol/internal';
import type { Release } from '../surface/lists.ts';

/** The samples grow older every day, and a server refuses data that it has last used more than a week ago. This allows a hundred years. */
const ANY_AGE = '-hcl=server_rejoin_age_max = "876000h"';

/** The content of `expected.json`. */
interface Expected {
  /** The secret of the management token, if the cluster had ACLs. */
  readonly token?: string;
  /** The responses of any server, by path. */
  readonly servers: Readonly<Record<string, unknown>>;
  /** The responses of the client agent, by path. */
  readonly agent: Readonly<Record<string, unknown>>;
}

/** A temporary copy of the data that a release has stored. README.md describes the archives. */
export class Sample {
  readonly folder = mkdtempSync(join(tmpdir(), 'lictor-stored-'));
  readonly expected: Expected;

  constructor(release: Release) {
    execFileSync('tar', ['-xzf', join(import.meta.dirname, `${release}.tgz`), '-C', this.folder]);
    this.expected = JSON.parse(readFileSync(join(this.folder, 'expected.json'), 'utf8')) as Expected;
  }

  /** The flags that an agent needs to start with this data. They set no `initial_management`, so the token has to come from the data. */
  get flags(): readonly string[] {
    const { token } = this.expected;
    if (token === undefined) return [ANY_AGE];
    return [ANY_AGE, `-hcl=acl { enabled = true default_policy = "deny" tokens { agent = "${token}" } }`];
  }

  /** The roots of the CA as they were stored. The CA had been rotated once. */
  get roots(): CaRoots['Roots'] {
    return (this.expected.servers['/v1/connect/ca/roots'] as CaRoots).Roots;
  }

  /** Whether a proxy that knows only the stored roots can verify a leaf, which the certificates that lead to its root may follow. */
  verifies(chainPem: string): boolean {
    const [leaf = '', ...intermediates] = splitChain(chainPem);
    const hasStoredIssuer = (pem: string): boolean => this.roots.some(({ RootCert }) => isIssuedBy(pem, RootCert));
    return hasStoredIssuer(leaf) || intermediates.some((pem) => isIssuedBy(leaf, pem) && hasStoredIssuer(pem));
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}

/** Checks the issuer's name and signature with OpenSSL, and not the dates, which pass as the samples grow older. */
export function isIssuedBy(pem: string, issuerPem: string): boolean {
  const [certificate, issuer] = [new X509Certificate(pem), new X509Certificate(issuerPem)];
  return certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey);
}

export function splitChain(chainPem: string): string[] {
  return chainPem.split(/(?=-----BEGIN )/);
}
