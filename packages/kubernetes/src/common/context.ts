import type { LictorClient } from '@lictor/sdk';
import type { EventRecorder } from '../api/events.ts';
import type { Informers, KubeDeps } from '../api/informer.ts';
import type { Settings } from './settings.ts';

/** What each part of the controller works with. Its informers and queues end when `signal` aborts. */
export interface ControllerContext extends KubeDeps {
  readonly settings: Settings;
  readonly informers: Informers;
  readonly events: EventRecorder;
  /** The API of the servers, with a management token. */
  readonly servers: LictorClient;
  /** The certificate of the CA that has signed those of the servers, as PEM. It is empty when they use no TLS. */
  readonly serverCaPem: string;
}

/**
 * A part that only the leader runs, from the start of each term. It may resolve as soon as its informers and queues are set up. It copes
 * with outages of either side itself, and a rejection before the signal aborts ends the process.
 */
export type LeaderTask = (context: ControllerContext) => Promise<void>;

/** Returns a function that gives all parts of a leader's term the same object, and creates it for the first that asks. */
export function oncePerTerm<Context extends Pick<ControllerContext, 'signal'>, T>(
  create: (context: Context) => T,
): (context: Context) => T {
  const byTerm = new WeakMap<AbortSignal, T>();
  return (context) => {
    const shared = byTerm.get(context.signal) ?? create(context);
    byTerm.set(context.signal, shared);
    return shared;
  };
}
