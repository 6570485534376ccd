import { ApiError } from '@lictor/sdk';
import type { Problem } from './task.ts';

/** The number of requests that a pass has under way. Consul allows a client 200 connections by default. */
const CONCURRENCY = 16;

/** A change that must not be made now, although the cluster would accept it. */
export class DeferredChange extends Error {
  override readonly name = 'DeferredChange';
}

/**
 * Runs an action for each item, some at a time. A refusal concerns only its item, and is returned.
 * @throws any other error, such as that of a connection, when the actions under way have ended
 */
export async function attemptEach<Item extends { readonly id: string }>(
  items: readonly Item[],
  action: (item: Item) => Promise<unknown>,
): Promise<Problem[]> {
  const problems: Problem[] = [];
  const waiting = items.toReversed();
  const work = async (): Promise<void> => {
    for (let item = waiting.pop(); item !== undefined; item = waiting.pop()) {
      try {
        await action(item);
      } catch (error) {
        if (!(error instanceof ApiError || error instanceof DeferredChange)) {
          waiting.length = 0;
          throw error;
        }
        problems.push({ what: item.id, why: error.message });
      }
    }
  };
  for (const outcome of await Promise.allSettled(Array.from({ length: CONCURRENCY }, work))) {
    if (outcome.status === 'rejected') throw outcome.reason;
  }
  return problems;
}
