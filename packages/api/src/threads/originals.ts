import type { MessagePort } from 'node:worker_threads';

/** A thread asks which of its copies it may send now. The version of an answer that it has no copy of is 0. */
export interface Inquiry {
  readonly kind: 'inquiry';
  readonly keys: readonly string[];
  readonly versions: readonly number[];
  /** How many requests wait for each copy. */
  readonly requests: readonly number[];
}

/** The thread's copy holds, or no answer is kept, or here is the one that is. */
export type Verdict<Copy> = true | false | { readonly version: number; readonly copy: Copy; readonly sizeBytes: number };

export interface Verdicts<Copy> {
  readonly kind: 'verdicts';
  readonly verdicts: readonly Verdict<Copy>[];
}

/** The answers that a thread has sent since its last tally, by the series of the metrics that counts them. */
export interface Tally {
  readonly kind: 'tally';
  readonly series: ReadonlyMap<string, { count: number; totalMs: number }>;
}

/** The kept answers of one listener, of which threads hold copies. */
export interface Originals<Answer extends object, Copy> {
  /** Returns the kept answer that the main thread would send to so many requests now. A changed one is another object. It must not throw. */
  find(key: string, requests: number): Answer | undefined;
  copyOf(answer: Answer): { readonly copy: Copy; readonly sizeBytes: number };
  /** Measures answers that a thread has sent, with the mean of their times. */
  onServed(series: string, count: number, meanMs: number): void;
}

/** Answers the inquiries of the `Copies` at the other end of a port. */
export function vouchFor<Answer extends object, Copy>(port: MessagePort, originals: Originals<Answer, Copy>): void {
  const versionsOfAnswers = new WeakMap<Answer, number>();
  let lastVersion = 0;
  const judge = (key: string, heldVersion: number | undefined, requests = 1): Verdict<Copy> => {
    const answer = originals.find(key, requests);
    if (answer === undefined) return false;
    let version = versionsOfAnswers.get(answer);
    if (version === undefined) versionsOfAnswers.set(answer, (version = ++lastVersion));
    return version === heldVersion || { version, ...originals.copyOf(answer) };
  };
  port.on('message', (message: Inquiry | Tally) => {
    if (message.kind === 'inquiry') {
      const verdicts = message.keys.map((key, at) => judge(key, message.versions[at], message.requests[at]));
      port.postMessage({ kind: 'verdicts', verdicts } satisfies Verdicts<Copy>);
    } else if (message.kind === 'tally') {
      for (const [series, { count, totalMs }] of message.series) originals.onServed(series, count, totalMs / count);
    }
  });
}
