import { type Backoff, backoffMs, followQuery, messageOf } from '@lictor/base';
import type { Answer, QueryOptions } from '@lictor/sdk';
import type { WorkQueueDeps } from '../api/work-queue.ts';

const RETRY_BACKOFF: Backoff = { firstMs: 200, maxMs: 5000 };
/** An answer is a whole list, so a burst of changes is gathered into few answers. */
const NEWS_INTERVAL_MS = 100;
const IDLE_INTERVAL_MS = 1000;

/**
 * Repeats a blocking query until the signal aborts, and yields each new answer. It yields nothing during an outage, and nothing that ACLs
 * have cut short, so its reader may take every absence for a fact.
 */
export async function* followServers<T>(
  subject: string,
  ask: (query: QueryOptions) => Promise<Answer<T>>,
  { clock, random, logger, signal }: WorkQueueDeps,
  newsIntervalMs = NEWS_INTERVAL_MS,
): AsyncGenerator<T, void, void> {
  const rounds = followQuery<Answer<T>>(
    {
      ask: async (index) => mustBeWhole(await ask({ signal, ...(index !== undefined && { index }) })),
      cursorOf: ({ meta }) => meta.index,
      onFailure(error, failures) {
        logger[failures === 1 ? 'warn' : 'debug'](`cannot follow ${subject}`, { error: messageOf(error) });
        return backoffMs(RETRY_BACKOFF, failures, random);
      },
      newsIntervalMs,
      idleIntervalMs: IDLE_INTERVAL_MS,
    },
    clock,
    signal,
  );
  for await (const { answer, isNews } of rounds) if (isNews) yield answer.value;
}

function mustBeWhole<T>(answer: Answer<T>): Answer<T> {
  if (answer.meta.resultsFilteredByAcls) throw new Error("the controller's token may not read all of the answer");
  return answer;
}
