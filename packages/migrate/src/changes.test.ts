import { describe, expect, it } from 'vitest';
import { findChanges, PENDING, RESTORED } from './changes.ts';

const SNAPSHOT = 10;

describe('findChanges', () => {
  it.each([
    ['is unchanged since the snapshot', 10, RESTORED, false],
    ['is unchanged since the snapshot, and was deleted in Lictor', 10, undefined, false],
    ['has changed since the snapshot', 11, RESTORED, true],
    ['is new', 11, undefined, true],
    ['was copied', 11, '11', false],
    ['has changed since its copy', 12, '11', true],
    ['went back, as Consul restored a snapshot', 9, '11', true],
    ['may not have been written before a crash', 9, PENDING, true],
    ['has a digest, which says nothing about the snapshot', '1', RESTORED, true],
  ])('a row that %s', (_what, version, last, isWritten) => {
    const copied = new Map(last === undefined ? [] : [['a', last]]);
    expect(findChanges([{ id: 'a', version }], copied, SNAPSHOT)).toEqual({
      writes: isWritten ? [{ id: 'a', version }] : [],
      removals: [],
    });
  });

  it('removes the rows that came from Consul and are gone there', () => {
    const copied = new Map(Object.entries({ a: RESTORED, b: PENDING, c: '11' }));
    expect(findChanges([], copied, SNAPSHOT).removals).toEqual([{ id: 'a' }, { id: 'b' }, { id: 'c' }]);
  });
});
