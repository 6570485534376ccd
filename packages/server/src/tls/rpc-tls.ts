import type { SecureServerOptions } from 'node:http2';
import type { PeerCertificate, SecureContext, SecureContextOptions, TLSSocket } from 'node:tls';
import { type ChannelCredentials, ServerCredentials } from '@grpc/grpc-js';
import { plainSocketOf } from '@lictor/base/system';
import { asTrustAnchors } from '@lictor/pki/internal';
import { LictorError } from '@lictor/protocol/internal';
import { HANDSHAKE_EVENT } from '../server-rpc/connection-mux.ts';
import { buildSecureContext, contextOptions, type RpcTlsMaterial, type RpcTlsOptions } from './material.ts';
import { type MeshTrust, type ParsedMeshTrust, parseMeshTrust, readMeshCaller } from './mesh-caller.ts';
import { outgoingCredentials, requireCa } from './outgoing.ts';
import { namesAnyServer, namesServer, serverNameOf } from './server-name.ts';

/** Time limit for the TLS handshake, so that connections without one do not accumulate. */
const HANDSHAKE_TIMEOUT_MS = 5_000;

/** An incoming call, with the verified certificate of its caller; without one when it was not verified or not sent. */
export interface AuthenticatedCall {
  getAuthContext(): { readonly sslPeerCertificate?: PeerCertificate };
}

/**
 * TLS of a server's RPC port and of its connections to other servers.
 *
 * 1. Outgoing TLS connections always verify that the peer's certificate was issued by the configured CA.
 * 2. With `verifyServerHostname`, the peer's certificate must also have the name `server.<dc>.<domain>`.
 * 3. With `verifyIncoming`, plain text is refused. Otherwise TLS and plain text are accepted, so that a cluster can change to TLS server by server.
 * 4. After `trustMesh`, agents with certificates of the mesh's CA (auto_encrypt) may call as agents, but never as servers.
 * 5. With `verifyServerHostname` and `verifyIncoming`, callers that take part in Raft need that name, too, which certificates of client agents never
 *    have (CVE-2021-37219).
 */
export class RpcTls {
  readonly #options: RpcTlsOptions;
  readonly #serverName: string;
  readonly #server: RpcServerCredentials;
  readonly #enroll: RpcServerCredentials;
  readonly #channel: ChannelCredentials;
  #context: SecureContext;
  #material: RpcTlsMaterial;
  #mesh: ParsedMeshTrust | undefined;

  /** @throws LictorError `invalid-argument` when certificate, key or CA are missing or cannot be used */
  constructor(options: RpcTlsOptions, material: RpcTlsMaterial) {
    this.#options = options;
    this.#serverName = serverNameOf(options.datacenter, options.domain);
    const context = checkedContext(options, material);
    this.#material = material;
    this.#context = context.secure;
    this.#server = createRpcServerCredentials(options.verifyIncoming, context.options, options.handshakeTimeoutMs);
    this.#enroll = createRpcServerCredentials(false, context.options, options.handshakeTimeoutMs);
    this.#channel = outgoingCredentials(options, () => this.#context);
  }

  get serverCredentials(): ServerCredentials {
    return this.#server;
  }

  /** The credentials for `auto_encrypt` enrolment, which do not ask the caller for a certificate. */
  get enrollCredentials(): ServerCredentials {
    return this.#enroll;
  }

  /** PEM of the CAs that issue the servers' certificates. */
  get caPems(): readonly string[] {
    return this.#material.caPems;
  }

  get verifiesServerHostname(): boolean {
    return this.#options.verifyServerHostname;
  }

  /** Whether callers may use plain text. */
  get acceptsPlain(): boolean {
    return !this.#options.verifyIncoming;
  }

  get channelCredentials(): ChannelCredentials {
    return this.#channel;
  }

