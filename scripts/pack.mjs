// `npm run tarballs -- FOLDER PACKAGE...`: packs Lictor's packages for another project, because no registry has them.
// A package comes with the packages of Lictor that it depends on, so that `npm install FOLDER/*.tgz` finds them all.
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fail, install, pnpm, ROOT, step } from './lib/runtime.mjs';

const USAGE = 'usage: npm run tarballs -- FOLDER PACKAGE...    for example: npm run tarballs -- ../shop/vendor sdk testing';

const [target, ...wanted] = process.argv.slice(2);
if (wanted.length === 0) fail(USAGE);
const names = wanted.map((name) => name.replace(/^@lictor\//, ''));
const unknown = names.filter((name) => !isPublic(name));
if (unknown.length > 0) fail(`Lictor has no public package named ${unknown.join(' or ')}.\n${USAGE}`);

// npm runs a script in the root of the clone, and names the folder of its caller in INIT_CWD.
const folder = resolve(process.env.INIT_CWD ?? '.', target);
mkdirSync(folder, { recursive: true });
install();
// This module needs the installed dependencies.
const { copyPackage, filesIn, temporaryFolder } = await import('./release/files.mjs');
const packed = temporaryFolder();
step(`packing ${names.join(', ')} with the packages that they need`);
pnpm(['--reporter=silent', '-r', ...names.map((name) => `--filter-prod=@lictor/${name}...`), 'pack', '--pack-destination', packed]);
for (const { path, source } of filesIn(packed)) await copyPackage(source, join(folder, path), withOwnPackagesAsPeers);
step(`in your project, run: npm install ${join(folder, '*.tgz')}`);

/**
 * pnpm asks the registry for an ordinary dependency even if the project has its tarball, and anyone could publish that name there. An
 * optional peer dependency only ever comes from the project.
 */
function withOwnPackagesAsPeers(manifest) {
  for (const [name, version] of Object.entries(manifest.dependencies ?? {})) {
    if (!name.startsWith('@lictor/')) continue;
    delete manifest.dependencies[name];
    manifest.peerDependencies = { ...manifest.peerDependencies, [name]: version };
    manifest.peerDependenciesMeta = { ...manifest.peerDependenciesMeta, [name]: { optional: true } };
  }
  return manifest;
}

function isPublic(name) {
  const manifest = join(ROOT, 'packages', name, 'package.json');
  return existsSync(manifest) && JSON.parse(readFileSync(manifest, 'utf8')).private !== true;
}
