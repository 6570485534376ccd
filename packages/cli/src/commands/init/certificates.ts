import type { Random } from '@lictor/base';
import { buildAgentCa, buildHostCertificate, createSerial, type PrivateKey, type Signer } from '@lictor/pki/internal';
import { subjectOf } from '../tls/index.ts';
import type { ClusterNode } from './cluster.ts';

/** The time and the randomness of new certificates and secrets. */
export interface IssueDeps {
  readonly nowMs: number;
  readonly random: Random;
}

const YEAR_MS = 365 * 24 * 3_600_000;
const CA_LIFE_MS = 10 * YEAR_MS;
/** Certificates begin this much earlier, because the operator's clock may be ahead of those of the nodes. */
const CLOCK_SKEW_MS = 3_600_000;

/** Returns the PEM of a new CA for the servers and the operator. */
export function createCa(datacenter: string, key: PrivateKey, deps: IssueDeps): string {
  return buildAgentCa({
    key,
    permittedDomains: [],
    commonName: `Lictor CA of ${datacenter}`,
    ...serialAndStart(deps),
    notAfterMs: deps.nowMs + CA_LIFE_MS,
  });
}

/** Returns the PEM of a certificate with the names that `tls cert create` gives to a server or to the command line. */
export function createCertificate(
  { datacenter, holder, key }: { readonly datacenter: string; readonly holder: ClusterNode | 'operator'; readonly key: PrivateKey },
  signer: Signer,
  deps: IssueDeps,
): string {
  const common = { server: false, client: false, cli: false, dc: datacenter, domain: 'consul', node: '', dnsNames: [], ips: [] };
  const own = holder === 'operator' ? { cli: true } : { server: true, node: holder.name, ips: [holder.address] };
  const subject = subjectOf({ ...common, ...own });
  return buildHostCertificate({ ...subject, signer, key, ...serialAndStart(deps), notAfterMs: certificateEndMs(signer, deps) });
}

/** A certificate lasts a year, and never longer than its CA. */
export function certificateEndMs({ certificate }: Signer, { nowMs }: IssueDeps): number {
  return Math.min(nowMs + YEAR_MS, certificate.notAfterMs);
}

function serialAndStart({ nowMs, random }: IssueDeps) {
  return { serial: createSerial((length) => random.bytes(length)), notBeforeMs: nowMs - CLOCK_SKEW_MS };
}
