import { generateKeyPairSync, hash, randomUUID, sign } from 'node:crypto';
import type { Clock } from '@lictor/base';
import { type ProviderAnswer, serveProvider } from './provider.ts';

/** Signs JWTs without the library that verifies them. */
export class JwtSigner {
  readonly #keys = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  readonly pem: string = this.#keys.publicKey.export({ type: 'spki', format: 'pem' }).toString();
  readonly jwk: { readonly kid: string } = { ...this.#keys.publicKey.export({ format: 'jwk' }), kid: randomUUID() };

  sign(claims: object, header: object = {}): string {
    const parts = [{ alg: 'ES256', kid: this.jwk.kid, ...header }, claims];
    const input = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
    return `${input}.${sign('sha256', Buffer.from(input), { key: this.#keys.privateKey, dsaEncoding: 'ieee-p1363' }).toString('base64url')}`;
  }
}

/** An OpenID provider with one user and one client, which must use PKCE. Tests change its answers through the fields. */
export class OpenIdProvider {
  signer: JwtSigner = new JwtSigner();
  isDown = false;
  discovery: object = {};
  idClaims: object = {};
  userInfo: object = { sub: 'ada', groups: ['ops'] };
  /** When it is set, the userinfo endpoint answers with this JWT. */
  signUserInfo: ((provider: OpenIdProvider) => string) | undefined;
  /** Members that are added to the published key, and entries that stand before it. */
  keyMembers: object = {};
  otherKeys: readonly unknown[] = [];
  isClient = (authorization: string | undefined, _form: URLSearchParams): boolean =>
    authorization === `Basic ${btoa('lictor:canary%2Fsecret')}`;
  /** Returns the address to which a browser is sent from the page of consent. */
  redirect = (authorizationUrl: string): string => this.authorize(authorizationUrl).href;
  url = '';
  caPem = '';
  paths: readonly string[] = [];
  readonly #codes = new Map<string | null, URLSearchParams>();

  static async start(clock: Clock): Promise<OpenIdProvider> {
    const provider = new OpenIdProvider();
    const served = await serveProvider('https', ({ url, headers }, body) =>
      provider.#answer(url, headers.authorization, body, clock.now()),
    );
    return Object.assign(provider, served);
  }

  /** The settings of a method of type `oidc`. */
  get config(): Record<string, unknown> {
    return {
      OIDCDiscoveryURL: this.url,
      OIDCDiscoveryCACert: this.caPem,
      OIDCClientID: 'lictor',
      OIDCClientSecret: 'canary/secret',
      AllowedRedirectURIs: ['http://127.0.0.1:8550/oidc/callback'],
      ClaimMappings: { sub: 'user' },
      ListClaimMappings: { groups: 'groups' },
    };
  }

  /** The user consents. @returns the URL to which the browser is redirected */
  authorize(authorizationUrl: string): URL {
    const query = new URL(authorizationUrl).searchParams;
    const code = randomUUID();
    if (query.get('response_type') === 'code' && query.get('scope')?.includes('openid')) this.#codes.set(code, query);
    return new URL(`${query.get('redirect_uri')}?code=${code}&state=${query.get('state')}`);
  }

  #userInfo(): ProviderAnswer {
    if (this.signUserInfo === undefined) return [200, this.userInfo];
    return [200, `${this.signUserInfo(this)}\n`, { 'content-type': 'application/jwt; charset=utf-8' }];
  }

  #answer(path: string | undefined, authorization: string | undefined, body: string, nowMs: number): ProviderAnswer {
    const { url } = this;
    if (this.isDown) return [503, ''];
    if (path === '/keys') return [200, { keys: [...this.otherKeys, { ...this.signer.jwk, ...this.keyMembers }] }];
    if (path === '/me') return authorization === 'Bearer canary-access' ? this.#userInfo() : [401, ''];
    if (path === '/.well-known/openid-configuration') {
      const endpoints = { authorization_endpoint: `${url}/auth`, token_endpoint: `${url}/token`, userinfo_endpoint: `${url}/me` };
      return [200, { issuer: url, jwks_uri: `${url}/keys`, ...endpoints, ...this.discovery }];
    }
    if (path?.startsWith('/auth?')) return [302, '', { location: this.redirect(url + path) }];
    if (path !== '/token') return [404, ''];
    const form = new URLSearchParams(body);
    if (!this.isClient(authorization, form)) return [401, { error: 'invalid_client' }];
    const asked = this.#codes.get(form.get('code'));
    this.#codes.delete(form.get('code'));
    const challenge = hash('sha256', form.get('code_verifier') ?? '', 'base64url');
    if (asked?.get('code_challenge') !== challenge || asked.get('redirect_uri') !== form.get('redirect_uri'))
      return [400, { error: 'invalid_grant' }];
    const iat = Math.floor(nowMs / 1000);
    const claims = { iss: url, sub: 'ada', aud: asked.get('client_id'), iat, exp: iat + 300, nonce: asked.get('nonce'), ...this.idClaims };
    return [200, { token_type: 'Bearer', access_token: 'canary-access', id_token: this.signer.sign(claims) }];
  }
}
