import { createReadStream } from 'node:fs';
import { resolve } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { systemClock } from '@lictor/base/system';
import { consumeArchive, inspectArchive, isConsulState, recordsAsJson } from '@lictor/server/internal';
import { CommandFailure, defineCommand, withErrorPrefix } from '../../framework/command.ts';
import { booleanFlag, formatFlag, integerFlag, stringFlag } from '../../framework/flags.ts';
import { print, waitForReader } from '../../framework/io.ts';
import {
  type ArchiveFile,
  checkArchive,
  fileArgument,
  identityFlag,
  isRawState,
  openArchiveFile,
  readRawMeta,
} from '../../snapshot/load.ts';
import { type KeyBreakdown, readStatistics, type SnapshotStatistics, type TypeStatistics } from '../../snapshot/statistics.ts';
import { tabulate } from '../../text/columns.ts';

/** The fields of meta.json that are printed. */
type ShownMeta = Readonly<Record<'ID' | 'Size' | 'Index' | 'Term' | 'Version', string | number>>;

interface Inspection {
  readonly meta: ShownMeta;
  readonly statistics: SnapshotStatistics;
}

const COLUMN_GAP = 6;
const COLUMN_MINIMUM = 8;
const UNITS = ['B', 'KB', 'MB', 'GB', 'TB'] as const;

const EXTRACTING = 'Error extracting snapshot data';
/** The first bytes of a state tell its format. */
const HEAD_BYTES = 64;

export const inspectCommand = defineCommand({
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
    format: formatFlag,
    identity: identityFlag,
  },
  run: async ({ flags, args, io }) => {
    const file = fileArgument(args);
    const path = resolve(io.cwd, file);
    const breakdown = flags.kvdetails ? { depth: flags.kvdepth, prefix: flags.kvfilter } : undefined;
    const inspection = isRawState(path)
      ? await inspectRaw(path, breakdown)
      : await inspect(await openArchiveFile(file, flags.identity, io), breakdown);
    if (flags.format !== 'pretty' && flags.format !== 'json') {
      throw new CommandFailure(`Error outputting enhanced snapshot data: Unknown format: ${flags.format}`);
    }
    print(io, flags.format === 'json' ? formatJson(inspection) : formatPretty(inspection, flags.kvdetails));
  },
});

export const decodeCommand = defineCommand({
  usage: `
Usage: {program} snapshot decode FILE

  Prints each record of a snapshot of Lictor or Consul as one line of JSON, with
  its Type and its Data. The output contains secrets: those of all tokens, the
  private keys of the CA, and every KV value.

      $ {program} snapshot decode backup.snap
`,
  flags: { identity: identityFlag },
  run: async ({ flags, args, io }) => {
    const file = fileArgument(args);
    const path = resolve(io.cwd, file);
    const printRecords = async (state: AsyncIterable<Uint8Array>, isConsul: boolean): Promise<void> => {
      for await (const record of recordsAsJson(state, isConsul)) {
        print(io, toLine(record));
        await waitForReader(io);
      }
    };
    const printHeader = (meta: object): void => print(io, toLine({ Data: meta, Type: 'SnapshotHeader' }));
    if (isRawState(path)) {
      const meta = await readRawMeta(path);
      const head = await withErrorPrefix(EXTRACTING, () => buffer(createReadStream(path, { end: HEAD_BYTES })));
      printHeader(meta);
      await withErrorPrefix(EXTRACTING, () => printRecords(createReadStream(path), isConsulState(head)));
    } else {
      const archive = await openArchiveFile(file, flags.identity, io);
      printHeader((await checkArchive(archive)).meta);
      await withErrorPrefix(EXTRACTING, () => consumeArchive(archive(), systemClock, printRecords));
    }
  },
});

/** Formats a size as Consul does (`6.9KB`, `848B`, `0`): in steps of 1024, with one digit after the point unless it is 0. */
export function formatBytes(bytes: number): string {
  if (bytes === 0) return '0';
  const step = Math.min(UNITS.length - 1, Math.floor(Math.log2(bytes) / 10));
  return `${(bytes / 1024 ** step).toFixed(1).replace(/\.0$/, '')}${UNITS[step]}`;
}

async function inspect(archive: ArchiveFile, breakdown: KeyBreakdown | undefined): Promise<Inspection> {
  const { meta, result } = await withErrorPrefix('Error reading snapshot', () =>
    inspectArchive(archive(), systemClock, (state) => readStatistics(state, breakdown)),
  );
  return { meta: shownMeta(meta), statistics: result };
}

/** Inspects a server's own snapshot folder, which has an uncompressed state and a meta.json. */
async function inspectRaw(path: string, breakdown: KeyBreakdown | undefined): Promise<Inspection> {
  const meta = await readRawMeta(path);
  const statistics = await withErrorPrefix(EXTRACTING, () => readStatistics(createReadStream(path), breakdown));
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

/** Escapes the characters that Go's encoder escapes, so that the lines equal Consul's. */
function toLine(record: object): string {
  return JSON.stringify(record).replaceAll(/[<>&\u2028\u2029]/g, (found) => `\\u${found.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
