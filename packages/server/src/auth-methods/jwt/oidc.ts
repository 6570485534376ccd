import { hash } from 'node:crypto';
import type { OidcAuthUrlRequest, OidcCallbackRequest } from '@lictor/protocol/internal';
import { type BrowserLogin, type MethodConfig, refuse, type Verifier, type VerifierDeps } from '../verifier.ts';
import { describeMappings, identityOfClaims } from './mappings.ts';
import { type Authorization, OidcClient } from './oidc-client.ts';
import { decodeJwtSettings, type JwtSettings } from './settings.ts';

export const PENDING_LOGIN_TTL_MS = 10 * 60_000;
export const MAX_PENDING_LOGINS = 4096;
const MAX_REDIRECT_URI_LENGTH = 2048;
const LOOPBACK_PORT = /^(https?:\/\/(?:localhost|127\.0\.0\.1|\[::1\])):\d{1,5}(?=\/|$)/;

interface PendingLogin extends Authorization {
  readonly expiresAtMs: number;
  /** Only the digest of the client's nonce is kept, so that the client cannot choose the size of a pending login. */
  readonly clientNonceDigest: string;
  readonly meta: OidcAuthUrlRequest['Meta'];
}

/** Logs people in through a browser, by the authorization code flow of OpenID Connect. */
export function createOidcVerifier(config: MethodConfig, deps: VerifierDeps): Verifier {
  const settings = decodeJwtSettings('oidc', config);
  for (const name of ['OIDCDiscoveryURL', 'OIDCClientID', 'AllowedRedirectURIs'] as const) {
    if (settings[name].length === 0) refuse(`'${name}' must be set for type "oidc"`);
  }
  const invalid = settings.AllowedRedirectURIs.filter((uri) => !URL.canParse(uri) || uri.length > MAX_REDIRECT_URI_LENGTH);
  if (invalid.length > 0) refuse(`Invalid AllowedRedirectURIs provided: [${invalid.join(' ')}]`);
  const client = new OidcClient(settings, deps);
  return {
    ...describeMappings(settings),
    probe: () => client.probe(),
    verify: async () => refuse('an auth method of type "oidc" takes no bearer token: log in with -type=oidc'),
    browserLogin: new OidcLogin(settings, client, deps),
  };
}

class OidcLogin implements BrowserLogin {
  readonly #settings: JwtSettings;
  readonly #client: OidcClient;
  readonly #deps: VerifierDeps;
  /** The pending logins by their OAuth `state` parameter, the oldest first. */
  readonly #pending = new Map<string, PendingLogin>();

  constructor(settings: JwtSettings, client: OidcClient, deps: VerifierDeps) {
    this.#settings = settings;
    this.#client = client;
    this.#deps = deps;
  }

  async begin({ RedirectURI, ClientNonce, Meta }: OidcAuthUrlRequest): Promise<string> {
    if (RedirectURI === '') refuse('missing redirect_uri');
    if (!this.#settings.AllowedRedirectURIs.map(withoutLoopbackPort).includes(withoutLoopbackPort(RedirectURI))) {
      refuse(`unauthorized redirect_uri: ${RedirectURI.slice(0, MAX_REDIRECT_URI_LENGTH)}`);
    }
    const { clock, random } = this.#deps;
    const randomText = (): string => Buffer.from(random.bytes(32)).toString('base64url');
    const authorization = { redirectUri: RedirectURI, state: randomText(), nonce: randomText(), codeVerifier: randomText() };
    const url = await this.#client.authorizationUrl(authorization);
    this.#makeRoom();
    this.#pending.set(authorization.state, {
      ...authorization,
      expiresAtMs: clock.monotonic() + PENDING_LOGIN_TTL_MS,
      clientNonceDigest: hash('sha256', ClientNonce),
      meta: Meta,
    });
    return url.href;
  }

  async finish({ State, Code, ClientNonce }: OidcCallbackRequest): ReturnType<BrowserLogin['finish']> {
    const { clock, logger } = this.#deps;
    if (Code === '') refuse('Provider login failed: OAuth code parameter not provided');
    const login = this.#pending.get(State);
    this.#pending.delete(State);
    if (login === undefined || login.expiresAtMs <= clock.monotonic()) refuse('Provider login failed: Expired or missing OAuth state.');
    if (login.clientNonceDigest !== hash('sha256', ClientNonce)) refuse('Provider login failed: invalid client nonce');
    const claims = await this.#client.redeem(Code, login);
    if (this.#settings.VerboseOIDCLogging) logger.debug('OIDC provider response', { claims: JSON.stringify(claims) });
    return { identity: identityOfClaims(claims, this.#settings), meta: login.meta };
  }

  /**
   * Removes expired logins, and the oldest one when the map is full. Refusing new logins instead would let one burst of requests lock all
   * users out until it expired.
   */
  #makeRoom(): void {
    for (const [state, { expiresAtMs }] of this.#pending) {
      if (this.#pending.size < MAX_PENDING_LOGINS && expiresAtMs > this.#deps.clock.monotonic()) return;
      this.#pending.delete(state);
    }
  }
}

/** Removes the port of a loopback URI, because a program on the user's machine may listen on any port (RFC 8252, section 7.3). */
function withoutLoopbackPort(uri: string): string {
  return uri.replace(LOOPBACK_PORT, '$1');
}
