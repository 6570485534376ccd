import { availableParallelism, cpus } from 'node:os';
import { MessageChannel, type MessagePort, type ResourceLimits, Worker } from 'node:worker_threads';
import { canMoveSockets } from '../node-internals/move-socket.ts';
import type { Thread, ThreadCount, Threads } from './threads.ts';

const MAX_THREADS = 64;
/** More threads than this are only started on request, because each has a heap of its own and all wait for the one main thread. */
const MAX_DEFAULT_THREADS = 8;

/** The `workerData` of a thread. */
export interface ThreadData {
  /** Tells the entry which program to run. */
  readonly program: string;
  readonly port: MessagePort;
}

/**
 * Reads `LICTOR_THREADS`: the most threads, as in `4`, or the fewest and the most, as in `2-4`. Without it there is up to one for each core.
 * @throws Error for another text
 */
export function parseThreadCount(text: string | undefined, cores: number): ThreadCount {
  if (text === undefined || text === '') return { min: 1, max: Math.min(cores, MAX_DEFAULT_THREADS) };
  const [, fewest = '1', most = '0'] = /^(?:(\d+)-)?(\d+)$/.exec(text) ?? [];
  const [min, max] = [Number(fewest), Number(most)];
  if (min >= 1 && min <= max && max <= MAX_THREADS) return { min, max };
  throw new Error(`LICTOR_THREADS is ${JSON.stringify(text)}: it must be a number from 1 to ${MAX_THREADS}, or a range such as 2-4`);
}

export interface SystemThreadsOptions {
  /** The file with which each thread starts. */
  readonly entry: URL;
  readonly program: string;
  /** The value of `LICTOR_THREADS`. */
  readonly setting: string | undefined;
  /** The most threads without that setting, if there are as many cores. Default: 8. */
  readonly defaultMax?: number | undefined;
  readonly limits?: ResourceLimits | undefined;
}

/** Returns Node's worker threads, or undefined when the process is to have none or cannot move sockets to them. @throws Error for a bad setting */
export function systemThreads(options: SystemThreadsOptions): Threads | undefined {
  const count = parseThreadCount(options.setting, Math.min(availableParallelism(), options.defaultMax ?? Infinity));
  if (count.max === 1 || !canMoveSockets()) return undefined;
  return {
    count,
    start: () => startWorker(options),
    busyMs: () => performance.eventLoopUtilization().active,
    idleMs: () => cpus().reduce((sum, { times }) => sum + times.idle, 0),
  };
}

function startWorker({ entry, program, limits }: SystemThreadsOptions): Thread {
  const { port1, port2 } = new MessageChannel();
  const workerData: ThreadData = { program, port: port2 };
  const worker = new Worker(entry, { name: program, workerData, transferList: [port2], resourceLimits: limits });
  let failure: Error | undefined;
  let isTerminated = false;
  worker.once('error', (error: Error) => (failure = error));
  const ended = new Promise<Error | undefined>((resolve) => {
    worker.once('exit', (code) => {
      port1.close();
      resolve(failure ?? (isTerminated ? undefined : new Error(`the thread has ended by itself, with code ${code}`)));
    });
  });
  return {
    port: port1,
    ended,
    busyMs: () => worker.performance.eventLoopUtilization().active,
    terminate: () => {
      isTerminated = true;
      void worker.terminate();
    },
  };
}
