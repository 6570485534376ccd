import { createReadStream } from 'node:fs';
import { resolve } from 'node:path';
import { systemClock } from '@lictor/base/system';
import { inspectArchive } from '@lictor/server/internal';
import { CommandFailure, defineCommand, withErrorPrefix } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { booleanFlag, integerFlag, stringFlag } from '../../framework/flag-types.ts';
import { print } from '../../framework/io.ts';
import { isRawState, openArchiveFile, readRawMeta } from '../../snapshot/load.ts';
import { type KeyBreakdown, readStatistics, type SnapshotStatistics, type TypeStatistics } from '../../snapshot/statistics.ts';
import { tabulate } from '../../text/columns.ts';
import { fileArgument } from './file-argument.ts';

/** The fields of meta.json that are printed. */
type ShownMeta = Readonly<Record<'ID' | 'Size' | 'Index' | 'Term' | 'Version', string | number>>;

interface Inspection {
  readonly meta: ShownMeta;
  readonly statistics: SnapshotStatistics;
}

const COLUMN_GAP = 6;
const COLUMN_MINIMUM = 8;
const UNITS = ['B', 'KB', 'MB', 'GB', 'TB'] as const;

export const command = defineCommand({
  synopsis: 'Show what a backup contains',
  usage: `
Usage: {program} snapshot inspect [options] FILE

  Checks a snapshot of Lictor or Consul. Shows when it was saved, and the number
  and size of the records of each type.

      $ {program} snapshot inspect backup.snap
      $ {program} snapshot inspect -kvdetails -kvdepth=1 backup.snap
`,
  flags: {
    kvdetails: booleanFlag('Show the KV entries by prefix.'),
    kvdepth: integerFlag('Use with -kvdetails: group the keys by this many parts of their path. Default: 2.', 2),
    kvfilter: stringFlag('Use with -kvdetails: show only keys that start with this prefix.', '', 'prefix'),
    format: stringFlag('Set the output format: pretty or json. Default: pretty.', 'pretty'),
  },
  run: async ({ flags, args, io }) => {
    const file = fileArgument(args);
    const path = resolve(io.cwd, file);
    const breakdown = flags.kvdetails ? { depth: flags.kvdepth, prefix: flags.kvfilter } : undefined;
    const inspection = await inspect(path, file, breakdown);
    if (flags.format !== 'pretty' && flags.format !== 'json') {
      throw new CommandFailure(`Error outputting enhanced snapshot data: Unknown format: ${flags.format}`);
    }
    print(io, flags.format === 'json' ? formatJson(inspection) : formatPretty(inspection, flags.kvdetails));
    return EXIT.ok;
  },
});

async function inspect(path: string, file: string, breakdown: KeyBreakdown | undefined): Promise<Inspection> {
  if (isRawState(path)) return inspectRaw(path, breakdown);
  const archive = await openArchiveFile(path, file);
  const { meta, result } = await withErrorPrefix('Error reading snapshot', () =>
    inspectArchive(archive(), systemClock, (state) => readStatistics(state, breakdown)),
  );
  return { meta: shownMeta(meta), statistics: result };
}

/** Inspects a server's own snapshot folder, which has an uncompressed state and a meta.json. */
async function inspectRaw(path: string, breakdown: KeyBreakdown | undefined): Promise<Inspection> {
  const meta = await readRawMeta(path);
  const statistics = await withErrorPrefix('Error extracting snapshot data', () => readStatistics(createReadStream(path), breakdown));
  return { meta: shownMeta(meta), statistics };
}

function shownMeta(meta: object): ShownMeta {
  const { ID = '', Size = 0, Index = 0, Term = 0, Version = 0 } = meta as Partial<ShownMeta>;
  return { ID, Size, Index, Term, Version };
}

function formatPretty({ meta, statistics }: Inspection, withKeys: boolean): string {
  const lines = [
    ` ID\t${meta.ID}`,
    ` Size\t${meta.Size}`,
    ` Index\t${meta.Index}`,
    ` Term\t${meta.Term}`,
    ` Version\t${meta.Version}`,
    '',
    ...formatTable('Type', statistics.types, statistics.totalBytes),
    ...(withKeys && statistics.keys.length > 0 ? ['', ...formatTable('Key Name', statistics.keys, statistics.totalKeyBytes)] : []),
  ];
  return tabulate(lines.join('\n'), COLUMN_GAP, COLUMN_MINIMUM);
}

function formatTable(title: string, rows: readonly TypeStatistics[], totalBytes: number): string[] {
  const rule = ' ----\t----\t----';
  const body = rows.map(({ Name, Count, Sum }) => ` ${Name}\t${Count}\t${formatBytes(Sum)}`);
  return [` ${title}\tCount\tSize`, rule, ...body, rule, ` Total\t\t${formatBytes(totalBytes)}`];
}

function formatJson({ meta, statistics }: Inspection): string {
  const view = {
    Meta: meta,
    Stats: statistics.types,
    StatsKV: statistics.keys.length === 0 ? null : statistics.keys,
    TotalSize: statistics.totalBytes,
    TotalSizeKV: statistics.totalKeyBytes,
  };
  return JSON.stringify(view, undefined, '   ');
}

/** Formats a size as Consul does (`6.9KB`, `848B`, `0`): in steps of 1024, with one digit after the point unless it is 0. */
export function formatBytes(bytes: number): string {
  if (bytes === 0) return '0';
  const step = Math.min(UNITS.length - 1, Math.floor(Math.log2(bytes) / 10));
  return `${(bytes / 1024 ** step).toFixed(1).replace(/\.0$/, '')}${UNITS[step]}`;
}
