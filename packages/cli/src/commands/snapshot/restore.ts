import { systemClock, systemRandom } from '@lictor/base/system';
import { LictorError } from '@lictor/protocol/internal';
import { openArchive, type PlannedChanges, planRestore, type RestorePlan, StateStore } from '@lictor/server/internal';
import { CommandFailure, defineApiCommand, withErrorPrefix } from '../../framework/command.ts';
import { booleanFlag } from '../../framework/flags.ts';
import { consistencyOf, serverFlags } from '../../framework/http-flags.ts';
import { type Io, print, printError } from '../../framework/io.ts';
import { type ArchiveFile, checkArchive, fileArgument, identityFlag, openArchiveFile } from '../../snapshot/load.ts';
import { tabulate } from '../../text/columns.ts';

const SHOWN_NAMES = 10;
const SYSTEM = { clock: systemClock, random: systemRandom };

const COLUMN_GAP = 3;

export const command = defineApiCommand({
  usage: `
Usage: {program} snapshot restore [options] FILE

  Replaces all data of the servers (KV, catalog, sessions, intentions, config
  entries, ACLs and the CA) with the data of a snapshot. Use it after a disaster
  or to fill a new cluster. It needs a management token if ACLs are enabled.

  FILE may also be a snapshot of Consul 1.8 to 1.21. What does not carry over
  from it is listed before anything is written.

      $ {program} snapshot restore -plan backup.snap
      $ {program} snapshot restore backup.snap

  See docs/reference/consul-snapshots.md.
`,
  flags: {
    ...serverFlags,
    identity: identityFlag,
    plan: booleanFlag('Show what would be added, changed and removed, and write nothing.'),
    all: booleanFlag(`Use with -plan: show every name. Default: ${SHOWN_NAMES} for each kind of change.`),
  },
  run: async ({ flags, args, io, client }) => {
    if (flags.all && !flags.plan) throw new CommandFailure('-all can be used only with -plan');
    const file = fileArgument(args);
    const { snapshot } = client();
    const archive = await openArchiveFile(file, flags.identity, io);
    if (flags.plan) {
      // The plan compares with a snapshot of the cluster, so no server of any version can take it for a restore.
      const running = await withErrorPrefix('Error reading the state of the cluster', () => snapshot.save(consistencyOf(flags)));
      const plan = await withErrorPrefix('Error reading snapshot', () => planRestore(archive, running.body, SYSTEM));
      print(io, formatPlan(plan, flags.all ? Number.POSITIVE_INFINITY : SHOWN_NAMES));
      return;
    }
    await listNotes(archive, io);
    try {
      await withErrorPrefix('Error restoring snapshot', () => snapshot.restore(archive()));
    } catch (error) {
      // The server checks the archive before it changes anything. The check here only reports a damaged file as `snapshot inspect` does.
      await checkArchive(archive);
      throw error;
    }
    print(io, 'Restored snapshot');
  },
});

/** Refusing an archive is left to the server, which may be of another version, or Consul's. */
async function listNotes(archive: ArchiveFile, io: Io): Promise<void> {
  const skip = (): Promise<never> => Promise.reject(new LictorError('cancelled', 'a state of Lictor has no notes'));
  const opened = await openArchive(archive(), { ...SYSTEM, present: () => new StateStore().reader() }, skip).catch(() => undefined);
  if (opened?.format === 'consul' && opened.imported.notes.length > 0) printError(io, formatNotes(opened.imported.notes));
}

/** Formats the numbers of a plan, and then up to `maxNames` names for each kind and action. */
function formatPlan({ changes, notes }: RestorePlan, maxNames: number): string {
  const affected = changes.filter(({ added, changed, removed }) => added.length + changed.length + removed.length > 0);
  const counts = affected.map(({ title, added, changed, removed, unchanged }) =>
    [title, added.length, changed.length, removed.length, unchanged].join('\t'),
  );
  const summary = tabulate(['Kind\tAdded\tChanged\tRemoved\tUnchanged', ...counts].join('\n'), COLUMN_GAP, 0);
  return [
    affected.length === 0 ? 'The snapshot has the same content as the cluster.' : summary,
    ...affected.map((each) => formatNames(each, maxNames)),
    ...(notes.length === 0 ? [] : [formatNotes(notes)]),
    'Nothing was written.',
  ].join('\n\n');
}

function formatNotes(notes: readonly string[]): string {
  return ['This snapshot comes from Consul. In a Lictor cluster:', ...notes.map((note) => `  - ${note}`)].join('\n');
}

/** Names are quoted, because a key may contain anything. */
function formatNames({ title, added, changed, removed }: PlannedChanges, maxNames: number): string {
  const list = <Item>(sign: string, items: readonly Item[], format: (item: Item) => string): string[] => [
    ...items.slice(0, maxNames).map((item) => `  ${sign} ${format(item)}`),
    ...(items.length > maxNames ? [`  ${sign} and ${items.length - maxNames} more, which -all shows`] : []),
  ];
  return [
    `${title}:`,
    ...list('+', added, (name) => JSON.stringify(name)),
    ...list('~', changed, ({ name, fields }) => `${JSON.stringify(name)} (${fields.join(', ')})`),
    ...list('-', removed, (name) => JSON.stringify(name)),
  ].join('\n');
}
