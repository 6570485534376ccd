import { type Authorizer, requireAccess } from '@lictor/mesh/internal';
import {
  type CertificateRequest,
  type CsrAllowance,
  formatSerial,
  formatSpiffeId,
  parseCertificate,
  type ParsedCertificate,
  PkiError,
  type SpiffeId,
  verifyCsr,
} from '@lictor/pki/internal';
import { type IssuedCert, LictorError, rejected } from '@lictor/protocol/internal';
import type { LeaderTaskDeps } from '../consensus/leader-task.ts';
import { CA_LEAF_ISSUED } from '../fsm/commands/connect-ca.ts';
import type { ActiveCa } from './activation.ts';
import { hasOtherIssuer, keyIdOf, withSigningCert } from './chain.ts';
import { isFromFuture, latestLifeOf } from './expiry.ts';
import { keepRootUntil } from './pruning.ts';
import { rfc3339, withNewline } from './roots.ts';

/** A signed leaf, and the index of the log entry that recorded it. */
export interface IssuedLeaf {
  readonly index: number;
  readonly value: IssuedCert;
}

/** The trust domain and datacenter for which this CA signs. */
export interface CaPlace {
  readonly trustDomain: string;
  readonly datacenter: string;
  /** The DNS names of the ingress gateway with a service's name. */
  readonly ingressNames?: (service: string) => readonly string[];
}

/** @throws PkiError, or LictorError when the root has expired or the provider fails */
export async function issueLeaf(ca: ActiveCa, csr: CertificateRequest, id: SpiffeId, deps: LeaderTaskDeps): Promise<IssuedLeaf> {
  checkRootNotExpired(ca.root.NotAfter, deps);
  // The signature and the log entry do not depend on each other, so they share one round of consensus.
  const [leafPem, { index }] = await Promise.all([ca.provider.sign({ csr, id }), deps.propose(CA_LEAF_ISSUED, {})]);
  const leaf = parseCertificate(leafPem);
  const uri = formatSpiffeId(id);
  // An external CA may copy the URI of the request, or issue by a template of its own. The caller was authorised only for `id`.
  if (leaf.isCa || leaf.uris.length !== 1 || leaf.uris[0] !== uri) {
    throw rejected(`the CA provider returned a certificate that is not a leaf for ${uri}`);
  }
  const chain = [leafPem, ...(await intermediatesOf(leaf, ca))].map(withNewline).join('');
  await keepRootUntil(ca.root.ID, leaf.notAfterMs, deps);
  // Agents replace a leaf whose validity has not begun, which also depends on its chain.
  const issuerLife = latestLifeOf(ca.root);
  const validFromMs = Math.max(leaf.notBeforeMs, isFromFuture(issuerLife, deps.clock.now()) ? issuerLife.notBeforeMs : 0);
  return {
    index,
    value: {
      SerialNumber: formatSerial(leaf),
      CertPEM: chain,
      ...ownerFields(id, uri),
      ValidAfter: rfc3339(validFromMs),
      ValidBefore: rfc3339(leaf.notAfterMs),
      CreateIndex: index,
      ModifyIndex: index,
    },
  };
}

/** A provider may sign with a new intermediate before the root's row has it: during a renewal, and after one that could not be stored. */
async function intermediatesOf(leaf: ParsedCertificate, { root, provider }: ActiveCa): Promise<readonly string[]> {
  if (!hasOtherIssuer(leaf, root.SigningKeyID)) return root.IntermediateCerts ?? [];
  const signingPem = await provider.activeLeafSigningCert();
  if (!hasOtherIssuer(leaf, keyIdOf(parseCertificate(signingPem)))) return withSigningCert(root, signingPem).IntermediateCerts ?? [];
  throw new LictorError('unavailable', 'the CA provider has signed with another key than that of its signing certificate');
}

function ownerFields(id: SpiffeId, uri: string): Partial<IssuedCert> {
  if (id.kind === 'service') return { Service: id.service, ServiceURI: uri };
  if (id.kind === 'agent') return { Agent: id.node, AgentURI: uri };
  return {};
}

