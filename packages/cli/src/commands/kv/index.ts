import { Buffer } from 'node:buffer';
import type { KvEntry } from '@lictor/protocol/internal';
import { stringifyJson } from '@lictor/sdk/internal';
import { CommandFailure, defineApiCommand, describeError, limitArguments, withErrorPrefix } from '../../framework/command.ts';
import { loadDataSource } from '../../framework/data-source.ts';
import { booleanFlag, stringFlag, uint64Flag } from '../../framework/flags.ts';
import { consistencyOf, serverFlags, tenancyFlags } from '../../framework/http-flags.ts';
import { type Io, print } from '../../framework/io.ts';
import { decodeBase64 } from '../../text/base64.ts';
import { withoutLeadingSlash } from '../../text/key.ts';

const LABEL_WIDTH = 17;

export const getCommand = defineApiCommand({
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
      return;
    }
    if (flags.recurse) {
      const { value: entries } = await withErrorPrefix('Error querying Consul agent', () => kv.list(key, query));
      printEntries(entries, flags, io);
      return;
    }
    const { value: entry } = await withErrorPrefix('Error querying Consul agent', () => kv.get(key, query));
    if (entry === undefined) throw new CommandFailure(`Error! No key exists at: ${key}`);
    const value = encodeValue(entry, flags.base64);
    printBytes(io, flags.detailed ? renderDetails(entry, value) : value);
  },
});

export const putCommand = defineApiCommand({
  usage: `
Usage: {program} kv put [options] KEY [DATA]

  Writes DATA under KEY. DATA is the value itself, @FILE to read a file, or - to
  read standard input. Without DATA the value is empty.

      $ {program} kv put config/redis/maxconns 5
      $ {program} kv put config/program/license @license.lic
      $ echo abcd1234 | {program} kv put config/program/license -

  Write only if the key has not changed since:

      $ {program} kv put -cas -modify-index=844 config/redis/maxconns 5
`,
  flags: {
    ...serverFlags,
    ...tenancyFlags,
    cas: booleanFlag(
      'Use with -modify-index: write the key only if its ModifyIndex is still the given one. With 0, write only if the key does not exist.',
    ),
    flags: uint64Flag('Store this unsigned integer with the value. Clients decide what it means. Default: 0.'),
    base64: booleanFlag('Decode DATA from base64 before writing it.'),
    'modify-index': uint64Flag('Set the ModifyIndex that -cas expects.'),
    session: stringFlag('Set the ID of the session for -acquire and -release.'),
    acquire: booleanFlag('Lock the key for -session and write the value.'),
    release: booleanFlag('Unlock the key that -session holds and write the value.'),
  },
  run: async ({ flags, args, io, client }) => {
    const { key, data } = await dataFromArgs(args, io);
    const value = flags.base64 ? decodeArgument(data) : data;
    if ((flags.release || flags.acquire) && flags.session === '') {
      throw new CommandFailure('Error! Missing -session (required with -acquire and -release)');
    }
    const { kv } = client();
    const modifyIndex = flags['modify-index'];
    if (flags.cas) {
      const written = await withErrorPrefix(`Error! Did not write to ${key}`, () =>
        kv.put(key, value, { flags: flags.flags, cas: Number(modifyIndex) }),
      );
      if (!written) {
        const reason = modifyIndex === 0 ? 'CAS performed with index=0 and key already exists.' : 'CAS failed';
        throw new CommandFailure(`Error! Did not write to ${key}: ${reason}`);
      }
    } else if (flags.acquire || flags.release) {
      const verb = flags.acquire ? 'acquire' : 'release';
      const options = { flags: flags.flags, [verb]: flags.session };
      const isDone = await withErrorPrefix('Error! Failed writing data', () => kv.put(key, value, options));
      if (!isDone) throw new CommandFailure(`Error! Did not ${verb} lock`);
      print(io, `Success! Lock ${verb}d on: ${key}`);
      return;
    } else {
      await withErrorPrefix('Error! Failed writing data', () => kv.put(key, value, { flags: flags.flags }));
    }
    print(io, `Success! Data written to: ${key}`);
  },
});