  /** Credentials for servers of another datacenter, whose certificates have the name of that datacenter. */
  channelTo(datacenter: string, node?: string): ChannelCredentials {
    return outgoingCredentials({ ...this.#options, datacenter }, () => this.#context, node);
  }

  /**
   * Uses other certificates for new connections; open ones are kept.
   * @throws LictorError `invalid-argument` and keeps the old ones
   */
  replace(material: RpcTlsMaterial): void {
    const context = checkedContext(this.#options, material);
    this.#material = material;
    this.#context = context.secure;
    this.#enroll.replace(context.options);
    this.#server.replace(this.#withMesh(context.options));
  }

  /**
   * Accepts agents with certificates of the mesh's CA on new connections. Servers are not verified with this CA, because it does not issue their
   * certificates.
   * @throws LictorError `invalid-argument` and keeps the old CA
   */
  trustMesh(mesh: MeshTrust): void {
    const parsed = parseMeshTrust(mesh, this.#material.caPems);
    const options = contextOptions(this.#options, this.#material);
    const withMesh = { ...options, ca: [...this.#material.caPems, ...mesh.rootPems].map(asTrustAnchors) };
    buildSecureContext(withMesh);
    this.#mesh = parsed;
    this.#server.replace(withMesh);
  }

  /** Why the caller may not act as a server; undefined when it may. */
  readonly refusalOfServer = (call: AuthenticatedCall): string | undefined => {
    const { verifyIncoming, verifyServerHostname } = this.#options;
    const certificate = call.getAuthContext().sslPeerCertificate;
    if (verifyIncoming && this.#mesh !== undefined) {
      const caller = certificate?.raw === undefined ? undefined : readMeshCaller(certificate.raw, this.#mesh);
      if (caller?.kind !== 'not-mesh') return `the caller's certificate is not a server's`;
    }
    if (!verifyIncoming || !verifyServerHostname) return undefined;
    if (certificate?.raw !== undefined && namesServer(certificate.raw, this.#serverName)) return undefined;
    return `the caller's certificate is not valid for ${this.#serverName}`;
  };

  /** Why the caller may not take part in WAN gossip, which is for the servers of all datacenters; undefined when it may. */
  readonly refusalOfWanServer = (call: AuthenticatedCall): string | undefined => {
    const raw = call.getAuthContext().sslPeerCertificate?.raw;
    if (raw === undefined) return 'the caller has sent no certificate';
    const isOfMesh = this.#mesh !== undefined && readMeshCaller(raw, this.#mesh).kind !== 'not-mesh';
    return !isOfMesh && namesAnyServer(raw, this.#options.domain) ? undefined : `the caller's certificate is not a server's`;
  };

  /** Why the caller may not act as an agent; undefined when it may. */
  readonly refusalOfAgent = (call: AuthenticatedCall): string | undefined => {
    if (!this.#options.verifyIncoming || this.#mesh === undefined) return undefined;
    const raw = call.getAuthContext().sslPeerCertificate?.raw;
    if (raw === undefined) return 'the caller has sent no certificate';
    const caller = readMeshCaller(raw, this.#mesh);
    return caller.kind === 'refused' ? caller.reason : undefined;
  };

  #withMesh(options: SecureContextOptions): SecureContextOptions {
    return this.#mesh === undefined ? options : { ...options, ca: [...this.#material.caPems, ...this.#mesh.rootPems].map(asTrustAnchors) };
  }
}

function checkedContext(options: RpcTlsOptions, material: RpcTlsMaterial) {
  requireCa(options, material);
  if (material.certPem === '' || material.keyPem.isEmpty) {
    throw new LictorError('invalid-argument', 'TLS between servers requires a Cert and Key pair in the configuration file');
  }
  const built = contextOptions(options, material);
  return { options: built, secure: buildSecureContext(built) };
}

/** TLS credentials of a gRPC server. Certificate and CA can be replaced while it runs, for new connections. */
export interface RpcServerCredentials extends ServerCredentials {
  replace(context: SecureContextOptions): void;
}

export function createRpcServerCredentials(
  isCallerVerified: boolean,
  context: SecureContextOptions,
  handshakeTimeoutMs = HANDSHAKE_TIMEOUT_MS,
): RpcServerCredentials {
  // The class is local, because one at the top of the file would load grpc-js in every server.
  class ReplaceableCredentials extends ServerCredentials {
    replace(next: SecureContextOptions): void {
      this.updateSecureContextOptions(next);
    }

    override _equals(other: ServerCredentials): boolean {
      return this === other;
    }
  }
  const options: SecureServerOptions = {
    requestCert: isCallerVerified,
    rejectUnauthorized: isCallerVerified,
    handshakeTimeout: handshakeTimeoutMs,
    // grpc-js hides its TLS server, so only this callback sees the socket of a caller that is going to be refused.
    ALPNCallback(this: TLSSocket, { protocols }) {
      plainSocketOf(this)?.emit(HANDSHAKE_EVENT, this);
      return protocols.find((protocol) => protocol === 'h2');
    },
  };
  return new ReplaceableCredentials(options, context);
}
