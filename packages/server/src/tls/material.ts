import type { SecureContext, SecureContextOptions } from 'node:tls';
import { type Clock, type Logger, messageOf } from '@lictor/base';
import * as tls from '@lictor/pki/tls';
import { LictorError } from '@lictor/protocol/internal';

/** TLS settings of the RPC port (`tls.internal_rpc`). */
export interface RpcTlsOptions extends tls.TlsParameters {
  /** The datacenter whose server name the servers' certificates must have. */
  readonly datacenter: string;
  /** The DNS domain, `consul` by default. A final dot is ignored. */
  readonly domain: string;
  /** Whether callers must present a certificate of the CA (`verify_incoming`). */
  readonly verifyIncoming: boolean;
  /** Whether outgoing calls use TLS (`verify_outgoing`). `verifyIncoming` and `verifyServerHostname` imply it. Default: true. */
  readonly verifyOutgoing?: boolean;
  /** Certificates of servers must have the name `server.<dc>.<domain>`; with `verifyIncoming`, also those of callers that act as servers. */
  readonly verifyServerHostname: boolean;
  /** The time limit for a caller's TLS handshake in ms; 0 means Node's limit of 120 s. Default: 5000. */
  readonly handshakeTimeoutMs?: number;
}

/** The contents of the TLS files. Only these CAs are trusted. */
export type RpcTlsMaterial = tls.TlsMaterial;

export type RpcTlsFiles = tls.TlsFiles;

export interface RpcTlsConfig {
  /** The rules for verifying callers and servers. */
  readonly options: RpcTlsOptions;
  /** The paths of the certificate, the key and the CAs. */
  readonly files: RpcTlsFiles;
  /** The contents of the files, if they were read already. Default: they are read at the start. */
  readonly material?: RpcTlsMaterial;
}

export interface LoadDeps {
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Reads and checks the files, and logs a warning for certificates that peers may refuse. @throws LictorError `invalid-argument` that names the file */
export function loadRpcTlsFiles(files: RpcTlsFiles, { clock, logger }: LoadDeps, parameters?: tls.TlsParameters): RpcTlsMaterial {
  try {
    const { material, warnings } = tls.loadTlsFiles(files, clock.now(), parameters);
    for (const warning of warnings) logger.warn(warning);
    return material;
  } catch (error) {
    if (!(error instanceof tls.TlsFileError)) throw error;
    throw new LictorError('invalid-argument', error.message, { cause: error });
  }
}

export const contextOptions = tls.secureContextOptions;

/** @throws LictorError `invalid-argument` when certificate, key or CA cannot be used */
export function buildSecureContext(options: SecureContextOptions): SecureContext {
  try {
    return tls.buildSecureContext(options);
  } catch (thrown) {
    const why = messageOf(thrown);
    throw new LictorError('invalid-argument', `Failed to load cert/key pair: ${why}`, { cause: thrown });
  }
}
