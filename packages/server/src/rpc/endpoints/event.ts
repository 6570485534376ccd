import { type FiredEvent, LictorError, rejected } from '@lictor/protocol/internal';
import type { AsyncReadEndpoints } from '../types.ts';

/** Sends a user event to all agents of this datacenter. @throws Error when it is too large */
export type FireEvent = (event: FiredEvent) => void;

/** Fires events that PUT /v1/event/fire/:name forwards from another datacenter (`?dc=`). */
export function createEventAsyncReads(fireEvent: FireEvent | undefined) {
  return {
    'Event.Fire': async (event) => {
      if (event.Name === '') throw new LictorError('invalid-argument', 'not a user event');
      if (fireEvent === undefined) throw rejected('user events need a gossip pool, and this server has none');
      fireEvent(event);
      return { index: 1, value: null };
    },
  } satisfies AsyncReadEndpoints;
}
