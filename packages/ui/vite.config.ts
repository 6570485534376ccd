import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliCompressSync, gzipSync } from 'node:zlib';
import { defaultClientConditions, defineConfig, type Plugin } from 'vite';

const AGENT = `http://${process.env['CONSUL_HTTP_ADDR'] ?? '127.0.0.1:8500'}`;

export default defineConfig(({ command }) => ({
  // The agent writes its content path into the page's <base>, so the built files refer to each other by relative paths.
  base: command === 'build' ? './' : '/ui/',
  plugins: [precompress(), fontLicense()],
  // An installation from git bundles the sources without compiling the packages first.
  resolve: { conditions: ['lictor-source', ...defaultClientConditions] },
  build: {
    outDir: 'dist/site',
    // The content security policy allows no data: URL.
    assetsInlineLimit: 0,
    modulePreload: false,
    license: { fileName: 'licenses.md' },
    rolldownOptions: {
      // The protocol builds its schemas when it loads. The UI takes a few functions from it, and needs none of the schemas.
      treeshake: { moduleSideEffects: (id) => !id.includes('/packages/protocol/') },
      // The first load is one script. It would otherwise be cut into a piece for each set of pages that shares it.
      output: { codeSplitting: { groups: [{ name: 'first', tags: ['$initial'] }] } },
    },
  },
  server: { proxy: { '/v1': { target: AGENT }, '/ui/api': { target: AGENT } } },
}));

/** Writes compressed copies beside the assets, so that agents send them without work. */
function precompress(): Plugin {
  return {
    name: 'precompress',
    writeBundle({ dir = '' }, bundle) {
      for (const name of Object.keys(bundle).filter((each) => each.startsWith('assets/') && !each.endsWith('.woff2'))) {
        const path = join(dir, name);
        const content = readFileSync(path);
        writeFileSync(`${path}.gz`, gzipSync(content, { level: 9 }));
        writeFileSync(`${path}.br`, brotliCompressSync(content));
      }
    },
  };
}

/** The font's license must accompany it, and Vite collects only those of scripts. */
function fontLicense(): Plugin {
  return {
    name: 'font-license',
    generateBundle() {
      const source = readFileSync(join(import.meta.dirname, 'node_modules/@fontsource-variable/inter/LICENSE'));
      this.emitFile({ type: 'asset', fileName: 'font-license.txt', source });
    },
  };
}
