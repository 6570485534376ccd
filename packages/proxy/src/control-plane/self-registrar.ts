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
      try {
        await controlPlane.deregister(this.#registration.id);
        return;
      } catch (error) {
        logger.warn('service deregister failed', { error: messageOf(error) });
        if (attempt < DEREGISTER_ATTEMPTS) await sleep(clock, DEREGISTER_RETRY_MS);
      }
    }
  }

  async #run(): Promise<void> {
    const { clock } = this.#deps;
    const { signal } = this.#abort;
    let registeredMs = Number.NEGATIVE_INFINITY;
    while (!signal.aborted) {
      if (clock.monotonic() - registeredMs >= RECONCILE_MS) {
        if (await this.#register()) registeredMs = clock.monotonic();
      } else {
        await this.#heartbeat();
      }
      await sleep(clock, HEARTBEAT_MS, signal).catch(() => undefined);
    }
  }

  async #register(): Promise<boolean> {
    const { controlPlane, logger } = this.#deps;
    try {
      await controlPlane.register(this.#registration);
      logger.info('registered Consul service', { service: this.#registration.id });
      return true;
    } catch (error) {
      logger.warn('Failed to register Consul service', { error: messageOf(error) });
      return false;
    }
  }

  async #heartbeat(): Promise<void> {
    const { controlPlane, logger } = this.#deps;
    try {
      await controlPlane.passCheck(this.#registration.checkId);
    } catch (error) {
      logger.warn('heartbeat failed', { error: messageOf(error) });
    }
  }
}
