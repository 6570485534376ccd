import { enableCompileCache } from 'node:module';
import { homedir } from 'node:os';
import { join } from 'node:path';

// The compile cache halves the start time of a short command. It is in the user's own folder and never in the shared temporary one, because
// its files are executed as code.
try {
  const caches = process.env.XDG_CACHE_HOME || join(homedir(), '.cache');
  enableCompileCache(process.env.NODE_COMPILE_CACHE || join(caches, 'lictor', 'compile'));
} catch {
  // A user in a container may have no home folder. The command then runs without the cache, and only starts more slowly.
}

const { main } = await import('./process.ts');
await main();
