// `npm run release`: writes all that a release publishes into one folder. The pinned Node does the work, because the bytes of an archive
// depend on the version of zlib.
import { join } from 'node:path';
import { handOver, install, pinnedNode, ROOT } from './lib/runtime.mjs';

// npm runs a script in the root of the clone, and names the folder of its caller in INIT_CWD.
if (process.env.npm_lifecycle_event !== 'release') process.env.INIT_CWD = process.cwd();
install();
handOver(pinnedNode(), [join(ROOT, 'scripts', 'release', 'main.mjs'), ...process.argv.slice(2)]);
