import type { MessagePort } from 'node:worker_threads';
import type { ThreadData } from '@lictor/base/system';

/** What worker threads can run. scripts/bundle.mjs has an entry for each of these files. */
const PROGRAMS = {
  listeners: () => import('./listeners.ts'),
  proxies: () => import('./proxies.ts'),
} satisfies Record<string, () => Promise<{ run(port: MessagePort): void }>>;

export type ThreadProgram = keyof typeof PROGRAMS;

export async function runThread({ program, port }: ThreadData): Promise<void> {
  const { run } = await PROGRAMS[program as ThreadProgram]();
  run(port);
}
