// The entry of a worker thread in the sources, as `../loader/thread-main.ts` is in the bundle.
import { workerData } from 'node:worker_threads';
import type { ThreadData } from '@lictor/base/system';
import { runThread } from './programs.ts';

await runThread(workerData as ThreadData);
