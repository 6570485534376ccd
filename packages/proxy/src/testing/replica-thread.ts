// The entry of the worker threads that tests start. The command has its own.
import { workerData } from 'node:worker_threads';
import { systemClock, systemRandom, type ThreadData } from '@lictor/base/system';
import { serveReplicas } from '../threads/replica.ts';

serveReplicas((workerData as ThreadData).port, { clock: systemClock, random: systemRandom });
