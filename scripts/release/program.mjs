import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { NODE_BINARIES } from '../../packages/cli/bin/pinned-node.cjs';
import { fetchNode } from './downloads.mjs';
import { filesIn, filesUnder, textFile } from './files.mjs';

/** Lists the files of the command for one platform. They are laid out as npm installs them, so `bin/lictor` finds its Node in the same way. */
export function programFor(release, platform) {
  const { cli, version } = release;
  const [nodePackage] = NODE_BINARIES[platform].split('/');
  const node = fetchNode(release, nodePackage);
  const bundle = filesIn(join(cli, 'dist', 'bundle')).filter(({ path }) => !path.endsWith('.node') || isAddonFor(platform, path));
  return {
    files: [
      ...filesUnder('bin', filesIn(join(cli, 'bin'))),
      ...filesUnder('dist/bundle', bundle),
      { path: `node_modules/${NODE_BINARIES[platform]}`, source: join(node, 'bin', 'node') },
      textFile('package.json', `${JSON.stringify({ name: 'lictor', version, type: 'module' })}\n`),
    ],
    nodeLicense: readFileSync(join(node, 'LICENSE'), 'utf8'),
  };
}

/** An addon lies in a folder such as `linux-x64` or `darwin-x64+arm64`. The pinned Node cannot load those for musl. */
function isAddonFor(platform, path) {
  const [system, processors] = path.split('/').at(-2).split('-');
  return processors.split('+').some((processor) => `${system}-${processor}` === platform) && !path.endsWith('.musl.node');
}
