import { parseConfigEntry } from '@lictor/mesh/internal';
import { expect, it } from 'vitest';
import { isConfigEntry } from './guards.ts';

it('a stored entry with null in place of a source is refused, because reading its intentions would fail', () => {
  const entry = parseConfigEntry({ Kind: 'service-intentions', Name: 'db', Sources: [{ Name: 'web', Action: 'allow' }] });
  expect([entry, { ...entry, Sources: [null] }].map(isConfigEntry)).toEqual([true, false]);
});

it('an entry that was written with null in a list is stored without it, and so stays readable', () => {
  expect(isConfigEntry(parseConfigEntry({ Kind: 'service-router', Name: 'db', Routes: [null] }))).toBe(true);
});
