import { doneWithin, sleep, type Timer } from '@lictor/base';
import { formatDuration, parseDuration } from '@lictor/protocol/internal';
import type { LictorClient } from '../client.ts';
import type { SessionDefinition } from '../endpoints/session.ts';
import { RELEASE_TIMEOUT_MS } from './constants.ts';

const RETRY_MS = 1_000;
/** Servers end a session twice its TTL after the last renewal. Its holder gives up earlier, and so has time to stop its work. */
const TTLS_UNTIL_LOST = 1.5;

/** A session that is renewed at half its TTL until it is ended or lost. */
export class HeldSession {
  readonly id: string;
  /** Is aborted when the session is gone, or is about to expire because its renewals fail. */
  readonly lost: AbortSignal;
  readonly #client: LictorClient;
  readonly #ended = new AbortController();
  readonly #renewing: Promise<void>;

  private constructor(client: LictorClient, id: string, ttlMs: number) {
    this.#client = client;
    this.id = id;
    this.lost = this.#ended.signal;
    this.#renewing = this.#renew(ttlMs);
  }

  static async create(client: LictorClient, definition: SessionDefinition, ttlMs: number, signal?: AbortSignal): Promise<HeldSession> {
    const id = await client.session.create({ ...definition, TTL: formatDuration(ttlMs) }, signal && { signal });
    return new HeldSession(client, id, ttlMs);
  }

  /** Stops renewing and destroys the session. If that fails, the session expires after its TTL. */
  async end(): Promise<void> {
    this.#ended.abort();
    await this.#renewing;
    await doneWithin(this.#client.clock, RELEASE_TIMEOUT_MS, this.#client.session.destroy(this.id)).catch(() => undefined);
  }

  async #renew(initialTtlMs: number): Promise<void> {
    // A session without a TTL never expires.
    if (initialTtlMs === 0) return;
    const { clock, session } = this.#client;
    const { signal } = this.#ended;
    let ttlMs = initialTtlMs;
    let pauseMs = ttlMs / 2;
    // The timer also ends a renewal that hangs, as it does in a network that drops all packets.
    const expireAfter = (delayMs: number): Timer => clock.setTimer(delayMs, () => this.#ended.abort());
    let expiry = expireAfter(ttlMs * TTLS_UNTIL_LOST);
    while (!signal.aborted) {
      try {
        await sleep(clock, pauseMs, signal);
        const sentMs = clock.monotonic();
        const renewed = await session.renew(this.id, { signal });
        if (renewed === undefined) break;
        ttlMs = parseDuration(renewed.TTL) || ttlMs;
        pauseMs = ttlMs / 2;
        expiry.cancel();
        expiry = expireAfter(sentMs + ttlMs * TTLS_UNTIL_LOST - clock.monotonic());
      } catch {
        pauseMs = RETRY_MS;
      }
    }
    expiry.cancel();
    this.#ended.abort();
  }
}
