import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { fail } from '../lib/runtime.mjs';

const KINDS = ['archive', 'deb', 'rpm', 'npm', 'chart', 'image'];
const PLATFORMS = ['linux-x64', 'linux-arm64', 'darwin-x64', 'darwin-arm64'];
const USAGE = `usage: npm run release -- [options]

  --out FOLDER     where the files go (release, which is emptied first)
  --only LIST      some of ${KINDS.join(',')}
  --platform LIST  some of ${PLATFORMS.join(',')} (all, or with --only this machine's)
  --from CLONE     packs what is already built in CLONE, such as ".", and builds nothing

deb and rpm need Go, and the image needs Docker. BASE names the image's base (docker/README.md).`;

/** Reads the command line. A mistake in it ends the process. */
export function parseOptions() {
  const { out, only, platform, from, help } = parseFlags();
  if (help) {
    process.stdout.write(`${USAGE}\n`);
    process.exit(0);
  }
  const kinds = parseList('--only', only, KINDS);
  const platforms = parseList('--platform', platform ?? (only && `${process.platform}-${process.arch}`), PLATFORMS);
  if (/deb|rpm/.test(only ?? '') && !platforms.some(isLinux)) fail(`--only ${only} needs a --platform of Linux\n\n${USAGE}`);
  return { kinds, platforms, out: parseFolder('--out', out), from: parseFolder('--from', from) };
}

export function isLinux(platform) {
  return platform.startsWith('linux-');
}

function parseFlags() {
  const text = { type: 'string' };
  try {
    return parseArgs({ options: { out: text, only: text, platform: text, from: text, help: { type: 'boolean' } } }).values;
  } catch (error) {
    return fail(`${error.message}\n\n${USAGE}`);
  }
}

function parseList(flag, text, known) {
  const wanted = text?.split(',') ?? known;
  const unknown = wanted.find((name) => !known.includes(name));
  if (unknown !== undefined) fail(`${flag}: "${unknown}" is not one of ${known.join(', ')}\n\n${USAGE}`);
  return known.filter((name) => wanted.includes(name));
}

function parseFolder(flag, text) {
  if (text === '') fail(`${flag} needs a folder\n\n${USAGE}`);
  return text && resolve(process.env.INIT_CWD ?? '.', text);
}
