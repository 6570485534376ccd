import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ChunkLoader } from '@lictor/cli/internal/testing';
import { afterAll, describe, expect, it } from 'vitest';
import { chunksAsScripts } from '../scripts/lib/chunks-as-scripts.mjs';

const root = mkdtempSync(join(tmpdir(), 'lictor-chunks-'));
afterAll(() => rmSync(root, { recursive: true }));

/** Converts modules in the form that rolldown writes, and returns the exports of `a.js`. */
function loadConverted(modules: Readonly<Record<string, string>>): unknown {
  const chunks = Object.entries(modules).map(([fileName, code]) => {
    const imports = [...code.matchAll(/^import .*"\.\/(.*)";$/gm)].map(([, name]) => name);
    return { type: 'chunk', fileName, code, imports };
  });
  chunksAsScripts().generateBundle({}, Object.fromEntries(chunks.map((chunk) => [chunk.fileName, chunk])));
  const folder = mkdtempSync(join(root, 'bundle-'));
  for (const { fileName, code } of chunks) writeFileSync(join(folder, fileName), code);
  return new ChunkLoader(pathToFileURL(join(folder, 'lictor.js')).href, undefined).load('./a.js');
}

describe('the chunks of the bundle', () => {
  it('share one instance of a chunk between static and dynamic imports', async () => {
    const { isSame } = loadConverted({
      'a.js': 'import { t as one } from "./b.js";\nconst isSame = import("./b.js").then((b) => b.t === one);\nexport { isSame };',
      'b.js': 'const one = {};\nexport { one as t };',
    }) as { isSame: Promise<boolean> };
    expect(await isSame).toBe(true);
  });

  it('import an export that has the short name `as`', () => {
    const a = loadConverted({
      'a.js': 'import { ar as one, as as two } from "./b.js";\nconst sum = one + two;\nexport { sum };',
      'b.js': 'const one = 1;\nconst two = 2;\nexport { one as ar, two as as };',
    });
    expect(a).toMatchObject({ sum: 3 });
  });

  it('keep characters beyond ASCII, and show the present value of an exported variable', () => {
    const a = loadConverted({ 'a.js': 'let unit = "";\nconst set = () => { unit = /μ/.exec("μs")[0]; };\nexport { set, unit };' });
    (a as { set(): void }).set();
    expect(a).toMatchObject({ unit: 'μ' });
  });

  it.each([
    ['which is no constant', { 'a.js': 'import { count } from "./b.js";', 'b.js': 'let count = 0;\nexport { count };' }],
    ['chunks import each other', { 'a.js': 'import "./b.js";', 'b.js': 'import "./a.js";' }],
    ['module syntax that the chunk loader lacks', { 'a.js': 'const load = (name) => import(name);' }],
    ['where an escape means something else', { 'a.js': 'String.raw`μ`;' }],
    ['await', { 'a.js': 'await 1;' }],
  ])('fail the build with "%s"', (message, modules) => {
    expect(() => loadConverted(modules)).toThrow(message);
  });
});
