import { CommandFailure, defineApiCommand, withErrorPrefix } from '../../framework/command.ts';
import { loadTextFile } from '../../framework/data-source.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { booleanFlag, uint64Flag } from '../../framework/flag-types.ts';
import { serverFlags, tenancyFlags } from '../../framework/http-flags.ts';
import { print, printError } from '../../framework/io.ts';
import { parseEntryText, permissiveWarning } from './parse-entry.ts';

export const command = defineApiCommand({
  synopsis: 'Store a config entry from a file',
  usage: `
Usage: {program} config write [options] FILE

  Writes a config entry from an HCL or JSON file. If FILE is -, the command
  reads standard input.

      $ {program} config write web.hcl
`,
  flags: {
    ...serverFlags,
    ...tenancyFlags,
    cas: booleanFlag('Use with -modify-index: write the entry only if its ModifyIndex is still the given one.'),
    'modify-index': uint64Flag('Set the ModifyIndex that -cas expects.'),
  },
  run: async ({ flags, args, io, client }) => {
    const [file] = args;
    if (file === undefined || args.length !== 1) {
      throw new CommandFailure('Must provide exactly one positional argument to specify the config entry to write');
    }
    const { kind, name: entryName, input: entry } = parseEntryText(await loadTextFile(file, io));
    const name = `${kind}/${entryName}`;
    const options = flags.cas ? { cas: Number(flags['modify-index']) } : {};
    const written = await withErrorPrefix(`Error writing config entry ${name}`, () => client().config.set(entry, options));
    if (!written) throw new CommandFailure(`Config entry not updated: ${name}`);
    print(io, `Config entry written: ${name}`);
    const warning = permissiveWarning(entry);
    if (warning !== undefined) printError(io, `WARNING: ${warning}`);
    return EXIT.ok;
  },
});
