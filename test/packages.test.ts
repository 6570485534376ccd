import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { LICTOR_VERSION } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { PACKAGE_FOLDERS } from './support/packages.ts';

// Installations for other systems cannot run here, so the lockfile and the packages are checked for their native parts.
// scripts/check-packages.mjs installs and runs the packages on this system.
const ROOT = resolve(import.meta.dirname, '..');
const SYSTEMS = [
  { name: 'macOS on arm64', os: 'darwin', cpu: 'arm64' },
  { name: 'macOS on x64', os: 'darwin', cpu: 'x64' },
  { name: 'Linux on x64', os: 'linux', cpu: 'x64', libc: 'glibc' },
  { name: 'Linux on arm64', os: 'linux', cpu: 'arm64', libc: 'glibc' },
  { name: 'Alpine on x64', os: 'linux', cpu: 'x64', libc: 'musl' },
  { name: 'Alpine on arm64', os: 'linux', cpu: 'arm64', libc: 'musl' },
  { name: 'Windows on x64', os: 'win32', cpu: 'x64' },
];

interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly private?: boolean;
  readonly license: string;
  readonly engines: { readonly node: string };
  readonly exports?: Readonly<Record<string, Readonly<Record<string, string>>>>;
  readonly optionalDependencies?: Readonly<Record<string, string>>;
}

interface Lockfile {
  readonly packages: Readonly<Record<string, { readonly os?: string[]; readonly cpu?: string[]; readonly libc?: string[] }>>;
  readonly snapshots: Readonly<Record<string, { readonly optionalDependencies?: Readonly<Record<string, string>> }>>;
}

const lock = parse(readFileSync(join(ROOT, 'pnpm-lock.yaml'), 'utf8')) as Lockfile;
const root = manifestOf(ROOT);
const packages = PACKAGE_FOLDERS.map((name) => manifestOf(join(ROOT, 'packages', name)));
const cli = packages.find(({ name }) => name === '@lictor/cli');

/** Optional dependencies that exist for some systems only, by the package that depends on them. */
const nativeParts = new Map(
  [['lictor', root] as const, ...Object.entries(lock.snapshots)]
    .map(([name, { optionalDependencies }]) => [name, partsFrom(optionalDependencies ?? {})] as const)
    // A package with a single native part needs it on that system only, such as fsevents.
    .filter(([, parts]) => parts.length > 1),
);

describe('the lockfile', () => {
  it('contains the known packages with native parts', () => {
    expect([...nativeParts.keys()].map((name) => name.replace(/(?<=.)@.*/, ''))).toEqual(
      expect.arrayContaining(['lictor', '@biomejs/biome', 'rolldown', 'turbo', 'typescript']),
    );
  });

  it.each(SYSTEMS)('has every native part for $name', ({ os, cpu, libc }) => {
    const lacking = [...nativeParts].filter(
      ([, parts]) =>
        !parts.some(
          (part) => part?.os?.includes(os) && part.cpu?.includes(cpu) && (libc === undefined || part.libc?.includes(libc) !== false),
        ),
    );
    expect(lacking.map(([name]) => name)).toEqual([]);
  });

  it('installs the pinned Node for one system only', () => {
    const names = Object.keys(root.optionalDependencies ?? {});
    const systems = names.map((name) => lock.packages[`${name}@${root.optionalDependencies?.[name]}`]);
    expect(systems.filter((system) => system?.os?.length !== 1 || system.cpu?.length !== 1)).toEqual([]);
  });
});

describe('LevelDB', () => {
  const raft = createRequire(join(ROOT, 'packages/raft/package.json'));
  const level = createRequire(raft.resolve('level/package.json'));
  const prebuilds = join(dirname(level.resolve('classic-level/package.json')), 'prebuilds');

  it.each([
    ['macOS', 'darwin-x64+arm64/classic-level.node'],
    ['Linux on x64', 'linux-x64/classic-level.node'],
    ['Linux on arm64', 'linux-arm64/classic-level.armv8.node'],
    ['Alpine on x64', 'linux-x64/classic-level.musl.node'],
    ['Windows on x64', 'win32-x64/classic-level.node'],
  ])('brings its addon for %s', (_, file) => {
    expect(existsSync(join(prebuilds, file))).toBe(true);
  });
});

describe('the pinned Node', () => {
  it('has the same version everywhere', () => {
    const workspace = parse(readFileSync(join(ROOT, 'pnpm-workspace.yaml'), 'utf8')) as { readonly nodeVersion: string };
    const versions = [...Object.values(root.optionalDependencies ?? {}), ...Object.values(cli?.optionalDependencies ?? {})];
    expect(new Set(versions)).toEqual(new Set([workspace.nodeVersion]));
    expect(cli?.optionalDependencies).toEqual(root.optionalDependencies);
  });
});

describe("Lictor's version", () => {
  it('is the same in every manifest and in LICTOR_VERSION', () => {
    expect([root, ...packages].filter(({ version }) => version !== LICTOR_VERSION).map(({ name }) => name)).toEqual([]);
  });

  it('heads the changelog', () => {
    expect(/^## ([\d.]+)/m.exec(readFileSync(join(ROOT, 'CHANGELOG.md'), 'utf8'))?.[1]).toBe(LICTOR_VERSION);
  });
});

describe('the manifest of', () => {
  it.each(packages.filter((manifest) => manifest.private !== true))('$name is fit to publish', (manifest) => {
    expect(manifest.license).toBe(root.license);
    // The command finds the pinned Node itself. Packages run on the Node of the program that imports them.
    expect(manifest.engines.node).toBe(manifest === cli ? '>=20' : '>=24.17');
    // A pattern stands for files that are no modules, and only the repository's tests import `/internal/testing`.
    for (const [entry, conditions] of Object.entries(manifest.exports ?? {}).filter(([each]) => !each.includes('*'))) {
      const isPublished = entry !== './internal/testing' || 'default' in conditions;
      expect(Object.keys(conditions)).toEqual(isPublished ? ['lictor-source', 'types', 'default'] : ['lictor-source']);
    }
  });
});

describe('the README of', () => {
  it.each(packages.filter((manifest) => manifest.private !== true))('$name has no link that leaves the installed package', ({ name }) => {
    expect(readFileSync(join(ROOT, 'packages', name.replace('@lictor/', ''), 'README.md'), 'utf8')).not.toContain('](../');
  });
});

function partsFrom(dependencies: Readonly<Record<string, string>>) {
  return Object.entries(dependencies)
    .map(([name, version]) => lock.packages[`${name}@${version}`])
    .filter((part) => part?.os);
}

function manifestOf(folder: string): Manifest {
  return JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as Manifest;
}
