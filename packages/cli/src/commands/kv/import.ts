import { InputError, parseInputJson, schema } from '@lictor/protocol/internal';
import type { LictorClient } from '@lictor/sdk';
import { CommandFailure, defineApiCommand, withErrorPrefix } from '../../framework/command.ts';
import { loadTextArgument, type TextInput } from '../../framework/data-source.ts';
import { decodeInput } from '../../framework/decode-input.ts';
import { stringFlag } from '../../framework/flags.ts';
import { serverFlags, tenancyFlags } from '../../framework/http-flags.ts';
import { type Io, print } from '../../framework/io.ts';
import { decodeBase64 } from '../../text/base64.ts';

const exportedEntries = schema.list(
  schema.object({
    Key: schema.string(),
    Flags: schema.uint64(),
    Value: schema.string(),
    // These two fields of Consul Enterprise are ignored, because the command's flags name the namespace and the partition.
    Namespace: schema.string(),
    Partition: schema.string(),
  }),
  Number.MAX_SAFE_INTEGER,
);

interface ImportEntry {
  readonly key: string;
  readonly flags: number | bigint;
  readonly value: Uint8Array;
}

export const command = defineApiCommand({
  usage: `
Usage: {program} kv import [options] DATA

  Writes the entries that "kv export" printed. DATA is the JSON itself, @FILE to
  read a file, or - to read standard input.

      $ {program} kv import @vault.json
      $ {program} kv import -prefix=copy/ - < vault.json
`,
  flags: { ...serverFlags, ...tenancyFlags, prefix: stringFlag('Add this prefix to every key.') },
  run: async ({ flags, args, io, client }) => {
    // All entries are read before the first one is written, so that an error near the end leaves no partial import.
    const entries = readEntries(await dataFromArgs(args, io), io);
    const connected = client();
    for (const entry of entries) {
      const key = joinKey(flags.prefix, entry.key);
      await withErrorPrefix(`Error! Failed writing data for key ${key}`, () => write(connected, { ...entry, key }));
      print(io, `Imported: ${key}`);
    }
  },
});

/** An export can have keys that begin with a slash, because transactions can write them. */
async function write({ kv, txn }: LictorClient, { key, value, flags }: ImportEntry): Promise<void> {
  if (key.startsWith('/')) {
    const { committed, Errors } = await txn.apply([{ KV: { Verb: 'set', Key: key, Value: value, Flags: flags } }]);
    if (!committed) throw new Error(Errors?.[0]?.What);
  } else await kv.put(key, value, { flags });
}

async function dataFromArgs(args: readonly string[], io: Io): Promise<TextInput> {
  const [argument] = args;
  if (argument === undefined) throw new CommandFailure('Error! Missing DATA argument');
  if (args.length > 1) throw new CommandFailure(`Error! Too many arguments (expected 1, got ${args.length})`);
  if (argument === '') throw new CommandFailure('Error! Empty DATA argument');
  return loadTextArgument(argument, io);
}

/** Reads the exported entries. @throws InputError */
function readEntries({ text, name }: TextInput, io: Io): readonly ImportEntry[] {
  const document = parseInputJson(text, name);
  return decodeInput(exportedEntries, document, io).map(({ Key: key, Flags: flags, Value }, position) => {
    if (key === '') throw new InputError('this entry has no key', document.placeOf([position]));
    const value = decodeBase64(Value);
    if (value.ok) return { key, flags, value: value.bytes };
    throw new InputError(`the value of ${JSON.stringify(key)} is not in base 64: ${value.message}`, document.placeOf([position, 'value']));
  });
}

/** Joins prefix and key without changing the key: a cleaned `a//b` would overwrite `a/b`. */
function joinKey(prefix: string, key: string): string {
  const folder = prefix.replaceAll(/^\/+|\/+$/g, '');
  return folder === '' || key === '' ? folder + key : `${folder}/${key}`;
}
