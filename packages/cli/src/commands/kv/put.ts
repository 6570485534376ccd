import { CommandFailure, defineApiCommand, withErrorPrefix, describeError } from '../../framework/command.ts';
import { loadDataSource } from '../../framework/data-source.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { booleanFlag, stringFlag, uint64Flag } from '../../framework/flag-types.ts';
import { serverFlags, tenancyFlags } from '../../framework/http-flags.ts';
import { type Io, print } from '../../framework/io.ts';
import { decodeBase64 } from '../../text/base64.ts';

export const command = defineApiCommand({
  synopsis: 'Store a value under a key',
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
    } else if (flags.acquire) {
      const held = await withErrorPrefix('Error! Failed writing data', () =>
        kv.put(key, value, { flags: flags.flags, acquire: flags.session }),
      );
      if (!held) throw new CommandFailure('Error! Did not acquire lock');
      print(io, `Success! Lock acquired on: ${key}`);
      return EXIT.ok;
    } else if (flags.release) {
      const released = await withErrorPrefix('Error! Failed writing data', () =>
        kv.put(key, value, { flags: flags.flags, release: flags.session }),
      );
      if (!released) throw new CommandFailure('Error! Did not release lock');
      print(io, `Success! Lock released on: ${key}`);
      return EXIT.ok;
    } else {
      await withErrorPrefix('Error! Failed writing data', () => kv.put(key, value, { flags: flags.flags }));
    }
    print(io, `Success! Data written to: ${key}`);
    return EXIT.ok;
  },
});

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
