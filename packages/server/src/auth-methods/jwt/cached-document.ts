import { LictorError } from '@lictor/protocol';
import type { VerifierDeps } from '../verifier.ts';

/** Anyone can present a token with an unknown key, so this is how often anyone can make the server call the provider. */
export const MIN_REFETCH_MS = 10_000;
/** A key that the provider has withdrawn is accepted for this long at most, as long as the provider answers. */
export const DOCUMENT_TTL_MS = 5 * 60_000;
/** The age up to which a document is used while the provider fails. */
export const MAX_DOCUMENT_AGE_MS = 60 * 60_000;

export interface CachedDocument<T> {
  get(): Promise<T>;
  /** Fetches the document again, unless that was tried a moment ago. */
  refresh(): Promise<T>;
}

/** Caches a provider's keys or discovery document. Concurrent callers share one request. */
export function cacheDocument<T>(load: () => Promise<T>, { clock, logger }: VerifierDeps): CachedDocument<T> {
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
