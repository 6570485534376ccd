import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { SeedSearch } from './seed-search.ts';

const SIMULATOR = `
const [failing, , from, , seeds] = process.argv.slice(2).map(Number);
process.stdout.write(failing >= from && failing < from + seeds ? 'seed ' + failing + ': among ' + seeds : 'nothing');
`;
const folder = mkdtempSync(join(tmpdir(), 'lictor-seeds-'));
const knownSeedsFile = join(folder, 'seeds.json');
const script = join(folder, 'simulator.mjs');
writeFileSync(script, SIMULATOR);
afterAll(() => rmSync(folder, { recursive: true }));

function search(known: number, failing: number): Promise<string> {
  writeFileSync(knownSeedsFile, JSON.stringify({ bug: known }));
  return new SeedSearch({ seeds: 100, knownSeedsFile }).find('bug', [script, String(failing)]);
}

describe('a search for a seed', () => {
  it('runs only the known seed when that finds the bug', async () => {
    expect(await search(70, 70)).toBe('seed 70: among 1');
  });

  it('does not accept a known seed beyond the limit', async () => {
    expect(await search(101, 101)).toBe('nothing');
  });

  it('tries all seeds when the known one finds nothing, and records the new one on request', async () => {
    vi.stubEnv('LICTOR_REWRITE', '1');
    expect(await search(70, 30)).toBe('seed 30: among 100');
    expect(JSON.parse(readFileSync(knownSeedsFile, 'utf8'))).toEqual({ bug: 30 });
  });
});
