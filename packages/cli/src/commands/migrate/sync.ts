import { systemClock, systemRandom } from '@lictor/base/system';
import { describeProblem, openSync } from '@lictor/migrate';
import { createTextLogger } from '@lictor/proxy/internal';
import { CommandFailure, defineApiCommand, EXIT, limitArguments, withErrorPrefix } from '../../framework/command.ts';
import { booleanFlag, integerFlag } from '../../framework/flags.ts';
import { print } from '../../framework/io.ts';
import { connectToConsul, consulFlags } from './consul-flags.ts';

export const command = defineApiCommand({
  usage: `
Usage: {program} migrate sync -consul-http-addr ADDRESS [options]

  Repeats Consul's changes of keys, ACLs, intentions and config entries in
  Lictor, and shows the services of each cluster in the other. Lictor must have
  restored a snapshot of this Consul. It runs until it is stopped, and goes on
  where it was when it is started again.

      $ {program} migrate sync -consul-http-addr 10.0.0.1:8500 -snapshot-index 4711

  See docs/guides/migration.md.
`,
  flags: {
    ...consulFlags,
    'snapshot-index': integerFlag('The index of the restored snapshot, which `consul snapshot save` prints. Required at the first start.'),
    once: booleanFlag('Copy the current state once and exit. The exit code is 2 if something could not be copied.'),
    'log-json': booleanFlag('Write the log as JSON.'),
  },
  handlesSignals: true,
  printsLog: true,
  run: async ({ flags, given, args, io, client }) => {
    limitArguments(args, 0);
    if (flags['snapshot-index'] < 0) throw new CommandFailure('-snapshot-index cannot be negative');
    await using consul = connectToConsul(flags, io);
    const lictor = { name: 'Lictor', client: client() } as const;
    // Closing the connections ends the requests under way. A pass may be cut off at any point.
    io.signal.addEventListener('abort', () => void Promise.all([consul.client.close(), lictor.client.close()]), { once: true });
    const writeLine = (line: string): void => print(io, line);
    const logger = createTextLogger({ name: 'migrate', level: 'info', json: flags['log-json'], clock: systemClock, writeLine });
    const snapshotIndex = given.has('snapshot-index') ? flags['snapshot-index'] : undefined;
    const ports = { clock: systemClock, random: systemRandom, logger, signal: io.signal };
    const sync = await withErrorPrefix('The sync cannot start', () => openSync(consul, lictor, snapshotIndex, ports));
    if (!flags.once) {
      await sync.follow();
      return EXIT.ok;
    }

    const problems = await withErrorPrefix('The sync has failed', () => sync.runOnce());
    for (const problem of problems) logger.warn(describeProblem(problem));
    if (problems.length > 0) return EXIT.other;
    logger.info('Consul and Lictor are in sync');
    return EXIT.ok;
  },
});
