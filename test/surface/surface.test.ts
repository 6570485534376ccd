import { createHash } from 'node:crypto';
import { beforeAll, describe, expect, it } from 'vitest';
import { commandEntries } from './commands.ts';
import { configurationEntries } from './configuration.ts';
import { dnsEntries } from './dns.ts';
import { environmentEntries } from './environment.ts';
import { exportEntries } from './exports.ts';
import { fieldEntries } from './fields.ts';
import { RELEASES, SurfaceList } from './lists.ts';
import { metricEntries } from './metrics.ts';
import { routeEntries } from './routes.ts';

/**
 * What programs and people use of Lictor, one list for each kind. A list begins with what the releases had, which has to go on working.
 * `LICTOR_REWRITE=1` writes its last part, "Added since".
 */
const LISTS: Readonly<Record<string, () => readonly string[] | Promise<readonly string[]>>> = {
  commands: commandEntries,
  configuration: configurationEntries,
  dns: dnsEntries,
  environment: environmentEntries,
  exports: exportEntries,
  fields: fieldEntries,
  metrics: metricEntries,
  routes: routeEntries,
};
/** The SHA-256 of the released parts of all lists. It changes only when a release is added. */
const RELEASED_DIGEST = '14b071829c72bb3aea99293c1b46b171ce58367e334d7249e13552391aaa8e46';
/** What sibling packages take from each other is no public surface. Only the names that a release has listed must stay. */
const INTERNAL_EXPORT = /^@lictor\/\S+\/internal(?:\/testing)? /;

it('the released parts of the lists are unchanged', () => {
  const hash = createHash('sha256');
  for (const kind of Object.keys(LISTS)) hash.update(new SurfaceList(kind).releasedText);
  expect(hash.digest('hex'), 'a released entry stays in its list, and its old name stays as an alias').toBe(RELEASED_DIGEST);
});

describe.each(Object.entries(LISTS))('the public surface: %s', (kind, readEntries) => {
  const list = new SurfaceList(kind);
  let today: ReadonlySet<string>;
  beforeAll(async () => {
    today = new Set(await readEntries());
  });

  it.each(RELEASES)('keeps everything of release %s', (release) => {
    const released = list.entriesAt(release);
    expect(released.length).toBeGreaterThan(20);
    expect(released.filter((entry) => !today.has(entry))).toEqual([]);
  });

  it('lists what was added since', () => {
    const released = new Set(RELEASES.flatMap((release) => list.entriesAt(release)));
    const added = [...today].filter((entry) => !released.has(entry) && !INTERNAL_EXPORT.test(entry)).sort();
    if (process.env['LICTOR_REWRITE'] !== undefined) list.writeAdded(added);
    else expect(list.added).toEqual(added);
  });
});
