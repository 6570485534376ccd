import { stringifyJson } from '@lictor/sdk';
import { CommandFailure, defineApiCommand, withErrorPrefix } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { stringFlag } from '../../framework/flag-types.ts';
import { consistencyOf, serverFlags, tenancyFlags } from '../../framework/http-flags.ts';
import { print } from '../../framework/io.ts';
import { sortMaps } from '../../text/go-maps.ts';

export const command = defineApiCommand({
  synopsis: 'Print a config entry',
  usage: `
Usage: {program} config read [options] -kind KIND -name NAME

  Prints a config entry as JSON.

      $ {program} config read -kind proxy-defaults -name global
`,
  flags: {
    ...serverFlags,
    ...tenancyFlags,
    kind: stringFlag('Read an entry of this kind.'),
    name: stringFlag('Read the entry with this name.'),
  },
  run: async ({ flags, io, client }) => {
    const { kind, name } = flags;
    if (kind === '') throw new CommandFailure('Must specify the -kind parameter');
    if (name === '') throw new CommandFailure('Must specify the -name parameter');
    const { value } = await withErrorPrefix(`Error reading config entry ${kind}/${name}`, () =>
      client().config.get(kind, name, consistencyOf(flags)),
    );
    // The servers compute the content hash. Without it the printed entry can be written again.
    const { Hash: _hash, ...entry } = value;
    print(io, stringifyJson(sortMaps(entry), '    '));
    return EXIT.ok;
  },
});