export const deleteCommand = defineApiCommand({
  usage: `
Usage: {program} kv delete [options] KEY_OR_PREFIX

  Deletes a key, or with -recurse all keys with a prefix. It is not an error if
  the key does not exist.

      $ {program} kv delete foo
      $ {program} kv delete -recurse foo/
`,
  flags: {
    ...serverFlags,
    ...tenancyFlags,
    cas: booleanFlag('Use with -modify-index: delete the key only if its ModifyIndex is still the given one.'),
    'modify-index': uint64Flag('Set the ModifyIndex that -cas expects.'),
    recurse: booleanFlag('Delete all keys that start with the argument.'),
  },
  run: async ({ flags, args, io, client }) => {
    const key = keyArgument(args);
    const modifyIndex = flags['modify-index'];
    if (key === '' && !flags.recurse) throw new CommandFailure('Error! Missing KEY argument');
    if (flags.cas && modifyIndex === 0) {
      throw new CommandFailure('Cannot delete a key that does not exist. Provide a -modify-index greater than than 0.');
    }
    if (modifyIndex !== 0 && !flags.cas) throw new CommandFailure('Cannot specify -modify-index without -cas!');
    if (flags.recurse && flags.cas) throw new CommandFailure('Cannot specify both -cas and -recurse!');
    const { kv } = client();
    if (flags.recurse) {
      await withErrorPrefix(`Error! Did not delete prefix ${key}`, () => kv.delete(key, { recurse: true }));
      print(io, `Success! Deleted keys with prefix: ${key}`);
      return;
    }
    if (flags.cas) {
      const deleted = await withErrorPrefix(`Error! Did not delete key ${key}`, () => kv.delete(key, { cas: Number(modifyIndex) }));
      if (!deleted) throw new CommandFailure(`Error! Did not delete key ${key}: CAS failed`);
    } else await withErrorPrefix(`Error deleting key ${key}`, () => kv.delete(key));
    print(io, `Success! Deleted key: ${key}`);
  },
});

export const exportCommand = defineApiCommand({
  usage: `
Usage: {program} kv export [options] [KEY_OR_PREFIX]

  Prints all entries under a prefix as JSON for "kv import": their keys, flags
  and base64 values.

      $ {program} kv export vault > vault.json
`,
  flags: { ...serverFlags, ...tenancyFlags },
  run: async ({ flags, args, io, client }) => {
    const prefix = keyArgument(args);
    const { value } = await withErrorPrefix('Error querying Consul agent', () => client().kv.list(prefix, consistencyOf(flags)));
    const exported = value.map((entry) => ({ key: entry.Key, flags: entry.Flags, value: Buffer.from(entry.Value).toString('base64') }));
    print(io, stringifyJson(exported, '\t'));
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

async function dataFromArgs(args: readonly string[], io: Io): Promise<{ readonly key: string; readonly data: Uint8Array }> {
  const [key, argument = ''] = args;
  if (key === undefined) throw new CommandFailure('Error! Missing KEY argument');
  if (args.length > 2) throw new CommandFailure(`Error! Too many arguments (expected 1 or 2, got ${args.length})`);
  try {
    return { key, data: await loadDataSource(argument, io) };
  } catch (error) {
    throw new CommandFailure(`Error! ${describeError(error)}`);
  }
}

/**
 * Decodes base 64. Consul would write the part that it could decode, and so destroy the old value.
 * @throws CommandFailure
 */
function decodeArgument(data: Uint8Array): Uint8Array {
  const decoded = decodeBase64(new TextDecoder().decode(data));
  if (!decoded.ok) throw new CommandFailure(`Error! Cannot base 64 decode data: ${decoded.message}`);
  return decoded.bytes;
}

/** The optional KEY or PREFIX. A leading slash is dropped, as in Consul. */
function keyArgument(args: readonly string[]): string {
  limitArguments(args, 1);
  return withoutLeadingSlash(args[0] ?? '');
}