function checkRootNotExpired(notAfter: string, deps: LeaderTaskDeps): void {
  if (Date.parse(notAfter) >= deps.clock.now()) return;
  throw rejected(`root expired: certificate expired, expiration date: ${notAfter}`);
}

/**
 * The SPIFFE ID for the certificate. It is the one in the request, if the sender's token allows it and this CA may sign it (CVE-2022-40716).
 * @throws LictorError `invalid-argument` or `permission-denied`
 */
export function authorizeIdentity(csr: CertificateRequest, authorizer: Authorizer, place: CaPlace): SpiffeId {
  const id = requestedIdentity(csr, place);
  requirePermission(id, authorizer);
  if (id.kind === 'signing') throw invalid('SPIFFE ID in CSR must be a service, mesh-gateway, or agent ID');
  if (id.datacenter !== place.datacenter) {
    throw invalid(`SPIFFE ID in CSR from a different datacenter: ${id.datacenter}, we are ${place.datacenter}`);
  }
  // An agent does not know the trust domain before it has the roots, so it sends a placeholder.
  if (id.kind === 'agent') return { ...id, trustDomain: place.trustDomain };
  if (id.trustDomain !== place.trustDomain) {
    throw invalid(`SPIFFE ID in CSR from a different trust domain: ${id.trustDomain}, we are ${place.trustDomain}`);
  }
  return id;
}

/**
 * The DNS names and IP addresses that a certificate may have, because they are also trusted outside of the mesh. An agent may have those of
 * `auto_encrypt.dns_san` and `ip_san`, a server only its name for peering, an ingress gateway its hosts, and another service none.
 */
export function hostAllowance(place: CaPlace): CsrAllowance {
  // A request has one identity, so these are read once for all of its names.
  let hosts: ReadonlySet<string> | undefined;
  return {
    allowsDnsName: (name, id) => {
      if (id.kind === 'agent') return isAgentName(name, place);
      if (id.kind === 'service') return (hosts ??= new Set(place.ingressNames?.(id.service))).has(name);
      return id.kind === 'server' && name === `server.${place.datacenter}.peering.${place.trustDomain}`;
    },
    allowsIp: (_ip, id) => id.kind === 'agent',
  };
}

/**
 * Refuses wildcards and the names of servers (`server.<dc>.<domain>`, `<node>.server.<dc>.<domain>`), with which an agent could take part in Raft
 * (CVE-2021-37219).
 */
function isAgentName(name: string, { trustDomain }: CaPlace): boolean {
  const labels = name.toLowerCase().split('.');
  const isOfMesh = `.${labels.join('.')}`.endsWith(`.${trustDomain}`);
  return !isOfMesh && !labels.includes('server') && labels.every((label) => /^[a-z0-9_](?:[a-z0-9_-]{0,61}[a-z0-9_])?$/.test(label));
}

function requestedIdentity(csr: CertificateRequest, place: CaPlace): SpiffeId {
  try {
    const id = verifyCsr(csr, hostAllowance(place));
    checkOpenEdition(id);
    return id;
  } catch (error) {
    if (error instanceof PkiError) throw new LictorError('invalid-argument', error.message, { cause: error });
    throw error;
  }
}

/** Refuses other namespaces and partitions than the default ones, because they do not exist here and no intention can match them. */
function checkOpenEdition(id: SpiffeId): void {
  if ('partition' in id && id.partition !== 'default') throw invalid(`SPIFFE ID in CSR from a different partition: ${id.partition}`);
  if (id.kind === 'service' && id.namespace !== 'default') throw invalid(`SPIFFE ID in CSR from a different namespace: ${id.namespace}`);
}

function requirePermission(id: SpiffeId, authorizer: Authorizer): void {
  switch (id.kind) {
    case 'service':
      return requireAccess(authorizer, 'service', id.service, 'write');
    case 'agent':
      return requireAccess(authorizer, 'node', id.node, 'write');
    case 'mesh-gateway':
      return requireAccess(authorizer, 'mesh', '', 'write');
    case 'server':
      return requireAccess(authorizer, 'acl', '', 'write');
    case 'signing':
  }
}

function invalid(message: string): LictorError {
  return new LictorError('invalid-argument', message);
}
