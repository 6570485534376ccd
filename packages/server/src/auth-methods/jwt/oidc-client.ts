import { createPrivateKey, hash, type KeyObject } from 'node:crypto';
import { randomUuid } from '@lictor/base';
import { schema } from '@lictor/protocol/internal';
import { SignJWT } from 'jose';
import { decodeJson, fetchAnswer, fetchJson } from '../json.ts';
import { refuse, refuseWithin, type VerifierDeps } from '../verifier.ts';
import { audiencesOf, refuseClaims, validateAudience, validateClaimTimes, validateIssuer, validateOpenIdClaims } from './claims.ts';
import { type DiscoveredIssuer, issuerByDiscovery } from './issuer.ts';
import { hasMappedClaims } from './mappings.ts';
import type { JwtSettings } from './settings.ts';
import { type Claims, claimsSchema, parseAlgorithms, verifyJwtSignature } from './signature.ts';

const ASSERTION_LIFE_SECONDS = 300;
const JWT_TYPE = /^application\/jwt\s*(?:;|$)/i;
const tokenAnswer = schema.object({ id_token: schema.string(), access_token: schema.string() });

/** The values that tie the provider's answer to one request for authorization. */
export interface Authorization {
  readonly redirectUri: string;
  readonly state: string;
  readonly nonce: string;
  /** The secret of PKCE (RFC 7636). */
  readonly codeVerifier: string;
}

/** The client's side of OpenID Connect Core 1.0, section 3.1. */
export class OidcClient {
  readonly #settings: JwtSettings;
  readonly #deps: VerifierDeps;
  readonly #issuer: DiscoveredIssuer;
  readonly #algorithms: readonly string[];
  readonly #assertionKey: KeyObject | undefined;

  constructor(settings: JwtSettings, deps: VerifierDeps) {
    const { OIDCClientSecret, OIDCClientAssertion } = settings;
    if ((OIDCClientSecret === '') === (OIDCClientAssertion === undefined)) {
      refuse(`exactly one of 'OIDCClientSecret' or 'OIDCClientAssertion' must be set for type "oidc"`);
    }
    this.#settings = settings;
    this.#deps = deps;
    this.#issuer = issuerByDiscovery(settings.OIDCDiscoveryURL, settings.OIDCDiscoveryCACert, deps);
    this.#algorithms = parseAlgorithms(settings.JWTSupportedAlgs);
    this.#assertionKey =
      OIDCClientAssertion &&
      (maybeRsaKey(OIDCClientAssertion.PrivateKey.PemKey) ??
        refuse('OIDCClientAssertion.PrivateKey.PemKey must be a private RSA key of at least 2048 bits in PEM format'));
  }

  async probe(): Promise<void> {
    await this.#issuer.probe();
    await this.#issuer.authorizationUrl();
    await this.#issuer.endpoint('token_endpoint');
  }

  async authorizationUrl({ redirectUri, state, nonce, codeVerifier }: Authorization): Promise<URL> {
    const { OIDCClientID, OIDCScopes, OIDCACRValues, OIDCClientUsePKCE = true } = this.#settings;
    const url = await this.#issuer.authorizationUrl();
    const parameters = {
      response_type: 'code',
      client_id: OIDCClientID,
      redirect_uri: redirectUri,
      scope: [...new Set(['openid', ...OIDCScopes])].join(' '),
      state,
      nonce,
      ...(OIDCACRValues.length > 0 && { acr_values: OIDCACRValues.join(' ') }),
      ...(OIDCClientUsePKCE && { code_challenge: hash('sha256', codeVerifier, 'base64url'), code_challenge_method: 'S256' }),
    };
    for (const [name, value] of Object.entries(parameters)) url.searchParams.set(name, value);
    return url;
  }

  /** @returns the verified claims of the user to whom the provider gave `code` */
  async redeem(code: string, authorization: Authorization): Promise<Claims> {
    const tokens = await this.#exchange(code, authorization).catch(refuseWithin('Provider login failed: Error exchanging oidc code'));
    const claims = await this.#verify(tokens.id_token, authorization).catch(refuseWithin('Token verification failed'));
    // The login fails without the user's details, because a selector such as `contractors not in list.groups` would match then.
    const details = await this.#userInfo(tokens.access_token, claims).catch(refuseWithin('Provider login failed: error reading userinfo'));
    return { ...details, ...claims };
  }

