import {
  chmodSync,
  chownSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { CodeCache, codeCacheFolder } from './code-cache.ts';

const root = mkdtempSync(join(tmpdir(), 'lictor-code-cache-'));
afterAll(() => rmSync(root, { recursive: true }));

/** Returns a script, and the file in which a first run has saved its code. */
function savedScript(): { readonly script: string; readonly folder: string; readonly file: string } {
  const script = join(mkdtempSync(join(root, 'bundle-')), 'chunk.js');
  const folder = join(script, '../cache');
  writeFileSync(script, '"old"');
  expect(run(script, folder)).toEqual({ value: 'old', isFromCache: false });
  return { script, folder, file: join(folder, readdirSync(folder)[0] ?? '') };
}

function run(filename: string, folder: string, use = 'kv'): { readonly value: unknown; readonly isFromCache: boolean } {
  const cache = new CodeCache(folder);
  const script = cache.compile(filename);
  const value: unknown = script.runInThisContext();
  cache.save(use);
  return { value, isFromCache: script.cachedDataRejected === false };
}

describe('CodeCache', () => {
  it('takes the code that an earlier run has saved, and writes again only for a new use', () => {
    const { script, folder, file } = savedScript();
    const { ino } = statSync(file);
    expect(run(script, folder)).toEqual({ value: 'old', isFromCache: true });
    expect(statSync(file).ino).toBe(ino);
    run(script, folder, 'catalog');
    expect(readFileSync(file, 'latin1')).toContain('"uses":["kv","catalog"]');
    expect(readdirSync(folder)).toHaveLength(1);
  });

  it('keeps the code of a script that is loaded after the start in another file', () => {
    const { script, folder } = savedScript();
    const cache = new CodeCache(folder);
    cache.endStart();
    cache.compile(script);
    cache.save('agent');
    expect(readdirSync(folder)).toHaveLength(2);
  });

  it('runs the new text of a script that was replaced by one of the same length', () => {
    const { script, folder } = savedScript();
    writeFileSync(`${script}.new`, '"new"');
    renameSync(`${script}.new`, script);
    expect(run(script, folder)).toEqual({ value: 'new', isFromCache: false });
  });

  it('replaces a file that others may write', () => {
    const { script, folder, file } = savedScript();
    chmodSync(file, 0o620);
    expect(run(script, folder).isFromCache).toBe(false);
    expect([statSync(folder).mode & 0o777, statSync(file).mode & 0o777]).toEqual([0o700, 0o600]);
  });

  it.runIf(process.geteuid?.() === 0)('ignores a file of another user', () => {
    const { script, folder, file } = savedScript();
    chownSync(file, 12_345, 12_345);
    expect(run(script, folder).isFromCache).toBe(false);
  });

  it('replaces a file whose header is cut short', () => {
    const { script, folder, file } = savedScript();
    truncateSync(file, 10);
    expect([run(script, folder).isFromCache, run(script, folder).isFromCache]).toEqual([false, true]);
  });

  it('runs a script when the folder cannot be made', () => {
    const { script } = savedScript();
    expect(run(script, join(script, 'below a file'))).toEqual({ value: 'old', isFromCache: false });
  });
});

describe('codeCacheFolder', () => {
  it.each([
    [{ HOME: '/home/a' }, '/home/a/.cache/lictor/compile/'],
    [{ HOME: '/home/a', XDG_CACHE_HOME: '/caches' }, '/caches/lictor/compile/'],
    [{ XDG_CACHE_HOME: '/caches', NODE_COMPILE_CACHE: '/code' }, '/code/'],
  ])('with %j is in %s', (env, parent) => {
    expect(codeCacheFolder(env)).toContain(`${parent}lictor-${process.version}-`);
  });

  it('is none with NODE_DISABLE_COMPILE_CACHE', () => {
    expect(codeCacheFolder({ HOME: '/home/a', NODE_DISABLE_COMPILE_CACHE: '1' })).toBeUndefined();
  });
});
