import { resolve } from 'node:path';
import { usedFolderOf } from '@lictor/agent/internal';
import { silentLogger } from '@lictor/base';
import { inspectDataDir, planRecovery, type RecoveryPlan, type Survivor, writePeers } from '@lictor/server/internal';
import { CommandFailure, defineCommand, withErrorPrefix } from '../../framework/command.ts';
import { booleanFlag, mapFlag } from '../../framework/flags.ts';
import { type Io, print } from '../../framework/io.ts';
import { columnize } from '../../text/columns.ts';

const ANSWER_MAX_CHARS = 100;

const HEADER = ['Data Dir', 'Node ID', 'Term', 'Last Index', 'Last Term', 'Committed', 'Snapshot', 'Voters', 'Use'];

export const command = defineCommand({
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
    if (flags['dry-run']) return;
    if (!flags.yes && !(await isConfirmed(io))) throw new CommandFailure('Nothing was changed.');
    await apply(plan, io);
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

/** Formats a table with one line for each surviving server, with the most advanced log first. */
function describeSurvivors(plan: RecoveryPlan, survivors: readonly Survivor[]): string {
  const inOrder = survivors.toSorted((left, right) => right.last.term - left.last.term || right.last.index - left.last.index);
  const rows = inOrder.map((survivor) => [
    survivor.dataDir,
    survivor.nodeId,
    String(survivor.term),
    String(survivor.last.index),
    String(survivor.last.term),
    String(survivor.commit),
    survivor.snapshot.index === 0 ? '-' : String(survivor.snapshot.index),
    String(survivor.membership.voters.length),
    useOf(survivor, plan),
  ]);
  return columnize([HEADER, ...rows]);
}

function useOf(survivor: Survivor, { best, dropped }: RecoveryPlan): string {
  if (survivor === best) return 'best log';
  const reason = dropped.find((each) => each.survivor === survivor)?.reason;
  if (reason === 'diverged') return 'not used: contradicts the best log';
  if (reason === 'behind') return 'not used: too many are behind';
  return 'yes';
}

/** Describes possible losses and the servers of the new cluster. */
function describePlan(plan: RecoveryPlan): string {
  return [...losses(plan), '', 'The new cluster:', ...plan.peers.map(({ id, address }) => `   ${id}  ${address}`), ...warnings(plan)].join(
    '\n',
  );
}

function losses({ best, missing, voters, mayLoseAcknowledged, uncertain, dropped }: RecoveryPlan): string[] {
  const lines = [`The new cluster continues from entry ${best.last.index} of term ${best.last.term}, in ${best.dataDir}.`];
  lines.push(
    mayLoseAcknowledged
      ? `DATA MAY BE LOST: ${missing.length} of ${voters.length} voters are missing. They are a majority, and may have acknowledged writes that this log does not contain.`
      : `No acknowledged write is lost: ${missing.length === 0 ? 'no voter is missing' : `only ${missing.length} of ${voters.length} voters are missing`}.`,
  );
  if (uncertain !== undefined) {
    const { from, through } = uncertain;
    const which = from === through ? `Entry ${from} is` : `Entries ${from} to ${through} are`;
    lines.push(`${which} kept, but may not have been committed. The client may have received an error or no answer.`);
  }
  for (const { survivor, reason } of dropped) {
    if (reason === 'diverged') lines.push(`Entries that only ${survivor.dataDir} contains were never committed and are dropped.`);
  }
  return lines;
}

function warnings({ hasQuorum, missing, kept, peers }: RecoveryPlan): string[] {
  const lines: string[] = [];
  if (hasQuorum) lines.push('', 'These servers are a majority. Start them, and they elect a leader without a recovery.');
  if (missing.length > 0) lines.push('', `Missing: ${missing.join(', ')}. These servers must never start again with their old data.`);
  const unseen = peers.filter(({ id }) => !kept.some(({ nodeId }) => nodeId === id));
  if (unseen.length > 0) {
    lines.push(
      '',
      `Not inspected: ${unseen.map(({ id }) => id).join(', ')}. Compare the log of each with the best one, then recover it with the same -server flags.`,
    );
  }
  const repeated = kept.filter(({ hasPeersFile }) => hasPeersFile);
  if (repeated.length > 0) lines.push('', `An existing peers.json is replaced in: ${repeated.map(({ dataDir }) => dataDir).join(', ')}`);
  return lines;
}
