// The type declarations of the public packages, laid out as in a `node_modules` folder.
// `node test/surface/declarations.ts CLONE ARCHIVE.tgz` archives those of a release, from a clone in which `tsc -b` has run.
import { execFileSync } from 'node:child_process';
import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

/** The texts of declarations and manifests by their paths, which begin with the name of the package. */
export type Declarations = ReadonlyMap<string, string>;

interface Manifest {
  readonly name: string;
  readonly private?: boolean;
  readonly exports?: Readonly<Record<string, { readonly types?: string }>>;
}

const RELATIVE_IMPORT = /(?:from |import ?\(?)['"](\.[^'"]*)\.[jt]s['"]/g;
const DOC_COMMENT = /^ *\/\*\*[^]*?\*\/\n|^\/\/# sourceMappingURL=.*/gm;

/** Reads the declarations that the entry points of a built clone reach, without their comments. */
export function readBuiltDeclarations(clone: string): Declarations {
  const declarations = new Map<string, string>();
  for (const path of globSync(join(clone, 'packages/*/package.json'))) {
    const { name, private: isPrivate, exports = {} } = JSON.parse(readFileSync(path, 'utf8')) as Manifest;
    if (isPrivate === true) continue;
    // The manifest gets no version, because TypeScript takes two packages of one name and version for the same one.
    declarations.set(`${name}/package.json`, JSON.stringify({ name, type: 'module', exports }));
    const files = new Set(Object.values(exports).flatMap(({ types }) => (types === undefined ? [] : [join(types)])));
    for (const file of files) {
      const text = readFileSync(join(dirname(path), file), 'utf8').replace(DOC_COMMENT, '');
      declarations.set(`${name}/${file}`, text);
      for (const [, module] of text.matchAll(RELATIVE_IMPORT)) files.add(join(dirname(file), `${module}.d.ts`));
    }
  }
  return declarations;
}

export function readArchivedDeclarations(archive: string): Declarations {
  return inTemporaryFolder((folder) => {
    execFileSync('tar', ['-xzf', archive, '-C', folder]);
    return new Map(globSync('**/*.{ts,json}', { cwd: folder }).map((file) => [file, readFileSync(join(folder, file), 'utf8')]));
  });
}

export function writeDeclarations(declarations: Declarations, folder: string): void {
  for (const [file, text] of declarations) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), text);
  }
}

function inTemporaryFolder<T>(use: (folder: string) => T): T {
  const folder = mkdtempSync(join(tmpdir(), 'lictor-declarations-'));
  try {
    return use(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

if (import.meta.main) {
  const [clone, archive] = process.argv.slice(2);
  if (clone === undefined || archive === undefined) throw new Error('usage: declarations.ts CLONE ARCHIVE.tgz');
  inTemporaryFolder((folder) => {
    writeDeclarations(readBuiltDeclarations(clone), folder);
    execFileSync('tar', ['-czf', archive, '--sort=name', '-C', folder, '@lictor']);
  });
}
