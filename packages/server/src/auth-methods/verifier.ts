import type { Clock, Logger, Random } from '@lictor/base';
import type { FilterType } from '@lictor/mesh/internal';
import { type AclAuthMethod, LictorError, type OidcAuthUrlRequest, type OidcCallbackRequest, rejected } from '@lictor/protocol/internal';

/** The identity of a caller, as an identity provider has confirmed it. */
export interface VerifiedIdentity {
  /** The values that the selectors of binding rules are evaluated on. */
  readonly fields: object;
  /** The values of the `${name}` variables in binding rules. */
  readonly variables: ReadonlyMap<string, string>;
}

/** Verifies the logins of one auth method. Its functions throw a LictorError whose message contains no credential. */
export interface Verifier {
  /** The type of `VerifiedIdentity.fields`. */
  readonly selectors: FilterType;
  readonly variableNames: readonly string[];
  /** Checks the settings against the identity provider, before they are stored. */
  probe?(): Promise<void>;
  verify(bearerToken: string, signal?: AbortSignal): Promise<VerifiedIdentity>;
  /** Present only for the type `oidc`. */
  readonly browserLogin?: BrowserLogin;
}

export interface BrowserLogin {
  /** @returns the provider's URL that the user has to open */
  begin(request: OidcAuthUrlRequest): Promise<string>;
  finish(request: OidcCallbackRequest): Promise<{ readonly identity: VerifiedIdentity; readonly meta: OidcAuthUrlRequest['Meta'] }>;
}

/** The `Config` of an auth method, as the operator wrote it. */
export type MethodConfig = AclAuthMethod['Config'];

export interface OutboundRequest {
  readonly url: URL;
  /** By lower-case name. */
  readonly headers?: Readonly<Record<string, string>>;
  /** A request with a body is a POST, and one without is a GET. */
  readonly body?: string;
  /** The only CAs to trust, as PEM. When it is empty or absent, the machine's CAs are trusted. */
  readonly caPem?: string;
  /** Ends the request when its caller has gone. */
  readonly signal?: AbortSignal | undefined;
}

export interface OutboundResponse {
  readonly status: number;
  /** By lower-case name. */
  readonly headers: Readonly<Partial<Record<'content-type' | 'retry-after', string | undefined>>>;
  readonly body: string;
}

/** The only way from an auth method to the network. */
export interface Outbound {
  /** @throws LictorError when the URL alone shows that `send` would refuse it */
  requireAllowed(url: URL): void;
  /** Follows no redirect. @throws LictorError */
  send(request: OutboundRequest): Promise<OutboundResponse>;
}

export interface VerifierDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly outbound: Outbound;
}

/** Fails a login or the validation of settings. Clients expect Consul's status 500 for both. */
export function refuse(message: string): never {
  throw rejected(message);
}

/** Returns a `catch` handler that rethrows the error with `context` before its message. */
export function refuseWithin(context: string): (thrown: unknown) => never {
  return (thrown) => {
    const { code, message } = LictorError.from(thrown);
    throw new LictorError(code === 'internal' ? 'rejected' : code, `${context}: ${message}`);
  };
}
