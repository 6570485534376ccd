// Compares the exported types with those of the releases. It reads the built declarations, and takes some seconds:
//
//   npx tsc -b && npx vitest run test/surface/types.long.test.ts
//
// A failure names an export and the use of it that no longer compiles. Mend the type: make a new member optional, and keep a renamed one as
// a deprecated alias. Only a new variant of a result is no break. List it at the end of types.txt. A new RPC method needs no line.
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { readArchivedDeclarations, readBuiltDeclarations } from './declarations.ts';
import { entriesOf, RELEASES, type Release, SurfaceList } from './lists.ts';
import { ROOT } from './sources.ts';
import { findTypeBreaks, type NewVariant, withoutNewRpcMethods, withoutVariant } from './types.ts';

const ARCHIVES: Readonly<Record<Release, string>> = {
  e472a30: 'first-release-types.tgz',
  '59c8247d': 'second-release-types.tgz',
  ade42bd3: 'third-release-types.tgz',
  '8044f674': 'fourth-release-types.tgz',
};
/** The SHA-256 of the part of types.txt that lists released breaks. */
const RELEASED_BREAKS_DIGEST = 'c0f560abb6809a3ab5ef323a78cfd61afa5f6de84cc45c7f8e33dea03f9abc0b';
/**
 * The compiler cannot relate two copies of these generic functions, even equal ones. `second-release/libraries.ts` uses them instead, and
 * `scripts/check-packages.mjs` compiles it.
 */
const INCOMPARABLE = new Set([
  '@lictor/protocol schema',
  ...['completeObject', 'object', 'optionalFields', 'partial'].map((name) => `@lictor/protocol/schema ${name}`),
]);
/** The releases declared this constant with its value as its type. */
const VERSION = '@lictor/protocol LICTOR_VERSION';

/** The new variants are in parts: one for those since 59c8247d, and one for those since each later release. */
const [releasedBreaks = '', ...variantParts] = readFileSync(join(import.meta.dirname, 'types.txt'), 'utf8').split(/\n# New variants.*/);

describe('the exported types', () => {
  it.each(RELEASES.slice(1))('fit every program for %s, apart from the listed variants', async (release) => {
    expect(await breaksSince(release)).toEqual([]);
  });

  it('break no more programs for e472a30 than 59c8247d did', async () => {
    expect(createHash('sha256').update(releasedBreaks).digest('hex'), 'types.txt takes no further break').toBe(RELEASED_BREAKS_DIGEST);
    const nameOf = (line: string): string => line.split(' ', 2).join(' ');
    const subjectOf = (line: string): string => line.replace(/: .*/, '');
    const listed = entriesOf(releasedBreaks);
    // The list has no lines for the use `by member`. The comparison with 59c8247d covers the members of the names that it lists.
    const known = new Set(listed.flatMap((line) => [subjectOf(line), `${nameOf(line)} by member`]));
    const breaks = await breaksSince('e472a30');
    expect(breaks.filter((line) => !known.has(subjectOf(line)))).toEqual([]);
  });
});

async function breaksSince(release: Release): Promise<string[]> {
  const names = new SurfaceList('exports').entriesAt(release).filter((name) => !INCOMPARABLE.has(name) && name !== VERSION);
  const released = readArchivedDeclarations(join(import.meta.dirname, ARCHIVES[release]));
  const variants = variantParts
    .slice(Math.max(0, RELEASES.indexOf(release) - 1))
    .flatMap(entriesOf)
    .map(parseVariant);
  const today = variants.reduce(withoutVariant, withoutNewRpcMethods(readBuiltDeclarations(ROOT), released));
  const breaks = await findTypeBreaks(names, released, today);
  return breaks.map(({ subject, reason }) => `${subject}: ${reason}`);
}

function parseVariant(line: string): NewVariant {
  const [, packageName, type, member, variant] = /^(@lictor\/[\w-]+) (\w+)(?:\.(\w+))? ('[^']*'|\{.*\})$/.exec(line) ?? [];
  if (packageName === undefined || type === undefined || variant === undefined)
    throw new Error(`types.txt: a variant is a string literal or an object type, after its package and its union: ${line}`);
  return { packageName, type, member, variant };
}
