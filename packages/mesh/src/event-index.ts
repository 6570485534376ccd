import type { FiredEvent } from '@lictor/protocol/internal';

/** The index without events. It is not 0, on which a query cannot block: a client that waits for the first event would poll in a loop. */
const NO_EVENTS_INDEX = 1n;

/** The index of a list of events, which follows from its last one. */
export function indexOfEvents(events: readonly FiredEvent[]): bigint {
  const last = events.at(-1);
  return last === undefined ? NO_EVENTS_INDEX : indexOfId(last.ID);
}

/** The XOR of both halves of the UUID, as Consul's clients compute it. */
function indexOfId(id: string): bigint {
  const hex = id.replaceAll('-', '');
  return BigInt(`0x${hex.slice(0, 16)}`) ^ BigInt(`0x${hex.slice(16)}`);
}
