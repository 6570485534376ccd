import type { EventEmitter } from 'node:events';

export type Emit = (event: string, ...args: unknown[]) => boolean;

/**
 * Hands some events to `interceptor` instead of their listeners. A listener could not hold back an event from the others, and frameworks
 * add theirs at any time.
 * @returns the function that emits an event to the listeners
 */
export function intercept(emitter: EventEmitter, events: readonly string[], interceptor: (event: string, args: unknown[]) => void): Emit {
  const emit: Emit = emitter.emit.bind(emitter);
  emitter.emit = (event: string, ...args: unknown[]): boolean => {
    if (!events.includes(event)) return emit(event, ...args);
    interceptor(event, args);
    return emitter.listenerCount(event) > 0;
  };
  return emit;
}
