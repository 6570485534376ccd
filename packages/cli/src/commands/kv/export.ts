import { Buffer } from 'node:buffer';
import { stringifyJson } from '@lictor/sdk';
import { defineApiCommand, withErrorPrefix } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { consistencyOf, serverFlags, tenancyFlags } from '../../framework/http-flags.ts';
import { print } from '../../framework/io.ts';
import { keyArgument } from './key-argument.ts';

export const command = defineApiCommand({
  synopsis: 'Print all keys with a prefix as JSON',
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
    return EXIT.ok;
  },
});
