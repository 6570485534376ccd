import { readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { parse } from 'yaml';
import { ROOT, run } from '../lib/runtime.mjs';
import { fetchNfpm } from './downloads.mjs';
import { filesUnder, modeOf, textFile } from './files.mjs';

const PACKAGING = join(ROOT, 'deploy', 'packaging');
const PROGRAM_FOLDER = '/usr/lib/lictor/package';
const ARCHITECTURES = { 'linux-x64': 'amd64', 'linux-arm64': 'arm64' };

/** Writes a `deb` or an `rpm` into a folder, under the name that is usual for its format. */
export function writeLinuxPackage(folder, { format, platform, version, time, files, units }) {
  const base = parse(readFileSync(join(PACKAGING, 'nfpm.yaml'), 'utf8'));
  const program = filesUnder(PROGRAM_FOLDER, files);
  const contents = [
    ...base.contents,
    // rpm removes only the folders that a package lists.
    ...[...new Set(program.flatMap(({ path }) => foldersAbove(path)))].map((dst) => ({ dst, type: 'dir' })),
    ...[...program, ...units.map(packagedUnit)].map(({ path, source }) => ({ src: source, dst: path, file_info: { mode: modeOf(path) } })),
  ];
  const config = textFile('nfpm.json', JSON.stringify({ ...base, version, arch: ARCHITECTURES[platform], mtime: time, contents }));
  run(fetchNfpm(), ['package', '--config', config.source, '--packager', format, '--target', folder], {
    cwd: PACKAGING,
    stdio: ['ignore', 'ignore', 'inherit'],
  });
}

function foldersAbove(path) {
  return path.startsWith(PROGRAM_FOLDER) ? [...foldersAbove(dirname(path)), dirname(path)] : [];
}

/** The units of deploy/systemd name the command where npm installs it. */
function packagedUnit({ source }) {
  const text = readFileSync(source, 'utf8').replaceAll('/usr/local/bin/lictor', '/usr/bin/lictor');
  return textFile(`/usr/lib/systemd/system/${basename(source)}`, text);
}