  async #exchange(code: string, { redirectUri, codeVerifier }: Authorization): Promise<schema.Infer<typeof tokenAnswer>> {
    const { OIDCDiscoveryCACert: caPem, OIDCClientUsePKCE = true } = this.#settings;
    const { headers, form } = await this.#credentials();
    const body = new URLSearchParams({ grant_type: 'authorization_code', code, redirect_uri: redirectUri, ...form });
    if (OIDCClientUsePKCE) body.set('code_verifier', codeVerifier);
    return fetchJson(this.#deps.outbound, tokenAnswer, {
      url: await this.#issuer.endpoint('token_endpoint'),
      headers: { ...headers, 'content-type': 'application/x-www-form-urlencoded' },
      body: body.toString(),
      caPem,
    });
  }

  /** How the server proves to the provider that it is the client (OpenID Connect Core 1.0, section 9). */
  async #credentials(): Promise<Partial<Record<'headers' | 'form', Readonly<Record<string, string>>>>> {
    const { OIDCClientID: id, OIDCClientSecret: secret } = this.#settings;
    if (this.#assertionKey !== undefined) {
      const type = 'urn:ietf:params:oauth:client-assertion-type:jwt-bearer';
      return { form: { client_id: id, client_assertion_type: type, client_assertion: await this.#signAssertion(this.#assertionKey) } };
    }
    const supported = (await this.#issuer.describe()).token_endpoint_auth_methods_supported;
    if (supported.includes('client_secret_post') && !supported.includes('client_secret_basic')) {
      return { form: { client_id: id, client_secret: secret } };
    }
    return { headers: { authorization: `Basic ${btoa(`${encodeURIComponent(id)}:${encodeURIComponent(secret)}`)}` } };
  }

  #signAssertion(key: KeyObject): Promise<string> {
    const { OIDCClientID: id, OIDCClientAssertion, OIDCDiscoveryURL } = this.#settings;
    const aud = OIDCClientAssertion?.Audience.length ? [...OIDCClientAssertion.Audience] : OIDCDiscoveryURL;
    const iat = Math.floor(this.#deps.clock.now() / 1000);
    return new SignJWT({ iss: id, sub: id, aud, iat, exp: iat + ASSERTION_LIFE_SECONDS, jti: randomUuid(this.#deps.random) })
      .setProtectedHeader({ alg: 'RS256', typ: 'JWT' })
      .sign(key);
  }

  async #verify(idToken: string, authorization: Authorization): Promise<Claims> {
    const { OIDCClientID, OIDCDiscoveryURL, BoundAudiences } = this.#settings;
    if (idToken === '') refuse('No id_token found in response.');
    const { nonce, ...claims } = await verifyJwtSignature(idToken, this.#algorithms, this.#issuer.keys);
    validateOpenIdClaims(claims, OIDCDiscoveryURL);
    validateClaimTimes(claims, this.#deps.clock.now());
    const isForUs = audiencesOf(claims).includes(OIDCClientID) && (claims['azp'] ?? OIDCClientID) === OIDCClientID;
    if (!isForUs) refuseClaims('the token was issued to another client');
    validateAudience(claims, BoundAudiences);
    if (nonce !== authorization.nonce) refuse('Invalid ID token nonce.');
    return claims;
  }

  /**
   * Fetches the claims of the userinfo endpoint. The result is empty when the provider has no such endpoint, or when the ID token has every
   * mapped claim.
   */
  async #userInfo(accessToken: string, claims: Claims): Promise<Claims> {
    if (hasMappedClaims(claims, this.#settings) || (await this.#issuer.describe()).userinfo_endpoint === '') return {};
    const { headers, body } = await fetchAnswer(this.#deps.outbound, {
      url: await this.#issuer.endpoint('userinfo_endpoint'),
      headers: { accept: 'application/json, application/jwt', authorization: `Bearer ${accessToken}` },
      caPem: this.#settings.OIDCDiscoveryCACert,
    });
    const isSigned = JWT_TYPE.test(headers['content-type'] ?? '');
    const details = isSigned ? await this.#verifyUserInfo(body.trim()) : decodeJson(claimsSchema, body, 'the answer');
    return details['sub'] === claims['sub'] ? details : refuse('it describes another subject than the ID token');
  }

  /** A signed answer should name its issuer and audience, but does not have to (OpenID Connect Core 1.0, section 5.3.2). */
  async #verifyUserInfo(answer: string): Promise<Claims> {
    const { OIDCClientID, OIDCDiscoveryURL } = this.#settings;
    const details = await verifyJwtSignature(answer, this.#algorithms, this.#issuer.keys);
    if ('iss' in details) validateIssuer(details, OIDCDiscoveryURL);
    if ('aud' in details && !audiencesOf(details).includes(OIDCClientID)) refuseClaims('the answer was made for another client');
    return details;
  }
}

function maybeRsaKey(pem: string): KeyObject | undefined {
  try {
    const key = createPrivateKey(pem);
    return key.asymmetricKeyType === 'rsa' && (key.asymmetricKeyDetails?.modulusLength ?? 0) >= 2048 ? key : undefined;
  } catch {
    return undefined;
  }
}
