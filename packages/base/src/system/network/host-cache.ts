import { type Clock, doneWithin } from '../../ports/clock.ts';
import { errorCodeOf } from '../../unknown.ts';

/** Returns at least one IP address of a host. */
export type ResolveHost = (host: string) => Promise<readonly string[]>;

export interface KnownHost {
  readonly addresses: readonly string[];
  readonly foundMs: number;
  /** True when a later lookup was overdue. Only the caller that starts the next lookup then waits for it. */
  isInOutage?: boolean;
}

/** An answer is used for this long without another lookup. */
export const FRESH_MS = 1000;
/** How long a caller waits for a lookup before it takes the last known addresses. It is half of the shortest default connect timeout. */
export const LOOKUP_WAIT_MS = 500;
/** RFC 8767, section 5, suggests one to three days. */
export const MAX_STALE_MS = 24 * 3_600_000;
export const MAX_KNOWN_HOSTS = 4096;

/** Remembers the addresses of host names. Each name has at most one lookup in progress, however many callers wait for it. */
export class HostCache {
  readonly #find: ResolveHost;
  readonly #clock: Clock;
  /** The names in the order of their last answers, the oldest first. */
  readonly #known: Map<string, KnownHost>;
  readonly #lookups = new Map<string, Promise<readonly string[]>>();

  constructor(find: ResolveHost, clock: Clock, known = new Map<string, KnownHost>()) {
    this.#find = find;
    this.#clock = clock;
    this.#known = known;
  }

  /** Returns the addresses that the name has now. @throws the error of the lookup */
  async current(name: string): Promise<readonly string[]> {
    const fresh = this.#knownWithin(FRESH_MS, name);
    if (fresh !== undefined) return fresh.addresses;
    return this.#lookups.get(name) ?? this.#startLookup(name);
  }

  /** Like `current`, but returns the last known addresses while lookups fail or are slow. A name that no longer exists still fails. */
  async lastKnown(name: string): Promise<readonly string[]> {
    const known = this.#knownWithin(MAX_STALE_MS, name);
    if (known === undefined || this.#knownWithin(FRESH_MS, name) !== undefined) return this.current(name);
    if (known.isInOutage && this.#lookups.has(name)) return known.addresses;
    const lookup = this.current(name).catch((error: Error) => (isNoSuchHost(error) ? Promise.reject(error) : known.addresses));
    if (await doneWithin(this.#clock, LOOKUP_WAIT_MS, lookup)) return lookup;
    known.isInOutage = true;
    return known.addresses;
  }

  #knownWithin(maxAgeMs: number, name: string): KnownHost | undefined {
    const known = this.#known.get(name);
    return known !== undefined && this.#clock.monotonic() - known.foundMs < maxAgeMs ? known : undefined;
  }

  #startLookup(name: string): Promise<readonly string[]> {
    const lookup = this.#lookUp(name).finally(() => this.#lookups.delete(name));
    this.#lookups.set(name, lookup);
    return lookup;
  }

  async #lookUp(name: string): Promise<readonly string[]> {
    try {
      const addresses = await this.#find(name);
      this.#known.delete(name);
      this.#known.set(name, { addresses, foundMs: this.#clock.monotonic() });
      if (this.#known.size > MAX_KNOWN_HOSTS) this.#known.delete(this.#known.keys().next().value!);
      return addresses;
    } catch (error) {
      if (isNoSuchHost(error)) this.#known.delete(name);
      throw error;
    }
  }
}

function isNoSuchHost(error: unknown): boolean {
  return errorCodeOf(error) === 'ENOTFOUND';
}
