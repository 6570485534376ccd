// The content of an artifact is a list of `{ path, source }`: a file's path in the artifact, and on this machine. Owners, times and the
// umask of this machine never reach an artifact.
import { createReadStream, createWriteStream, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { createGunzip, createGzip } from 'node:zlib';
import { ROOT } from '../lib/runtime.mjs';

const tar = createRequire(join(ROOT, 'packages', 'cli', 'package.json'))('tar-stream');
const SCRATCH = mkdtempSync(join(tmpdir(), 'lictor-release-'));

process.on('exit', () => rmSync(SCRATCH, { recursive: true, force: true }));
// Node emits no `exit` when a signal ends it.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => process.exit(1));

/** Creates a folder that is deleted when the process ends. */
export function temporaryFolder() {
  return mkdtempSync(`${SCRATCH}/`);
}

export function textFile(path, text) {
  const source = join(temporaryFolder(), basename(path));
  writeFileSync(source, text);
  return { path, source };
}

/** Lists the files below a folder, sorted by their paths. */
export function filesIn(folder) {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .sort()
    .map((path) => ({ path, source: join(folder, path) }))
    .filter(({ source }) => statSync(source).isFile());
}

export function filesUnder(prefix, files) {
  return files.map(({ path, source }) => ({ path: `${prefix}/${path}`, source }));
}

export function modeOf(path) {
  return /\/bin\/(lictor|node)$/.test(path) ? 0o755 : 0o644;
}

export function writeTarball(target, files, mtime) {
  const pack = tar.pack();
  for (const { path, source } of files) pack.entry({ name: path, mode: modeOf(path), uid: 0, gid: 0, mtime }, readFileSync(source));
  pack.finalize();
  return writeGzip(target, pack);
}

/** Copies an npm tarball, and replaces its manifest with what `change` returns for it. */
export async function copyPackage(source, target, change) {
  const pack = tar.pack();
  for await (const entry of createReadStream(source).pipe(createGunzip()).pipe(tar.extract())) {
    const content = await buffer(entry);
    const isManifest = entry.header.name === 'package/package.json';
    pack.entry({ ...entry.header }, isManifest ? JSON.stringify(change(JSON.parse(content.toString())), null, 2) : content);
  }
  pack.finalize();
  await writeGzip(target, pack);
}

export function writeGzip(target, stream) {
  return pipeline(stream, createGzip({ chunkSize: 1024 * 1024 }), createWriteStream(target));
}
