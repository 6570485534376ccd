// Lists the software of others in the bundle, with its licences. A component is `{ name, version, license, purl, text }`.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export const COMPONENTS_FILE = 'components.json';
export const LICENSES_FILE = 'THIRD-PARTY-LICENSES.txt';

const PACKAGE_FOLDER = /^[^\0]*[\\/]node_modules[\\/](@[^\\/]+[\\/])?[^\\/]+/;
const LICENSE_NAME = /^(licen[cs]e|copying|notice)/i;
const COPYRIGHT_HEADER = /^\/\/ Copyright.*(\n\/\/.*)*/m;

/** Returns the installed packages to which these paths belong. The bundler's virtual modules belong to none. */
export function packagesOf(paths) {
  const byFolder = Map.groupBy(paths, (path) => PACKAGE_FOLDER.exec(path)?.[0]);
  byFolder.delete(undefined);
  return [...byFolder].map(([folder, files]) => {
    const { name, version, license, author } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
    if (typeof license !== 'string') throw new Error(`${name} ${version} is bundled, but its package.json names no licence`);
    const declaration = `This package has no licence file. It declares the licence ${license}, by ${author?.name ?? author ?? 'its authors'}.`;
    return npmComponent(name, version, license, licenseTextIn(folder) || [declaration, ...copyrightHeadersOf(files)].join('\n\n'));
  });
}

/** Returns the packages in the file that Vite's option `build.license` writes. */
export function packagesOfSite(file) {
  const [, ...sections] = readFileSync(file, 'utf8').split(/^## (?=\S+ - \d)/m);
  return sections.map((section) => {
    const [, name, version, license, text] = /^(\S+) - (\S+) \(([^\n]+)\)\n(.*)/s.exec(section) ?? [];
    if (name === undefined) throw new Error(`${file} names no licence for ${section.split('\n')[0]}`);
    return npmComponent(name, version, license, text);
  });
}

/** Returns the C++ libraries that are compiled into the addon of classic-level, which is installed in `folder`. */
export function librariesOfAddon(folder) {
  const snappyHeader = readFileSync(join(folder, 'deps', 'snappy', 'linux', 'snappy-stubs-public.h'), 'utf8');
  const snappyVersion = snappyHeader.match(/(?<=#define SNAPPY_(MAJOR|MINOR|PATCHLEVEL) )\d+/g).join('.');
  return [
    ['leveldb', '1.20', 'leveldb-1.20'],
    ['snappy', snappyVersion, 'snappy'],
  ].map(([name, version, sources]) => ({
    name,
    version,
    license: 'BSD-3-Clause',
    purl: `pkg:github/google/${name}@${version}`,
    text: licenseTextIn(join(folder, 'deps', name, sources)),
  }));
}

export function writeComponents(folder, components) {
  const distinct = [...new Map(components.map((each) => [each.purl, each])).values()].sort((a, b) => (a.purl < b.purl ? -1 : 1));
  writeFileSync(join(folder, COMPONENTS_FILE), `${JSON.stringify(distinct, ['name', 'version', 'license', 'purl'], 2)}\n`);
  writeFileSync(join(folder, LICENSES_FILE), distinct.map(formatLicense).join(''));
}

export function formatLicense({ name, version, license, text }) {
  return `===== ${name} ${version} (${license}) =====\n\n${text.trim()}\n\n`;
}

function npmComponent(name, version, license, text) {
  return { name, version, license, purl: `pkg:npm/${name.replace('@', '%40')}@${version}`, text };
}

function copyrightHeadersOf(files) {
  const headers = files.toSorted().flatMap((file) => COPYRIGHT_HEADER.exec(readFileSync(file, 'utf8'))?.[0] ?? []);
  return new Set(headers.map((header) => header.replace(/^\/\/ ?/gm, '')));
}

function licenseTextIn(folder) {
  return readdirSync(folder)
    .filter((name) => LICENSE_NAME.test(name))
    .sort()
    .map((name) => readFileSync(join(folder, name), 'utf8'))
    .join('\n');
}
