import { type Clock, type Logger, messageOf, sleep } from '@lictor/base';
import type { ControlPlane, SelfRegistration } from './control-plane.ts';

/** Consul's intervals: the service is registered again every 30 s, and its 30 s TTL check is passed every 10 s. */
const RECONCILE_MS = 30_000;
const HEARTBEAT_MS = 10_000;
const DEREGISTER_ATTEMPTS = 3;
const DEREGISTER_RETRY_MS = 500;

interface RegistrarDeps {
  readonly controlPlane: ControlPlane;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Keeps a proxy that is configured by flags registered at its agent while it runs (`-register`). */
export class SelfRegistrar {
  readonly #registration: SelfRegistration;
  readonly #deps: RegistrarDeps;
  readonly #abort = new AbortController();
  #running: Promise<void> | undefined;

  constructor(registration: SelfRegistration, deps: RegistrarDeps) {
    this.#registration = registration;
    this.#deps = deps;
  }

  start(): void {
    this.#running ??= this.#run();
  }

  /** Stops, and leaves the registration to the process that shares this proxy's listeners. */
  abandon(): void {
    this.#abort.abort();
  }

  /** Deregisters the service, with a few attempts. Never rejects. */
  async stop(): Promise<void> {
    if (this.#running === undefined) return;
    this.#abort.abort();
    await this.#running;
    const { controlPlane, clock, logger } = this.#deps;
    logger.info('stop request received, deregistering');
    for (let attempt = 1; attempt <= DEREGISTER_ATTEMPTS; attempt++) {
      if (await this.#succeeds('service deregister failed', () => controlPlane.deregister(this.#registration.id))) return;
      if (attempt < DEREGISTER_ATTEMPTS) await sleep(clock, DEREGISTER_RETRY_MS);
    }
  }

  async #run(): Promise<void> {
    const { controlPlane, clock, logger } = this.#deps;
    const { signal } = this.#abort;
    let registeredMs = Number.NEGATIVE_INFINITY;
    while (!signal.aborted) {
      if (clock.monotonic() - registeredMs < RECONCILE_MS) {
        await this.#succeeds('heartbeat failed', () => controlPlane.passCheck(this.#registration.checkId));
      } else if (await this.#succeeds('Failed to register Consul service', () => controlPlane.register(this.#registration))) {
        logger.info('registered Consul service', { service: this.#registration.id });
        registeredMs = clock.monotonic();
      }
      await sleep(clock, HEARTBEAT_MS, signal).catch(() => undefined);
    }
  }

  async #succeeds(warning: string, call: () => Promise<void>): Promise<boolean> {
    try {
      await call();
      return true;
    } catch (error) {
      this.#deps.logger.warn(warning, { error: messageOf(error) });
      return false;
    }
  }
}
