import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { SurfaceList } from './lists.ts';
import { typeEntries } from './types.ts';

const HEADER = '# Types that no longer fit a program for the first release, and why. LICTOR_REWRITE=1 writes this list.\n';
const read = (file: string): string[] => readFileSync(join(import.meta.dirname, file), 'utf8').split('\n');
/** The reasons change with the texts of the compiler. */
const withoutReason = (entry: string): string => entry.replace(/: .*/, '');

it('the types of the first release fit as listed', async () => {
  const found = await typeEntries(new SurfaceList('exports').entriesAt('e472a30'));
  if (process.env['LICTOR_REWRITE'] !== undefined) writeFileSync(join(import.meta.dirname, 'types.txt'), `${HEADER}${found.join('\n')}\n`);
  const listed = read('types.txt').filter((line) => line !== '' && !line.startsWith('#'));
  expect(found.map(withoutReason)).toEqual(listed.map(withoutReason));
});
