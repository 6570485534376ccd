import { constants, openSync } from 'node:fs';
import { lstat, rm } from 'node:fs/promises';
import { Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { finished } from 'node:stream/promises';
import { sleep } from '@lictor/base';
import { systemClock } from '@lictor/base/system';
import { CommandFailure, defineCommand } from '../../../framework/command.ts';

const READER_TIMEOUT_MS = 30_000;
const READER_POLL_MS = 10;

export const command = defineCommand({
  usage: `
Usage: {program} connect envoy pipe-bootstrap PIPE

  Copies standard input into the named pipe, and removes the pipe. It waits 30
  seconds for a reader. "connect envoy" runs this command itself.
`,
  handlesSignals: true,
  flags: {},
  run: async ({ args: [path, ...others], io }) => {
    if (path === undefined || others.length > 0 || !(await lstat(path)).isFIFO())
      throw new CommandFailure('Expecting named pipe path as argument');
    try {
      const bootstrap = await buffer(io.stdin);
      const signal = AbortSignal.any([io.signal, AbortSignal.timeout(READER_TIMEOUT_MS)]);
      await finished(new Socket({ fd: await openWhenRead(path, signal), readable: false, signal }).end(bootstrap));
    } finally {
      await rm(path, { force: true });
    }
  },
});

/**
 * Opens the pipe once it has a reader. A blocking `open` cannot be cancelled and would keep the process from ending, so this function
 * polls.
 */
async function openWhenRead(path: string, signal: AbortSignal): Promise<number> {
  for (;;) {
    try {
      return openSync(path, constants.O_WRONLY | constants.O_NONBLOCK);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENXIO') throw error;
      await sleep(systemClock, READER_POLL_MS, signal);
    }
  }
}
