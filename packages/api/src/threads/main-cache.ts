import type { MessagePort } from 'node:worker_threads';

/** A thread asks which of its copies it may send now. The version of an answer that it has no copy of is 0. */
export interface RevalidateRequest {
  readonly kind: 'revalidate';
  readonly keys: readonly string[];
  readonly versions: readonly number[];
  /** How many requests wait for each copy. */
  readonly requests: readonly number[];
}

/** True when the worker's copy is current, false when nothing is cached, and otherwise the current copy. */
export type RevalidateResult<Copy> = true | false | { readonly version: number; readonly copy: Copy; readonly sizeBytes: number };

export interface RevalidateResponse<Copy> {
  readonly kind: 'revalidated';
  readonly results: readonly RevalidateResult<Copy>[];
}

/** The answers that a thread has sent since its last report, by the series of the metrics that counts them. */
export interface ServedReport {
  readonly kind: 'report';
  readonly series: ReadonlyMap<string, { count: number; totalMs: number }>;
}

/** The cached answers of one listener, of which threads hold copies. */
export interface MainCache<Answer extends object, Copy> {
  /** Returns the cached answer that the main thread would send to so many requests now. A changed one is another object. It must not throw. */
  find(key: string, requests: number): Answer | undefined;
  copyOf(answer: Answer): { readonly copy: Copy; readonly sizeBytes: number };
  /** Measures answers that a thread has sent, with the mean of their times. */
  onServed(series: string, count: number, meanMs: number): void;
}

/** Answers the revalidation requests of the `WorkerCache` at the other end of a port. */
export function serveRevalidation<Answer extends object, Copy>(port: MessagePort, mainCache: MainCache<Answer, Copy>): void {
  const versionsOfAnswers = new WeakMap<Answer, number>();
  let lastVersion = 0;
  const revalidate = (key: string, heldVersion: number | undefined, requests = 1): RevalidateResult<Copy> => {
    const answer = mainCache.find(key, requests);
    if (answer === undefined) return false;
    let version = versionsOfAnswers.get(answer);
    if (version === undefined) versionsOfAnswers.set(answer, (version = ++lastVersion));
    return version === heldVersion || { version, ...mainCache.copyOf(answer) };
  };
  port.on('message', (message: RevalidateRequest | ServedReport) => {
    if (message.kind === 'revalidate') {
      const results = message.keys.map((key, at) => revalidate(key, message.versions[at], message.requests[at]));
      port.postMessage({ kind: 'revalidated', results } satisfies RevalidateResponse<Copy>);
    } else if (message.kind === 'report') {
      for (const [series, { count, totalMs }] of message.series) mainCache.onServed(series, count, totalMs / count);
    }
  });
}
