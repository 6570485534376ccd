import { FakeClock } from '@lictor/base/testing';
import { describe, expect, it } from 'vitest';
import type { AppendRequest } from '../core/message.ts';
import { CommitNotices } from './commit-notices.ts';

function append(entryCount: number, commit: number): AppendRequest {
  const entries = Array.from({ length: entryCount }, (_, at) => ({ index: at + 1, term: 1, kind: 'command', data: Buffer.of() }) as const);
  return { type: 'append', from: 'a', to: 'b', term: 1, prevIndex: 0, prevTerm: 0, entries, commit };
}

function setUp(): { readonly clock: FakeClock; readonly notices: CommitNotices; readonly sentLater: number[] } {
  const clock = new FakeClock();
  const sentLater: number[] = [];
  return { clock, sentLater, notices: new CommitNotices(clock, ({ commit }) => void sentLater.push(commit)) };
}

describe('the notice of a commit', () => {
  it('is not held back by a leader that is not busy', () => {
    const { notices } = setUp();
    expect([append(0, 0), append(3, 0), append(0, 1)].map((each) => notices.holds(each))).toEqual([false, false, false]);
  });

  it('is replaced by the next append of a busy leader', async () => {
    const { clock, notices, sentLater } = setUp();
    expect([append(4, 0), append(0, 2), append(4, 2)].map((each) => notices.holds(each))).toEqual([false, true, false]);
    await clock.advance(1000);
    expect(sentLater).toEqual([]);
  });

  it('is sent after 20 ms when no append follows, in its latest form', async () => {
    const { clock, notices, sentLater } = setUp();
    notices.holds(append(4, 0));
    notices.holds(append(0, 1));
    await clock.advance(19);
    notices.holds(append(0, 2));
    await clock.advance(1);
    expect(sentLater).toEqual([2]);
    expect(notices.holds(append(0, 2))).toBe(false);
  });
});
