import type { PeerCertificate, SecureContext } from 'node:tls';
import { type CallCredentials, ChannelCredentials, type ChannelOptions, type VerifyOptions } from '@grpc/grpc-js';
import { LictorError } from '@lictor/protocol/internal';
import { ENROLL_PREFACE } from '../server-rpc/protocol.ts';
import type { RpcTlsMaterial, RpcTlsOptions } from './material.ts';
import { namesServer, serverNameOf } from './server-name.ts';

const ENROLL = Uint8Array.of(ENROLL_PREFACE);

type Target = Parameters<ChannelCredentials['_createSecureConnector']>[0];

type Connector = ReturnType<ChannelCredentials['_createSecureConnector']>;

/**
 * Credentials for connections to servers: TLS with the latest certificates, or plain text. `node` goes into the SNI name, by which a mesh
 * gateway selects the server.
 */
export function outgoingCredentials(options: RpcTlsOptions, context: () => SecureContext, node?: string): ChannelCredentials {
  if (!usesTls(options)) return ChannelCredentials.createInsecure();
  const serverName = serverNameOf(options.datacenter, options.domain);
  const checkServerIdentity = (_host: string, certificate: PeerCertificate): Error | undefined =>
    options.verifyServerHostname ? serverNameError(certificate, serverName) : undefined;
  const asked = node === undefined ? serverName : `${node}.${serverName}`;
  return createRpcChannelCredentials(asked.toLowerCase(), { checkServerIdentity, rejectUnauthorized: true }, context);
}

/**
 * Credentials for an agent without a client certificate, always with TLS. Servers are verified as `options` say when the agent has a CA. Without
 * a CA any server is accepted, as in Consul, and the caller should log a warning.
 */
export function enrollCredentials(options: RpcTlsOptions, context: () => SecureContext, isVerified: boolean): ChannelCredentials {
  const serverName = serverNameOf(options.datacenter, options.domain);
  const checkServerIdentity = (_host: string, certificate: PeerCertificate): Error | undefined =>
    isVerified && options.verifyServerHostname ? serverNameError(certificate, serverName) : undefined;
  return createRpcChannelCredentials(serverName, { checkServerIdentity, rejectUnauthorized: isVerified }, context, ENROLL);
}

/** @throws LictorError `invalid-argument` when there is no CA to verify servers by */
export function requireCa(options: RpcTlsOptions, { caPems }: RpcTlsMaterial): void {
  // Without a CA, Node would trust the public CAs.
  if (caPems.length === 0 && usesTls(options))
    throw new LictorError('invalid-argument', 'VerifyOutgoing set but no CA certificates were provided');
}

function usesTls({ verifyIncoming, verifyOutgoing = true, verifyServerHostname }: RpcTlsOptions): boolean {
  return verifyIncoming || verifyOutgoing || verifyServerHostname;
}

function serverNameError(certificate: PeerCertificate, serverName: string): Error | undefined {
  // Node does not handle every exception from this callback safely (CVE-2026-21637).
  try {
    if (namesServer(certificate.raw, serverName)) return undefined;
  } catch {
    // A certificate that cannot be read does not have the name.
  }
  return new Error(`x509: certificate is not valid for ${serverName}`);
}

/**
 * TLS credentials of a gRPC channel that ask for a fixed server name. grpc-js would ask for the address, and Node does not allow an IP address
 * there. Each connection uses the latest certificate and CA, so that existing channels follow a reload.
 * @param preface is sent in plain text before the TLS handshake
 */
export function createRpcChannelCredentials(
  serverName: string,
  verify: VerifyOptions,
  context: () => SecureContext,
  preface?: Uint8Array,
): ChannelCredentials {
  // The class is local, because one at the top of the file would load grpc-js in every server.
  class RpcChannelCredentials extends ChannelCredentials {
    override compose(): ChannelCredentials {
      throw new Error('these credentials cannot be combined with call credentials');
    }

    override _isSecure(): boolean {
      return true;
    }

    override _equals(other: ChannelCredentials): boolean {
      return this === other;
    }

    override _createSecureConnector(target: Target, options: ChannelOptions, callCredentials?: CallCredentials): Connector {
      const named = { ...options, 'grpc.ssl_target_name_override': serverName };
      const newest = (): Connector =>
        ChannelCredentials.createFromSecureContext(context(), verify)._createSecureConnector(target, named, callCredentials);
      const first = newest();
      return {
        connect: (socket) => {
          if (preface !== undefined) socket.write(preface);
          return newest().connect(socket);
        },
        waitForReady: () => first.waitForReady(),
        getCallCredentials: () => first.getCallCredentials(),
        destroy: () => first.destroy(),
      };
    }
  }
  return new RpcChannelCredentials();
}
