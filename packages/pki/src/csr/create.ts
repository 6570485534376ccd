import { encodeDer, Oid, write } from '../der/index.ts';
import { subjectAltNameExtension } from '../certificate/extensions-write.ts';
import { EMPTY_NAME } from '../certificate/names.ts';
import { type PrivateKey, publicKeyOf, signatureAlgorithm, signWith, spkiDer } from '../keys/index.ts';
import { encodePem } from '../pem/index.ts';
import { formatSpiffeId, type SpiffeId } from '../spiffe/index.ts';

export interface CsrOptions {
  /** The requested identity. */
  readonly id: SpiffeId;
  /** The private key that signs the request, and whose public key the certificate will have. */
  readonly key: PrivateKey;
  /** The DNS names of an agent, a server or an ingress gateway, which clients also reach by host name. Default: none. */
  readonly dnsNames?: readonly string[];
  /** The IP addresses of an agent. Default: none. */
  readonly ips?: readonly string[];
}

export const CSR_LABEL = 'CERTIFICATE REQUEST';

/**
 * Creates a PKCS #10 request (RFC 2986) for a leaf certificate, with an empty subject and the identity in a critical URI SAN; PEM.
 * @throws PkiError invalid-san
 */
export function createCsr(options: CsrOptions): string {
  const { id, key, dnsNames = [], ips = [] } = options;
  const names = subjectAltNameExtension({ uris: [formatSpiffeId(id)], dnsNames, ips }, true);
  const extensionRequest = write.sequence(write.oid(Oid.extensionRequest), write.set(write.sequence(names)));
  const info = write.sequence(
    write.integer(0),
    EMPTY_NAME,
    write.encoded(spkiDer(publicKeyOf(key))),
    write.contextConstructed(0, extensionRequest),
  );
  const signature = signWith(key, encodeDer(info));
  return encodePem(CSR_LABEL, encodeDer(write.sequence(info, signatureAlgorithm(key.type), write.bitString(signature))));
}
