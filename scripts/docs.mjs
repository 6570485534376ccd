// `npm run docs`: builds the manual as a static site. `npm run docs -- --help` lists the options.
import { join } from 'node:path';
import { handOver, install, pinnedNode, ROOT } from './lib/runtime.mjs';

install();
handOver(pinnedNode(), ['--disable-warning=ExperimentalWarning', join(ROOT, 'site', 'src', 'main.ts'), ...process.argv.slice(2)]);
