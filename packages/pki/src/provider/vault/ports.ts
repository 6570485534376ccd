import type { Clock, Logger, Random } from '@lictor/base';
import type { Environment, VaultTls } from './config.ts';
import type { CredentialFileRules } from './credential-files.ts';

export interface HttpRequest {
  /** The server, as an `http:`, `https:` or `unix:` URL whose path is put before `target`, or names the socket. */
  readonly address: URL;
  readonly method: string;
  /** The path and query. */
  readonly target: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | undefined;
}

export interface HttpAnswer {
  readonly status: number;
  /** The header `Location`. */
  readonly location: string | undefined;
  readonly body: string;
}

/** Sends one request. @throws Error when no whole answer arrives */
export type HttpTransport = (request: HttpRequest, signal: AbortSignal) => Promise<HttpAnswer>;

/** A signed request for `sts:GetCallerIdentity`, which Vault sends to AWS to learn who logs in. */
export interface SignedStsRequest {
  readonly method: string;
  readonly url: string;
  readonly headers: Readonly<Record<string, readonly string[]>>;
  readonly body: string;
}

/** Signs with the credentials that the `params` of the auth method lead to. The signature covers `headers`. */
export type StsSigner = (params: Readonly<Record<string, string>>, headers: Readonly<Record<string, string>>) => Promise<SignedStsRequest>;

export interface VaultDependencies {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly environment: Environment;
  readonly credentialFiles: CredentialFileRules;
  /** @throws PkiError for TLS files that cannot be used */
  readonly connect: (tls: VaultTls) => HttpTransport;
  /** Reads a small file with a credential. */
  readonly readCredential: (file: string) => Promise<string>;
  readonly signStsRequest: StsSigner;
}
