import { existsSync, globSync, readFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';

/** What a machine can hold of the language of the code: docs/glossary.md has its words. */
const ROOT = resolve(import.meta.dirname, '..');

interface Source {
  readonly path: string;
  readonly text: string;
  readonly comments: readonly string[];
}

const sources: readonly Source[] = ['packages', 'test', 'scripts'].flatMap((folder) =>
  globSync(`${folder}/**/*.{ts,tsx,cjs,mjs}`, { cwd: ROOT, exclude: ['**/node_modules', '**/dist'] }).map((path) => {
    const text = readFileSync(join(ROOT, path), 'utf8');
    return { path, text, comments: commentsOf(text) };
  }),
);
const names = new Set(sources.map(({ path }) => basename(path)));

/** Notes that are not in this repository, and the ids of their rows. */
const ABSENT_NOTES = /\bconsul-facts\b|(?<![\w-])[A-Z]0\d\d(?![\w-])/;

it('all sources are read, with their comments', () => {
  expect(sources.length).toBeGreaterThan(1000);
  expect(sources.flatMap(({ comments }) => comments).length).toBeGreaterThan(3000);
});

describe('a comment or the title of a test', () => {
  it('gives the fact itself, not the place of a note', () => {
    expect(found((comment) => ABSENT_NOTES.exec(comment)?.[0])).toEqual([]);
  });

  it('cites only files that are here', () => {
    const citation = /(?<![\w/.:@-])(?:[\w-]+\/)*[\w.-]+\.(?:ts|mjs|md)\b/g;
    const isAbsent = (file: string, from: string): boolean =>
      file.includes('/')
        ? ![ROOT, join(ROOT, 'packages'), join(ROOT, dirname(from)), join(ROOT, packageOf(from)), join(ROOT, packageOf(from), 'src')].some(
            (folder) => existsSync(join(folder, file)),
          )
        : !names.has(file) && !existsSync(join(ROOT, packageOf(from), file)) && !existsSync(join(ROOT, file));
    expect(found((comment, { path }) => comment.match(citation)?.find((file) => isAbsent(file, path)))).toEqual([]);
  });
});

describe('an exported name', () => {
  it('means one thing in a package', () => {
    const exported = /^export (?:abstract )?(?:async )?(?:class|const|enum|function\*?|interface|type) (\w+)/gm;
    const places = new Map<string, string[]>();
    for (const { path, text } of sources) {
      if (!path.startsWith('packages/') || /\.test\.ts$|\/testing\/|\/scripts\//.test(path)) continue;
      // An adapter has the name of what it adapts, and a function may have several signatures.
      if (/\/(?:released|deprecated)\b/.test(path)) continue;
      for (const name of new Set(Array.from(text.matchAll(exported), ([, each = '']) => each))) {
        // A module that is loaded by its path has the same entry as its siblings.
        if (name === 'command' || name === 'routes' || (name.endsWith('Command') && path.includes('/cli/src/commands/'))) continue;
        const key = `${packageOf(path)}: ${name}`;
        places.set(key, [...(places.get(key) ?? []), path]);
      }
    }
    expect([...places].filter(([, paths]) => paths.length > 1).map(([name, paths]) => `${name} in ${paths.join(' and ')}`)).toEqual([]);
  });
});

function packageOf(path: string): string {
  return path.split('/').slice(0, 2).join('/');
}

/** `path: what` for each comment in which `find` finds something. */
function found(find: (comment: string, source: Source) => string | undefined): readonly string[] {
  return sources.flatMap((source) =>
    source.comments.flatMap((comment) => {
      const what = find(comment, source);
      return what === undefined ? [] : [`${source.path}: ${what}`];
    }),
  );
}

/** With the titles of tests. */
function commentsOf(text: string): readonly string[] {
  const titles = text.matchAll(/^\s*(?:\]\)\(|(?:it|describe)(?:\.\w+)*\()(['"`].*)$/gm);
  return [...text.matchAll(/(?<=^|[\s({])\/\*[\s\S]*?\*\/|(?<=^|\s)\/\/.*$/gm), ...titles].map(([comment]) => comment);
}
