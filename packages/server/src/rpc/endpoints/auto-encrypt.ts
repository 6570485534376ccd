import { maybeParseSpiffeId, parseCsr } from '@lictor/pki/internal';
import { type IssuedCert, LictorError, rejected, type SignedAgentCert } from '@lictor/protocol/internal';
import { fromPkiError } from '../../connect-ca/errors.ts';
import type { StateReader } from '../../state/types.ts';
import type { WriteEndpoints } from '../types.ts';
import { type CaOperations, liveAuthorizerOf, readPublicRoots, requireEnabled } from './connect-ca.ts';

/** The server's settings for agents that request their first certificate. */
export interface AutoEncryptServices {
  /** Whether agents may request certificates (`auto_encrypt.allow_tls`). */
  readonly isAllowed: boolean;
  /** The CA certificates (PEM) that issued this server's own certificate; empty without TLS. */
  readonly manualCaPems: () => readonly string[];
  readonly verifiesServerHostname: boolean;
}

/** `ca` is null when `connect.enabled` is false. */
export function createAutoEncryptWrites(ca: CaOperations | null, services: AutoEncryptServices) {
  return {
    'AutoEncrypt.Sign': async ({ csr, datacenter }, context) => {
      requireEnabled(ca !== null);
      requireAllowed(services.isAllowed, datacenter, context.datacenter);
      requireAgents(csr);
      const { index, value } = await ca.sign(csr, liveAuthorizerOf(context));
      return { index, value: toSignedAgentCert(value, context.reader(), services) };
    },
  } satisfies WriteEndpoints;
}

export function toSignedAgentCert(issued: IssuedCert, reader: StateReader, services: AutoEncryptServices): SignedAgentCert {
  return {
    IssuedCert: issued,
    ConnectCARoots: readPublicRoots(reader),
    ManualCARoots: services.manualCaPems(),
    VerifyServerHostname: services.verifiesServerHostname,
  };
}

/**
 * Rejects requests for service certificates, because callers without a certificate get only those of agents.
 * @returns The nodes that the request names.
 * @throws LictorError
 */
export function requireAgents(csr: string): readonly string[] {
  return urisOf(csr).map((uri) => {
    const id = maybeParseSpiffeId(uri);
    if (id?.kind !== 'agent') throw new LictorError('invalid-argument', 'SPIFFE ID in CSR must be an agent ID');
    return id.node;
  });
}

function urisOf(csr: string): readonly string[] {
  try {
    return parseCsr(csr).extensions.names.uris;
  } catch (thrown) {
    throw fromPkiError(thrown);
  }
}

/** @throws LictorError with Consul's message */
export function requireAllowed(isAllowed: boolean, theirs: string, own: string): void {
  if (!isAllowed) throw rejected('AutoEncrypt.AllowTLS must be enabled in order to use this endpoint');
  requireDatacenter(theirs, own);
}

/** @throws LictorError with Consul's message */
export function requireDatacenter(theirs: string, own: string): void {
  if (theirs === own) return;
  // A certificate is valid in one datacenter only, so the client's configuration must be wrong.
  throw rejected(`mismatched datacenter (client_dc='${theirs}' server_dc='${own}'); check client has same datacenter set as servers`);
}
