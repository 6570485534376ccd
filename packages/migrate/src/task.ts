import { type Backoff, backoffMs, type Clock, coalesce, followQuery, type Logger, messageOf, type Random, type Timer } from '@lictor/base';
import type { Answer, QueryOptions } from '@lictor/sdk';
import type { Cluster } from './cluster.ts';

// This file is the driver of a sync: it keeps the lists of a task current by blocking queries, and runs the task when one changes.

/** Something that a pass could not do. It is tried again. */
export interface Problem {
  readonly what: string;
  readonly why: string;
}

/** A list of one cluster that supports blocking queries. */
export interface Listing<Item> {
  readonly cluster: Cluster;
  read(options: QueryOptions): Promise<Answer<readonly Item[]>>;
}

/** One part of a sync. A pass may be repeated or cut off at any point, and passes never overlap. */
export interface Task<Item = unknown> {
  readonly name: string;
  readonly listings: readonly Listing<Item>[];
  /** @param lists The whole content of each listing. @throws when a cluster cannot be reached */
  pass(lists: readonly (readonly Item[])[]): Promise<readonly Problem[]>;
}

export interface TaskDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly signal: AbortSignal;
  /** Reads a listing, and fails unless its answer is complete and comes from the right cluster. */
  read<Item>(listing: Listing<Item>, options: QueryOptions): Promise<Answer<readonly Item[]>>;
}

const RETRY: Backoff = { firstMs: 200, maxMs: 10_000 };
/** Each answer is a whole list, so a burst of changes is gathered. */
const CHANGE_INTERVAL_MS = 100;
const IDLE_INTERVAL_MS = 1_000;
/** Also bounds the time for which a dead connection goes unnoticed. */
const WAIT_MS = 30_000;

export async function runOnce<Item>(task: Task<Item>, deps: TaskDeps): Promise<readonly Problem[]> {
  const answers = await Promise.all(task.listings.map((listing) => deps.read(listing, { signal: deps.signal })));
  return task.pass(answers.map(({ value }) => value));
}

/**
 * Runs a task until the signal aborts. While one of its lists cannot be read, no pass runs, so what was copied stays as it is.
 * @param onState Is told after each pass and each failure whether the task has nothing left to do
 */
export async function follow<Item>(task: Task<Item>, deps: TaskDeps, onState: (isCurrent: boolean) => void): Promise<void> {
  const { clock, random, signal } = deps;
  const logger = deps.logger.named(task.name);
  const lists = task.listings.map((): readonly Item[] | undefined => undefined);
  let reported = new Set<string>();
  let failures = 0;
  let retry: Timer | undefined;
  let running = Promise.resolve();

  const runPass = async (): Promise<void> => {
    retry?.cancel();
    const complete = lists.filter((list) => list !== undefined);
    if (signal.aborted || complete.length < lists.length) return;
    const problems = await task.pass(complete).catch((error: unknown) => [{ what: 'the remaining changes', why: messageOf(error) }]);
    if (signal.aborted) return;
    const texts = new Set(problems.map(describeProblem));
    for (const text of texts.difference(reported)) logger.warn(text);
    reported = texts;
    failures = problems.length === 0 ? 0 : failures + 1;
    if (failures > 0) retry = clock.setTimer(backoffMs(RETRY, failures, random), requestPass);
    onState(failures === 0 && !lists.includes(undefined));
  };
  const requestPass = coalesce(() => (running = runPass()));

  const watch = async (listing: Listing<Item>, position: number): Promise<void> => {
    const rounds = followQuery<Answer<readonly Item[]>>(
      {
        ask: (index) => deps.read(listing, { signal, waitMs: WAIT_MS, ...(index !== undefined && { index }) }),
        cursorOf: ({ meta }) => meta.index,
        onFailure: (error, count) => {
          lists[position] = undefined;
          onUnreadable(listing.cluster, error);
          return backoffMs(RETRY, count, random);
        },
        newsIntervalMs: CHANGE_INTERVAL_MS,
        idleIntervalMs: IDLE_INTERVAL_MS,
      },
      clock,
      signal,
    );
    for await (const { answer, isNews } of rounds) {
      lists[position] = answer.value;
      if (isNews) requestPass();
    }
  };
  const onUnreadable = (cluster: Cluster, error: unknown): void => {
    // All lists of a cluster fail together, and one line says it.
    const outage = `${cluster.name} cannot be read, so nothing changes for now`;
    if (!reported.has(outage)) logger.warn(outage, { error: messageOf(error) });
    reported.add(outage);
    onState(false);
  };

  await Promise.all(task.listings.map(watch));
  await running;
  retry?.cancel();
}

export function describeProblem({ what, why }: Problem): string {
  return `${what}: ${why}`;
}
