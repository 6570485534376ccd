import { type FiredEvent, LictorError } from '@lictor/protocol/internal';
import type { AsyncReadEndpoint, AsyncReadEndpoints } from '../types.ts';

/** Sends a user event to all agents of this datacenter. @throws Error when it is too large */
export type FireEvent = (event: FiredEvent) => void;

/** Fires events that PUT /v1/event/fire/:name forwards from another datacenter (`?dc=`). */
export function createEventAsyncReads(fireEvent: FireEvent | undefined) {
  const fire: AsyncReadEndpoint<'Event.Fire'> = async (event) => {
    if (event.Name === '') throw new LictorError('invalid-argument', 'not a user event');
    if (fireEvent === undefined) throw new LictorError('rejected', 'user events need a gossip pool, and this server has none');
    fireEvent(event);
    return { index: 1, value: null };
  };
  return { 'Event.Fire': fire } satisfies AsyncReadEndpoints;
}
