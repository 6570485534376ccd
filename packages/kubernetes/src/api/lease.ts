import { doneWithin, messageOf, sleep, type Timer } from '@lictor/base';
import type { KubeDeps } from './informer.ts';
import { isConflict } from './kube-api.ts';
import { type Lease, LEASES } from './resources.ts';

/** The others take over when the lease has not changed for this long by their own clocks, so the machines' clocks need not agree. */
const LEASE_SECONDS = 15;
/** A leader that could not renew for this long stops, well before another can start. */
const RENEW_DEADLINE_MS = 10_000;
const ROUND_MS = 1000;

export interface LeaseOptions {
  readonly namespace: string;
  readonly name: string;
  /** What tells this process from the others, usually the name of its pod. */
  readonly identity: string;
}

/**
 * Contends for a lease until the signal aborts, and calls `lead` at the start of each term with a signal that aborts at its end. At the
 * end it gives the lease up, so that a rollout does not wait for it to expire.
 */
export async function contend(options: LeaseOptions, deps: KubeDeps, lead: (term: AbortSignal) => void): Promise<void> {
  const { clock, logger, signal } = deps;
  const candidate = new Candidate(options, deps);
  let term: AbortController | undefined;
  let deadline: Timer | undefined;
  const stepDown = (): void => {
    deadline?.cancel();
    if (term !== undefined) logger.info('this controller no longer leads');
    term?.abort();
    term = undefined;
  };
  signal.addEventListener('abort', stepDown, { once: true });
  while (!signal.aborted) {
    const askedAtMs = clock.monotonic();
    const holds = await candidate.acquireOrRenew();
    const remainingMs = askedAtMs + RENEW_DEADLINE_MS - clock.monotonic();
    if (holds === false) stepDown();
    if (holds === true && remainingMs > 0 && !signal.aborted) {
      deadline?.cancel();
      deadline = clock.setTimer(remainingMs, stepDown);
      if (term === undefined) {
        logger.info('this controller leads');
        term = new AbortController();
        lead(term.signal);
      }
    }
    await sleep(clock, ROUND_MS, signal).catch(() => undefined);
  }
  await doneWithin(clock, ROUND_MS, candidate.release());
}

class Candidate {
  readonly #options: LeaseOptions;
  readonly #deps: KubeDeps;
  #seen = { version: '', atMs: 0 };
  #held: Lease | undefined;

  constructor(options: LeaseOptions, deps: KubeDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /** Returns whether this process holds the lease, or undefined when the API server has not said. */
  async acquireOrRenew(): Promise<boolean | undefined> {
    const { kube, clock, logger } = this.#deps;
    const { namespace, name, identity } = this.#options;
    try {
      const lease = await kube.get(LEASES, { namespace, name });
      if (lease !== undefined && !this.#isAvailable(lease)) return false;
      const spec = { holderIdentity: identity, leaseDurationSeconds: LEASE_SECONDS, renewTime: microTime(clock.now()) };
      this.#held = await (lease === undefined
        ? kube.create(LEASES, { metadata: { namespace, name }, spec })
        : kube.replace(LEASES, { ...lease, spec }));
      return true;
    } catch (error) {
      if (!isConflict(error)) logger.warn('cannot renew the lease', { error: messageOf(error) });
      return undefined;
    }
  }

  /** The write fails, as it should, when another process has taken the lease since. */
  async release(): Promise<void> {
    if (this.#held !== undefined) await this.#deps.kube.replace(LEASES, { ...this.#held, spec: {} }).catch(() => undefined);
  }

  #isAvailable({ metadata, spec }: Lease): boolean {
    const nowMs = this.#deps.clock.monotonic();
    const version = metadata.resourceVersion ?? '';
    if (version !== this.#seen.version) this.#seen = { version, atMs: nowMs };
    if (!spec?.holderIdentity || spec.holderIdentity === this.#options.identity) return true;
    return nowMs - this.#seen.atMs >= (spec.leaseDurationSeconds ?? LEASE_SECONDS) * 1000;
  }
}

/** A lease's times must have exactly six digits after the second. */
function microTime(nowMs: number): string {
  return new Date(nowMs).toISOString().replace('Z', '000Z');
}
