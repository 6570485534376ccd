import { FakeClock } from '@lictor/base/testing';
import { expect, it } from 'vitest';
import { type FolderListing, followListing } from './folder.ts';

it("the steps of an editor's save count as one change", async () => {
  const listingOf = (state: string): FolderListing => new Map(state === '' ? [] : [['a.hcl', state]]);
  const states = ['old', '', 'half', 'new', 'new', 'new', '', 'new', 'new', '', ''];
  const clock = new FakeClock();
  const stop = new AbortController();
  const seen: FolderListing[] = [];
  const following = (async () => {
    for await (const listing of followListing(async () => listingOf(states.shift() ?? ''), listingOf('old'), clock, stop.signal))
      seen.push(listing);
  })();
  while (states.length > 0) {
    await clock.advance(200);
    await new Promise(setImmediate);
  }
  stop.abort();
  await following;
  expect(seen).toEqual([listingOf('new'), listingOf('')]);
});
