// The entry of a worker thread in the bundle, as `../threads/thread-main.ts` is in the sources. It has no code cache, because the main
// thread goes on serving while a thread starts.
import { workerData } from 'node:worker_threads';
import type { ThreadData } from '@lictor/base/system';
import { ChunkLoader } from './chunk-loader.ts';

const { runThread } = new ChunkLoader(import.meta.url, undefined).load('./threads.js') as typeof import('../threads/programs.ts');
await runThread(workerData as ThreadData);
