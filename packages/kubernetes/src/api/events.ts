import { createHash } from 'node:crypto';
import { messageOf } from '@lictor/base';
import type { KubeDeps } from './informer.ts';
import { EVENTS, type KubeObject, type ResourceType } from './resources.ts';

/** A reconciler finds the same problem at each retry. Kubernetes forgets an event after an hour, so it is renewed well before that. */
const REPEAT_AFTER_MS = 10 * 60_000;
const MAX_REMEMBERED = 10_000;
const MAX_MESSAGE_LENGTH = 1024;

/** Tells users of problems with their objects by events, which `kubectl describe` shows. */
export class EventRecorder {
  readonly #deps: KubeDeps;
  readonly #sentAtMs = new Map<string, number>();

  constructor(deps: KubeDeps) {
    this.#deps = deps;
  }

  /** Sends the event in the background. `reason` is one word in upper camel case, and `message` names the field and the remedy. */
  warn({ apiVersion, kind }: ResourceType, { metadata }: KubeObject, reason: string, message: string): void {
    const { kube, clock, logger } = this.#deps;
    const { name, namespace, uid = '' } = metadata;
    const id = createHash('sha256').update(`${uid} ${name} ${reason} ${message}`).digest('hex').slice(0, 20);
    if (!this.#isDue(id)) return;
    logger.warn(message, { kind, namespace, name });
    const event = {
      metadata: { name: `lictor.${id}`, namespace: namespace ?? 'default' },
      involvedObject: { apiVersion, kind, name, uid, ...(namespace !== undefined && { namespace }) },
      type: 'Warning',
      reason,
      message: message.slice(0, MAX_MESSAGE_LENGTH),
      source: { component: 'lictor' },
      lastTimestamp: new Date(clock.now()).toISOString(),
    };
    kube.apply(EVENTS, event).catch((error: unknown) => {
      this.#sentAtMs.delete(id);
      logger.debug('cannot record an event', { error: messageOf(error) });
    });
  }

  #isDue(id: string): boolean {
    const nowMs = this.#deps.clock.monotonic();
    if (nowMs - (this.#sentAtMs.get(id) ?? -Infinity) < REPEAT_AFTER_MS) return false;
    if (this.#sentAtMs.size >= MAX_REMEMBERED) this.#sentAtMs.clear();
    this.#sentAtMs.set(id, nowMs);
    return true;
  }
}
