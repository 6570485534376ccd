import { spawn } from 'node:child_process';
import type { Io } from './io.ts';

export function openBrowser({ href }: URL, { env }: Io): void {
  const program = env['BROWSER'] || (process.platform === 'darwin' ? 'open' : 'xdg-open');
  // Without a browser, the user opens the printed URL.
  spawn(program, [href], { env, stdio: 'ignore', detached: true })
    .on('error', () => undefined)
    .unref();
}
