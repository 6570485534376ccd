import { Buffer } from 'node:buffer';
import type { KvEntry } from '@lictor/protocol/internal';
import { CommandFailure, defineApiCommand, withErrorPrefix } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { booleanFlag, stringFlag } from '../../framework/flag-types.ts';
import { consistencyOf, serverFlags, tenancyFlags } from '../../framework/http-flags.ts';
import { type Io, print } from '../../framework/io.ts';
import { keyArgument } from './key-argument.ts';

const LABEL_WIDTH = 17;

export const command = defineApiCommand({
  synopsis: 'Print the value of a key, or list keys',
  usage: `
Usage: {program} kv get [options] [KEY_OR_PREFIX]

  Prints the value of a key. With -recurse or -keys, the command lists
  everything under a prefix.

      $ {program} kv get foo
      $ {program} kv get -detailed foo
      $ {program} kv get -recurse foo/
      $ {program} kv get -keys foo/
`,
  flags: {
    ...serverFlags,
    ...tenancyFlags,
    base64: booleanFlag('Print values in base64.'),
    detailed: booleanFlag('Also print the indexes, flags and session of the entry.'),
    keys: booleanFlag('List the keys without their values.'),
    recurse: booleanFlag('List all entries whose keys start with the argument.'),
    separator: stringFlag('Use with -keys: cut each key after this separator, so that a folder appears once. Default: /.', '/'),
  },
  run: async ({ flags, args, io, client }) => {
    const key = keyArgument(args);
    if (key === '' && !flags.recurse && !flags.keys) throw new CommandFailure('Error! Missing KEY argument');
    const { kv } = client();
    const query = consistencyOf(flags);
    if (flags.keys && !flags.recurse) {
      const { value: keys } = await withErrorPrefix('Error querying Consul agent', () => kv.keys(key, flags.separator, query));
      for (const name of keys) print(io, name);
      return EXIT.ok;
    }
    if (flags.recurse) {
      const { value: entries } = await withErrorPrefix('Error querying Consul agent', () => kv.list(key, query));
      printEntries(entries, flags, io);
      return EXIT.ok;
    }
    const { value: entry } = await withErrorPrefix('Error querying Consul agent', () => kv.get(key, query));
    if (entry === undefined) throw new CommandFailure(`Error! No key exists at: ${key}`);
    const value = encodeValue(entry, flags.base64);
    printBytes(io, flags.detailed ? renderDetails(entry, value) : value);
    return EXIT.ok;
  },
});

function printEntries(
  entries: readonly KvEntry[],
  flags: { readonly keys: boolean; readonly detailed: boolean; readonly base64: boolean },
  io: Io,
): void {
  entries.forEach((entry, index) => {
    if (flags.detailed) {
      printBytes(io, renderDetails(entry, flags.keys ? undefined : encodeValue(entry, flags.base64)));
      if (index < entries.length - 1) print(io, '');
    } else if (flags.keys) print(io, entry.Key);
    else printBytes(io, Buffer.concat([Buffer.from(`${entry.Key}:`), encodeValue(entry, flags.base64)]));
  });
}

/** Prints a value's bytes unchanged, followed by a newline. */
function printBytes(io: Io, bytes: Uint8Array): void {
  io.stdout.write(bytes);
  io.stdout.write('\n');
}

/** The text of `kv get -detailed` as bytes, because a value may not be valid text. Without `value` it has the form for -keys. */
function renderDetails(entry: KvEntry, value: Uint8Array | undefined): Uint8Array {
  const rows: readonly (readonly [string, string])[] = [
    ['CreateIndex', String(entry.CreateIndex)],
    ['Flags', String(entry.Flags)],
    ['Key', entry.Key],
    ['LockIndex', String(entry.LockIndex)],
    ['ModifyIndex', String(entry.ModifyIndex)],
    ['Session', entry.Session === '' ? '-' : entry.Session],
  ];
  const head = rows.map(([label, text]) => `${label.padEnd(LABEL_WIDTH)}${text}\n`).join('');
  if (value === undefined) return Buffer.from(head);
  if (value.length === 0) return Buffer.from(`${head}Value`);
  return Buffer.concat([Buffer.from(head), Buffer.from('Value'.padEnd(LABEL_WIDTH)), value]);
}

function encodeValue(entry: KvEntry, base64: boolean): Uint8Array {
  return base64 ? Buffer.from(Buffer.from(entry.Value).toString('base64')) : entry.Value;
}
