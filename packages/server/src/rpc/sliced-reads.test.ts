import { describe, expect, it } from 'vitest';
import { DeferredAnswer } from './sliced-reads.ts';

const COMPUTED = { value: 'list', resultsFilteredByAcls: false };

function defer() {
  const jobs: { readonly signal: AbortSignal; readonly finish: () => void }[] = [];
  const answer = new DeferredAnswer<string>(
    (signal) =>
      new Promise((resolve, reject) => {
        jobs.push({ signal, finish: () => resolve(COMPUTED) });
        signal.addEventListener('abort', () => reject(new Error('dropped')));
      }),
  );
  return { answer, jobs };
}

describe('a deferred answer', () => {
  it('is computed on for the callers that stay, and only once', async () => {
    const { answer, jobs } = defer();
    const caller = new AbortController();
    const [leaving, staying] = [answer.get(caller.signal), answer.get(undefined)];
    caller.abort();
    await expect(leaving).rejects.toMatchObject({ code: 'cancelled' });
    jobs[0]?.finish();
    expect([await staying, await answer.get(undefined)]).toEqual([COMPUTED, COMPUTED]);
    expect(jobs).toMatchObject([{ signal: { aborted: false } }]);
  });

  it('is dropped with its last caller, and begins again for the next', async () => {
    const { answer, jobs } = defer();
    const caller = new AbortController();
    const leaving = answer.get(caller.signal);
    caller.abort();
    await expect(leaving).rejects.toMatchObject({ code: 'cancelled' });
    const next = answer.get(undefined);
    expect(jobs.map(({ signal }) => signal.aborted)).toEqual([true, false]);
    jobs[1]?.finish();
    expect(await next).toBe(COMPUTED);
  });
});
