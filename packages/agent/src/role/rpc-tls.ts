import type { RuntimeConfig } from '@lictor/config';
import type { TlsMaterial } from '@lictor/pki/tls';
import type { NetworkConfig } from '@lictor/server';

type RpcTls = NonNullable<NetworkConfig['tls']>;

/** TLS for calls between agents. `material` holds the contents of the files, when they were read before. */
export function rpcTlsOf({ internalRpcTls, datacenter, domain, limits }: RuntimeConfig, material?: TlsMaterial): RpcTls {
  return {
    options: { ...internalRpcTls, datacenter, domain, handshakeTimeoutMs: limits.rpcHandshakeTimeoutMs },
    files: internalRpcTls,
    ...(material !== undefined && { material }),
  };
}

/** Returns null without a certificate when neither side is to be verified. A certificate alone allows both TLS and plain text. */
export function rpcTlsIfUsed(config: RuntimeConfig, material?: TlsMaterial): RpcTls | null {
  const { certFile, keyFile, verifyIncoming, verifyOutgoing } = config.internalRpcTls;
  return verifyIncoming || verifyOutgoing || (certFile !== '' && keyFile !== '') ? rpcTlsOf(config, material) : null;
}
