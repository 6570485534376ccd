import { startChild } from '../../framework/child-process.ts';
import { CommandFailure, defineApiCommand, describeError, EXIT } from '../../framework/command.ts';
import type { Io } from '../../framework/io.ts';
import { proxyFlags } from './flags.ts';
import { runSidecar } from './sidecar.ts';

/** The status of a shell for a command that it cannot find. */
const NOT_STARTED = 127;

export const command = defineApiCommand({
  usage: `
Usage: {program} proxy run [options] -- PROGRAM [args]

  Starts the sidecar, waits until it is ready, and then starts the program.
  Signals go to the program, and its upstreams work until it has ended. Then the
  sidecar drains, and the command exits with the program's status. The sidecar
  logs to standard error.

      $ {program} proxy run -sidecar-for web -- node app.js

      $ {program} proxy run -service migration -upstream db:5432 -- ./migrate.sh

  The program gets the standard input and output, and the environment. A third
  SIGINT or SIGTERM kills it and the sidecar at once. In a terminal the program
  gets Ctrl-C twice, as under npm.

  If a signal ends the program, the exit status is 128 plus its number. It is
  127 when the program could not be started, and 1 when the sidecar failed or
  was stopped before it was ready.
`,
  handlesSignals: true,
  handlesHangup: true,
  outlives: 'any reader',
  flags: proxyFlags,
  run: async ({ flags, args, io, client }) => {
    if (args.length === 0)
      throw new CommandFailure(`A program is required, as in: ${io.program} proxy run -sidecar-for web -- node app.js`);
    // A signal before the sidecar is ready gives a failure, because a program that has never run must not seem to have succeeded.
    return (await runSidecar({ flags, io, client, logTo: 'stderr' }, () => runProgram(args, io))) ?? EXIT.failure;
  },
});

async function runProgram(words: readonly string[], io: Io): Promise<number> {
  const child = await startChild(words, io, { shell: false, env: {}, passStdin: true }).catch((error: unknown) => {
    throw new CommandFailure(`Error starting the program: ${describeError(error)}`, NOT_STARTED, { cause: error });
  });
  // A third signal ends this process at once. The program must not stay behind without its sidecar.
  const kill = (): void => child.kill('SIGKILL');
  process.once('exit', kill);
  return child.status.finally(() => process.off('exit', kill));
}
