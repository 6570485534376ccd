import { stringifyJson } from '@lictor/sdk';
import { defineApiCommand, withErrorPrefix } from '../../../framework/command.ts';
import { EXIT } from '../../../framework/exit-codes.ts';
import { consistencyOf, serverFlags } from '../../../framework/http-flags.ts';
import { print } from '../../../framework/io.ts';
import { sortMaps } from '../../../text/go-maps.ts';

export const command = defineApiCommand({
  synopsis: 'Show the settings of the CA',
  usage: `
Usage: {program} connect ca get-config [options]

  Prints the configuration of the mesh's certificate authority as JSON.
`,
  flags: serverFlags,
  run: async ({ flags, io, client }) => {
    const { value } = await withErrorPrefix('Error querying CA configuration', () =>
      client().connect.caConfiguration(consistencyOf(flags)),
    );
    print(io, stringifyJson(sortMaps(value), '\t'));
    return EXIT.ok;
  },
});
