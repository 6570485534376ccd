import { isDeepStrictEqual } from 'node:util';
import { messageOf } from '@lictor/base';
import { type JwtProvider, jwtProviderSchema } from '@lictor/mesh/internal';
import { type ConfigEntry, decode, HTTP_TOKEN } from '@lictor/protocol/internal';
import type { HttpRequest } from '../../http/exchange.ts';
import { setHeader } from '../../http/headers.ts';
import type { KeyCacheDeps } from './key-cache.ts';
import { compileLocations, type Location } from './locations.ts';
import { JwtVerifier, type Verification } from './verifier.ts';

/** The result of verifying the JWTs of one request. */
export interface JwtResult {
  /** The claims of the valid tokens, by the name of the provider that verified them. */
  readonly claims: ReadonlyMap<string, unknown>;
  /** Why the request's token is invalid. Empty when the request has a valid token, or no token. */
  readonly failure: string;
}

export const NO_TOKENS: JwtResult = { claims: new Map(), failure: '' };

interface Provider {
  readonly entry: JwtProvider;
  readonly locations: readonly Location[];
  readonly verifier: JwtVerifier;
  /** The header in which the application gets the payload, or empty. */
  readonly payloadHeader: string;
}

/** The jwt-provider entries of one snapshot. They only establish claims: the intentions decide whether a request needs any. */
export class JwtProviders {
  readonly #providers: Provider[] = [];

  /** A provider whose entry is the same in `former` keeps its keys and its cache of verified tokens. */
  constructor(entries: readonly ConfigEntry[], deps: KeyCacheDeps, former: JwtProviders | undefined) {
    const known = former === undefined ? [] : former.#providers;
    for (const given of entries) {
      const logger = deps.logger.with({ provider: given.Name });
      try {
        const entry = decode(jwtProviderSchema, given);
        this.#providers.push(known.find((other) => isDeepStrictEqual(other.entry, entry)) ?? createProvider(entry, { ...deps, logger }));
      } catch (error) {
        logger.error('ignoring an unusable jwt-provider entry', { error: messageOf(error) });
        this.#providers.push(...known.filter(({ entry }) => entry.Name === given.Name));
      }
    }
  }

  get payloadHeaders(): readonly string[] {
    return this.#providers.map(({ payloadHeader }) => payloadHeader).filter((name) => name !== '');
  }

  /**
   * Verifies the request's tokens, synchronously unless a signature has to be checked. The claims in `earlier` are kept without a new
   * check. A returned promise never rejects.
   */
  verify(request: HttpRequest, earlier = NO_TOKENS): JwtResult | Promise<JwtResult> {
    if (this.#providers.length === 0) return NO_TOKENS;
    const claims = new Map(earlier.claims);
    const failures = new Set<string>();
    const pending: Promise<unknown>[] = [];
    for (const provider of this.#providers) {
      const { Name } = provider.entry;
      const [token, other] = findTokens(provider, request);
      if (token === undefined || claims.has(Name)) continue;
      const record = (result: Verification): unknown => (typeof result === 'string' ? failures.add(result) : claims.set(Name, result));
      // Several tokens are refused, because the application might read a different one than the one that was verified.
      const outcome = other === undefined ? provider.verifier.verify(token) : 'Jwt is ambiguous: the request has several';
      if (outcome instanceof Promise) pending.push(outcome.then(record));
      else record(outcome);
    }
    const conclude = (): JwtResult => ({ claims, failure: claims.size > 0 ? '' : [...failures].join('; ') });
    return pending.length === 0 ? conclude() : Promise.all(pending).then(conclude);
  }

  /**
   * Removes verified tokens and adds their payloads, as the providers ask. The request gets a new list of headers, so that a copy of the
   * request that was made before still has its tokens.
   */
  forward(request: HttpRequest, { claims }: JwtResult): void {
    if (claims.size === 0) return;
    const received = { ...request };
    request.headers = [...request.headers];
    for (const provider of this.#providers) {
      if (!claims.has(provider.entry.Name)) continue;
      for (const location of provider.locations) if (location.find(received).length > 0) location.remove?.(request);
      if (provider.payloadHeader === '') continue;
      const [token = ''] = findTokens(provider, received);
      const payload = Buffer.from(token.split('.')[1] ?? '', 'base64url').toString('base64url');
      const length = provider.entry.Forwarding?.PadForwardPayloadHeader === true ? Math.ceil(payload.length / 4) * 4 : 0;
      setHeader(request.headers, provider.payloadHeader, payload.padEnd(length, '='));
    }
  }
}

function createProvider(entry: JwtProvider, deps: KeyCacheDeps): Provider {
  const payloadHeader = entry.Forwarding?.HeaderName.toLowerCase() ?? '';
  if (payloadHeader !== '' && !HTTP_TOKEN.test(payloadHeader)) throw new Error('Forwarding.HeaderName is not the name of a header');
  return { entry, payloadHeader, locations: compileLocations(entry), verifier: new JwtVerifier(entry, deps) };
}

function findTokens({ locations }: Provider, request: HttpRequest): ReadonlySet<string> {
  return new Set(locations.flatMap((location) => location.find(request)));
}
