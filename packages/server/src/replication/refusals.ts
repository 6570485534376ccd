import { LictorError, rejected } from '@lictor/protocol/internal';
import type { RoundResult } from './loop.ts';

const MAX_NAMED_REFUSALS = 5;

/** Returns why the content of a proposal was refused, or undefined when it was applied. Other failures, such as a lost leadership, are thrown. */
export async function refusalOf(proposal: Promise<unknown>): Promise<string | undefined> {
  try {
    await proposal;
    return undefined;
  } catch (thrown) {
    const { code, message } = LictorError.from(thrown);
    if (code === 'rejected' || code === 'too-large' || code === 'invalid-argument') return message;
    throw thrown;
  }
}

/** @param refusals one sentence for each change that the round has left out */
export function roundResultOf(index: number, refusals: readonly string[]): RoundResult {
  if (refusals.length === 0) return { index };
  const more = refusals.length > MAX_NAMED_REFUSALS ? [`and ${refusals.length - MAX_NAMED_REFUSALS} more`] : [];
  return { index, omission: rejected([...refusals.slice(0, MAX_NAMED_REFUSALS), ...more].join('; ')) };
}
