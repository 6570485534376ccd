// The entry of the bundle, as `../main.ts` is that of the sources. scripts/bundle.mjs writes the chunks that it loads.
import { ChunkLoader } from './chunk-loader.ts';
import { CodeCache, codeCacheFolder } from './code-cache.ts';

const folder = codeCacheFolder(process.env);
const cache = folder === undefined ? undefined : new CodeCache(folder);
const [, , command = ''] = process.argv;
// A command that fails has run little of its code, and its name may be a typing error or a secret.
process.once('exit', (code) => {
  if (code === 0) cache?.save(command);
});

const { main } = new ChunkLoader(import.meta.url, cache).load('./process.js') as typeof import('../process.ts');
void main(() => {
  cache?.save(`${command} started`);
  cache?.endStart();
});
