import { resolve } from 'node:path';
import { usedFolderOf } from '@lictor/agent/internal';
import { silentLogger } from '@lictor/base';
import { inspectDataDir, planRecovery, type RecoveryPlan, type Survivor, writePeers } from '@lictor/server/internal';
import { CommandFailure, defineCommand, withErrorPrefix } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { booleanFlag, mapFlag } from '../../framework/flag-types.ts';
import { type Io, print } from '../../framework/io.ts';
import { describePlan, describeSurvivors } from './describe-recovery.ts';

export const command = defineCommand({
  synopsis: 'Recover a cluster that has lost its quorum',
  usage: `
Usage: {program} operator recover [options] DATA-DIR ...

  Recovers a cluster that has lost too many servers to elect a leader. The command
  reads the data directories of stopped servers, shows how far each log goes and
  which data may be lost, and asks for confirmation. Then it writes a peers.json,
  with which these servers form a new cluster at their next start.

  Stop all servers first. You can copy the data directories of the remaining
  servers to one machine and compare them there. Then copy each peers.json back to
  DATA-DIR/raft of its server. Servers that are not in the new cluster must start
  with an empty data directory.

      $ {program} operator recover /var/lib/lictor
      $ {program} operator recover -yes survivor-1/ survivor-2/
`,
  flags: {
    yes: booleanFlag('Do not ask for confirmation.'),
    'dry-run': booleanFlag('Show the plan without changing anything.'),
    server: mapFlag(
      'Use this server in the new cluster, instead of those that the data directories and their logs name. May be given more than once.',
      'id=ip:port',
    ),
  },
  run: async ({ flags, args, io }) => {
    if (args.length === 0) throw new CommandFailure('Missing DATA-DIR argument');
    const survivors = await inspect(args, io);
    const plan = await withErrorPrefix('Error planning the recovery', async () =>
      planRecovery(survivors, new Map(Object.entries(flags.server))),
    );
    print(io, `${describeSurvivors(plan, survivors)}\n\n${describePlan(plan)}`);
    if (flags['dry-run']) return EXIT.ok;
    if (!flags.yes && !(await isConfirmed(io))) throw new CommandFailure('Nothing was changed.');
    await apply(plan, io);
    return EXIT.ok;
  },
});

/** Reads the folders one after the other, because a single log can need much memory. */
async function inspect(dataDirs: readonly string[], io: Io): Promise<readonly Survivor[]> {
  const survivors: Survivor[] = [];
  for (const dataDir of dataDirs) {
    survivors.push(
      await withErrorPrefix('Error reading a data directory', () => inspectDataDir(usedFolderOf(resolve(io.cwd, dataDir)), silentLogger)),
    );
  }
  return survivors;
}

async function isConfirmed(io: Io): Promise<boolean> {
  io.stdout.write('\nType "yes" to make these servers a new cluster: ');
  let typed = '';
  for await (const chunk of io.stdin) {
    typed += Buffer.from(chunk).toString('utf8');
    if (typed.includes('\n') || typed.length > ANSWER_MAX_CHARS) break;
  }
  print(io, '');
  return typed.trim() === 'yes';
}

const ANSWER_MAX_CHARS = 100;

async function apply({ kept, dropped, peers }: RecoveryPlan, io: Io): Promise<void> {
  for (const { dataDir } of kept) {
    await withErrorPrefix(`Error writing peers.json to ${dataDir}`, () => writePeers(dataDir, peers));
    print(io, `Wrote ${dataDir}/raft/peers.json`);
  }
  print(io, `\nNow start ${kept.length === 1 ? 'this server' : 'these servers'}.`);
  if (dropped.length > 0)
    print(io, `Empty ${dropped.map(({ survivor }) => survivor.dataDir).join(' and ')} before those servers join again.`);
  print(io, 'Servers that failed must also have an empty data directory before they join again.');
}
