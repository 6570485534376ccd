import { type JwtKey, readKeySet } from '@lictor/pki/internal';
import { LictorError, schema } from '@lictor/protocol/internal';
import { fetchAnswer, fetchJson } from '../json.ts';
import { isCertificatePem, parseEndpoint, urlBelow } from '../settings.ts';
import { refuse, refuseWithin, type VerifierDeps } from '../verifier.ts';
import type { KeySource } from './signature.ts';

/**
 * The shortest time between two fetches. Any caller can present a token with an unknown key, which would otherwise make the server call the
 * provider each time.
 */
export const MIN_REFETCH_MS = 10_000;
/** How long a document is cached. While the provider answers, a key that it has withdrawn is accepted for at most this long. */
export const DOCUMENT_TTL_MS = 5 * 60_000;
/** The age up to which a document is used while the provider fails. */
export const MAX_DOCUMENT_AGE_MS = 60 * 60_000;

const { list, object, string } = schema;
/** OpenID Connect Discovery 1.0, section 3. */
const discoveryDocument = object({
  issuer: string(),
  jwks_uri: string(),
  authorization_endpoint: string(),
  token_endpoint: string(),
  userinfo_endpoint: string(),
  token_endpoint_auth_methods_supported: list(string()),
});

/** The signer of a method's tokens. */
export interface JwtIssuer {
  readonly keys: KeySource;
  /** @throws LictorError when the keys cannot be fetched */
  readonly probe: () => Promise<void>;
}

export interface DiscoveredIssuer extends JwtIssuer {
  describe(): Promise<schema.Infer<typeof discoveryDocument>>;
  /** An endpoint that the discovery document names and that the server may call. */
  endpoint(name: 'jwks_uri' | 'token_endpoint' | 'userinfo_endpoint'): Promise<URL>;
  /** The endpoint for the user's browser, which the server never calls. */
  authorizationUrl(): Promise<URL>;
}

export function issuerByJwks(jwksUrl: string, caPem: string, deps: VerifierDeps): JwtIssuer {
  validateCa('JWKSCACert', caPem);
  const url = parseEndpoint('JWKSURL', jwksUrl, deps.outbound);
  return remoteIssuer('JWKSURL', async () => url, caPem, deps);
}

export function issuerByDiscovery(issuer: string, caPem: string, deps: VerifierDeps): DiscoveredIssuer {
  validateCa('OIDCDiscoveryCACert', caPem);
  const url = urlBelow(parseEndpoint('OIDCDiscoveryURL', issuer, deps.outbound), '/.well-known/openid-configuration');
  const document = cacheDocument(async () => {
    const found = await fetchJson(deps.outbound, discoveryDocument, { url, caPem });
    if (found.issuer === issuer) return found;
    return refuse(`the provider calls itself ${JSON.stringify(found.issuer.slice(0, 256))}, and OIDCDiscoveryURL must be exactly that`);
  }, deps);

  const locate = async (name: 'jwks_uri' | `${'token' | 'userinfo' | 'authorization'}_endpoint`): Promise<URL> => {
    const named = URL.parse((await document.get())[name]) ?? refuse(`the discovery document has no valid ${name}`);
    // Without TLS, a provider could direct the server to any service of the internal network.
    const isTrusted = named.protocol === 'https:' || (named.protocol === url.protocol && named.host === url.host);
    return isTrusted ? named : refuse(`the ${name} of the discovery document must use https`);
  };
  const endpoint: DiscoveredIssuer['endpoint'] = async (name) => parseEndpoint(name, (await locate(name)).href, deps.outbound);
  return {
    ...remoteIssuer('OIDCDiscoveryURL', () => endpoint('jwks_uri'), caPem, deps),
    describe: () => document.get(),
    endpoint,
    authorizationUrl: () => locate('authorization_endpoint'),
  };
}

function remoteIssuer(setting: string, locateKeys: () => Promise<URL>, caPem: string, deps: VerifierDeps): JwtIssuer {
  const document = cacheDocument(async () => {
    const { body } = await fetchAnswer(deps.outbound, { url: await locateKeys(), caPem });
    return readKeySet(body);
  }, deps);
  return {
    probe: async () => {
      const keys = await document.get().catch(refuseWithin(`error checking ${setting}`));
      if (keys.length === 0) refuse(`error checking ${setting}: the key set has no key that can verify a token`);
    },
    keys: async function* (keyId) {
      // As in Consul, only the ID selects a key, and a token without one may be signed by any.
      const candidatesIn = (keys: readonly JwtKey[]) => keys.filter(({ id }) => !keyId || id === keyId).map(({ jwk }) => jwk);
      const cached = await document.get().catch(refuseWithin('error fetching keys'));
      yield* candidatesIn(cached);
      // No cached key has verified the token, so the provider may have rotated its keys.
      const fresh = await document.refresh().catch(refuseWithin('error fetching keys'));
      if (fresh !== cached) yield* candidatesIn(fresh);
    },
  };
}

function validateCa(setting: string, pem: string): void {
  if (pem !== '' && !isCertificatePem(pem)) refuse(`error checking ${setting}: could not parse CA PEM value successfully`);
}

interface CachedDocument<T> {
  get(): Promise<T>;
  /** Fetches the document again, unless that was tried a moment ago. */
  refresh(): Promise<T>;
}

/** Caches a provider's keys or discovery document. Concurrent callers share one request. */
function cacheDocument<T>(load: () => Promise<T>, { clock, logger }: VerifierDeps): CachedDocument<T> {
  let known: { readonly atMs: number; readonly value: T } | undefined;
  let attempt: { readonly atMs: number; readonly result: Promise<T> } | undefined;
  const ageMs = ({ atMs }: { readonly atMs: number }): number => clock.monotonic() - atMs;

  const loadOrKeep = async (): Promise<T> => {
    try {
      known = { atMs: clock.monotonic(), value: await load() };
    } catch (error) {
      if (known === undefined || ageMs(known) >= MAX_DOCUMENT_AGE_MS) throw error;
      logger.warn('the identity provider failed; using its last answer', { error: LictorError.from(error).message });
    }
    return known.value;
  };
  const refresh = (): Promise<T> => {
    if (attempt === undefined || ageMs(attempt) >= MIN_REFETCH_MS) attempt = { atMs: clock.monotonic(), result: loadOrKeep() };
    return attempt.result;
  };
  return { refresh, get: async () => (known !== undefined && ageMs(known) < DOCUMENT_TTL_MS ? known.value : refresh()) };
}
