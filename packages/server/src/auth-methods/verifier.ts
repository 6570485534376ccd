import type { FilterType } from '@lictor/mesh';
import {
  type AclAuthMethod,
  type Clock,
  LictorError,
  type Logger,
  type OidcAuthUrlRequest,
  type OidcCallbackRequest,
  type Random,
} from '@lictor/protocol';

/** What an identity provider has confirmed about a caller. */
export interface VerifiedIdentity {
  /** What the selectors of binding rules test. */
  readonly fields: object;
  /** What `${name}` stands for in binding rules. */
  readonly variables: ReadonlyMap<string, string>;
}

/** Verifies the logins of one auth method. Its functions throw a LictorError whose message contains no credential. */
export interface Verifier {
  /** The type of `VerifiedIdentity.fields`. */
  readonly selectors: FilterType;
  readonly variableNames: readonly string[];
  /** Tries the settings that only the provider can confirm, before they are stored. */
  probe?(): Promise<void>;
  verify(bearerToken: string, signal?: AbortSignal): Promise<VerifiedIdentity>;
  /** Only the type `oidc` has it. */
  readonly browserLogin?: BrowserLogin;
}

export interface BrowserLogin {
  /** @returns the provider's URL that the user has to open */
  begin(request: OidcAuthUrlRequest): Promise<string>;
  finish(request: OidcCallbackRequest): Promise<{ readonly identity: VerifiedIdentity; readonly meta: OidcAuthUrlRequest['Meta'] }>;
}

/** The settings of a type, as the operator wrote them. */
export type MethodConfig = AclAuthMethod['Config'];

export interface OutboundRequest {
  readonly url: URL;
  /** By lower-case name. */
  readonly headers?: Readonly<Record<string, string>>;
  /** A request with a body is a POST, and one without is a GET. */
  readonly body?: string;
  /** The only authorities to trust; empty or absent for those of the machine. */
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

/** Ends a login or the validation of settings. Clients expect Consul's status 500 for both. */
export function refuse(message: string): never {
  throw new LictorError('rejected', message);
}

/** Makes a handler that throws an error again with its context in front. */
export function refuseWithin(context: string): (thrown: unknown) => never {
  return (thrown) => {
    const { code, message } = LictorError.from(thrown);
    throw new LictorError(code === 'internal' ? 'rejected' : code, `${context}: ${message}`);
  };
}
