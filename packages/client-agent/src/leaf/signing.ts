import type { LeafRequest } from '@lictor/api/internal';
import { atMostAtATime, type InTurn } from '@lictor/base';
import { createCsr, DEFAULT_PARTITION, generatePrivateKey, type SpiffeId, SpiffeIdError } from '@lictor/pki/internal';
import { type CaRoots, DEFAULT_NAMESPACE, type IssuedCert, LictorError, type Secret, type ServerRpc } from '@lictor/protocol/internal';

/**
 * The signing requests that one agent runs at a time. At its default rate the leader queues 25 requests and refuses further ones, so this
 * leaves room for three servers that each request leaves for many dataplanes.
 */
const MAX_RUNNING = 8;

export interface IssueRequest extends LeafRequest {
  readonly datacenter: string;
  readonly token: Secret;
  readonly roots: CaRoots;
}

/** Issues a leaf: creates a key and has the servers sign its certificate. Only the caller gets the key; it is never sent to a server. */
export async function issueLeaf(server: ServerRpc, request: IssueRequest, signal: AbortSignal): Promise<IssuedCert> {
  const { service, dnsNames = [], datacenter, token, roots } = request;
  signal.throwIfAborted();
  const key = await generatePrivateKey('ec', 256);
  const place = { trustDomain: roots.TrustDomain, partition: DEFAULT_PARTITION, datacenter };
  const id: SpiffeId =
    request.isMeshGateway === true
      ? { kind: 'mesh-gateway', ...place }
      : { kind: 'service', ...place, namespace: DEFAULT_NAMESPACE, service };
  const csr = makeCsr(() => createCsr({ id, key, dnsNames }));
  const { value } = await server.call('ConnectCA.Sign', { csr }, { token, datacenter, signal });
  return { ...value, PrivateKeyPEM: key.pem.reveal() };
}

function makeCsr(build: () => string): string {
  try {
    return build();
  } catch (error) {
    if (error instanceof SpiffeIdError) throw new LictorError('invalid-argument', error.message, { cause: error });
    throw error;
  }
}

/** Limits the concurrent signing requests, because one that the leader refuses costs a new key and a pause of up to a minute. */
export function createSigningQueue(): InTurn {
  return atMostAtATime(MAX_RUNNING);
}
