import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliCompressSync, gzipSync } from 'node:zlib';
import { defaultClientConditions, defineConfig, type Plugin } from 'vite';

const AGENT = `http://${process.env['CONSUL_HTTP_ADDR'] ?? '127.0.0.1:8500'}`;

export default defineConfig(({ command }) => ({
  // The agent writes its content path into the page's <base>, so the built files refer to each other by relative paths.
  base: command === 'build' ? './' : '/ui/',
  plugins: [precompress()],
  // An installation from git bundles the sources without compiling the packages first.
  resolve: { conditions: ['lictor-source', ...defaultClientConditions] },
  // The content security policy allows no data: URL.
  build: { outDir: 'dist/site', assetsInlineLimit: 0, modulePreload: false, license: { fileName: 'licenses.md' } },
  server: { proxy: { '/v1': { target: AGENT }, '/ui/api': { target: AGENT } } },
}));

/** Writes compressed copies beside the assets, so that agents send them without work. */
function precompress(): Plugin {
  return {
    name: 'precompress',
    writeBundle({ dir = '' }, bundle) {
      for (const name of Object.keys(bundle).filter((each) => each.startsWith('assets/'))) {
        const path = join(dir, name);
        const content = readFileSync(path);
        writeFileSync(`${path}.gz`, gzipSync(content, { level: 9 }));
        writeFileSync(`${path}.br`, brotliCompressSync(content));
      }
    },
  };
}
