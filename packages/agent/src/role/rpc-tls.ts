import type { RuntimeConfig } from '@lictor/config/internal';
import type { TlsMaterial } from '@lictor/pki/tls';
import type { NetworkConfig } from '@lictor/server/internal';

type RpcTls = NonNullable<NetworkConfig['tls']>;

/** TLS for calls between agents. `material` holds the contents of the files, when they were read before. */
export function rpcTlsOf({ internalRpcTls, datacenter, domain, limits }: RuntimeConfig, material?: TlsMaterial): RpcTls {
  return {
    options: { ...internalRpcTls, datacenter, domain, handshakeTimeoutMs: limits.rpcHandshakeTimeoutMs },
    files: internalRpcTls,
    ...(material !== undefined && { material }),
  };
}

/**
 * Returns the TLS settings for calls between agents, or null when there is no certificate and neither side is verified. With a certificate
 * but no verification, the RPC port accepts both TLS and plain text.
 */
export function rpcTlsIfUsed(config: RuntimeConfig, material?: TlsMaterial): RpcTls | null {
  const { certFile, keyFile, verifyIncoming, verifyOutgoing } = config.internalRpcTls;
  return verifyIncoming || verifyOutgoing || (certFile !== '' && keyFile !== '') ? rpcTlsOf(config, material) : null;
}
