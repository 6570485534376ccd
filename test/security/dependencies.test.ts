import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import dependencies from './dependencies.json' with { type: 'json' };

/** Checks the lockfile against the minimum versions of known advisories, which needs no registry. */
const ROOT = resolve(import.meta.dirname, '../..');
const lock = readFileSync(join(ROOT, 'pnpm-lock.yaml'), 'utf8');

/** Every version of every installed package. */
const locked = [
  ...lock.slice(lock.indexOf('\npackages:'), lock.indexOf('\nsnapshots:')).matchAll(/^ {2}'?((?:@[^/]+\/)?[^\s'@][^@\n]*)@([^':()\n]+)/gm),
].map(([, name = '', version = '']) => ({ name, version }));

describe('dependencies', () => {
  it('are read from the lockfile', () => {
    expect(locked.length).toBeGreaterThan(50);
  });

  it.each(dependencies.minimum)('$name is at least $minimum, for $advisories', ({ name, minimum }) => {
    const versions = locked.filter((each) => each.name === name).map(({ version }) => version);
    expect(versions).not.toEqual([]);
    expect(versions.filter((version) => isBelow(version, minimum))).toEqual([]);
  });

  it.each(dependencies.forbidden)('do not include $name', ({ name }) => {
    expect(locked.filter((each) => each.name === name)).toEqual([]);
  });

  it('are pinned to one exact version in all packages', () => {
    const importers = lock.slice(lock.indexOf('\nimporters:'), lock.indexOf('\npackages:'));
    const specifiers = [...importers.matchAll(/^ +specifier: (.+)$/gm)].map(([, specifier = '']) => specifier);
    expect(specifiers.length).toBeGreaterThan(20);
    expect(specifiers.filter((specifier) => !/^\d+\.\d+\.\d+$|^workspace:\*$/.test(specifier))).toEqual([]);
  });

  it('have checksums and come from a registry, never from a link', () => {
    const resolutions = [...lock.matchAll(/^ {4}resolution: (.+)$/gm)].map(([, resolution = '']) => resolution);
    expect(resolutions.length).toBe(locked.length);
    expect(resolutions.filter((resolution) => !/^\{integrity: sha512-[A-Za-z0-9+/=]+\}$/.test(resolution))).toEqual([]);
  });
});

function isBelow(version: string, minimum: string): boolean {
  const parts = version.split(/[.-]/).map(Number);
  for (const [position, least] of minimum.split('.').map(Number).entries()) {
    const part = parts[position] ?? 0;
    if (part !== least) return part < least;
  }
  return false;
}
