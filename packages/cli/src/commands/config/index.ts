import { stringifyJson } from '@lictor/sdk/internal';
import { CommandFailure, defineApiCommand, withErrorPrefix } from '../../framework/command.ts';
import { loadTextFile } from '../../framework/data-source.ts';
import { booleanFlag, stringFlag, uint64Flag } from '../../framework/flags.ts';
import { consistencyOf, serverFlags, tenancyFlags } from '../../framework/http-flags.ts';
import { type Io, print, printError } from '../../framework/io.ts';
import { sortMaps } from '../../text/go-maps.ts';

interface Target {
  readonly kind: string;
  readonly name: string;
}

export const readCommand = defineApiCommand({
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
  takesNoArguments: true,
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
  },
});

export const listCommand = defineApiCommand({
  usage: `
Usage: {program} config list [options] -kind KIND

  Prints the names of all config entries of one kind.

      $ {program} config list -kind service-defaults
`,
  flags: {
    ...serverFlags,
    ...tenancyFlags,
    kind: stringFlag('List entries of this kind.'),
    filter: stringFlag('List only entries that match this filter expression.', '', 'expression'),
  },
  takesNoArguments: true,
  run: async ({ flags, io, client }) => {
    const { kind, filter } = flags;
    if (kind === '') throw new CommandFailure('Must specify the -kind parameter');
    const { value: entries } = await withErrorPrefix(`Error listing config entries for kind ${JSON.stringify(kind)}`, () =>
      client().config.list(kind, { filter, ...consistencyOf(flags) }),
    );
    for (const entry of entries) print(io, entry.Name);
  },
});

export const writeCommand = defineApiCommand({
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
    const { parseEntryText, permissiveWarning } = await import('./parse-entry.ts');
    const { kind, name: entryName, input: entry } = parseEntryText(await loadTextFile(file, io));
    const name = `${kind}/${entryName}`;
    const options = flags.cas ? { cas: Number(flags['modify-index']) } : {};
    const written = await withErrorPrefix(`Error writing config entry ${name}`, () => client().config.set(entry, options));
    if (!written) throw new CommandFailure(`Config entry not updated: ${name}`);
    print(io, `Config entry written: ${name}`);
    const warning = permissiveWarning(entry);
    if (warning !== undefined) printError(io, `WARNING: ${warning}`);
  },
});

export const deleteCommand = defineApiCommand({
  usage: `
Usage: {program} config delete [options] -kind KIND -name NAME
Usage: {program} config delete [options] -filename FILE

  Deletes a config entry. It is not an error if the entry does not exist.

      $ {program} config delete -kind service-defaults -name web
`,
  flags: {
    ...serverFlags,
    ...tenancyFlags,
    filename: stringFlag('Take the kind and name of the entry from this file.', '', 'file'),
    kind: stringFlag('Delete an entry of this kind.'),
    name: stringFlag('Delete the entry with this name.'),
    cas: booleanFlag('Use with -modify-index: delete the entry only if its ModifyIndex is still the given one.'),
    'modify-index': uint64Flag('Set the ModifyIndex that -cas expects.'),
  },
  takesNoArguments: true,
  run: async ({ flags, io, client }) => {
    const { filename, cas } = flags;
    const modifyIndex = Number(flags['modify-index']);
    checkTarget(flags);
    if (cas && modifyIndex === 0) throw new CommandFailure('Must specify a -modify-index greater than 0 with -cas');
    if (modifyIndex !== 0 && !cas) throw new CommandFailure('Cannot specify -modify-index without -cas');
    const { kind, name } = filename === '' ? flags : await readTarget(filename, io);
    const deleted = await withErrorPrefix(`Error deleting config entry ${kind}/${name}`, () =>
      client().config.delete(kind, name, cas ? { cas: modifyIndex } : {}),
    );
    if (!deleted) throw new CommandFailure(`Config entry not deleted: ${kind}/${name}`);
    print(io, `Config entry deleted: ${kind}/${name}`);
  },
});

function checkTarget({ filename, kind, name }: Target & { readonly filename: string }): void {
  if (filename === '' && kind === '' && name === '') throw new CommandFailure('Must specify the -kind or -filename parameter');
  if (filename !== '') {
    if (kind !== '' || name !== '') throw new CommandFailure("filename can't be used with kind or name");
    return;
  }
  if (kind === '') throw new CommandFailure('Must specify the -kind parameter');
  if (name === '') throw new CommandFailure('Must specify the -name parameter');
}

async function readTarget(filename: string, io: Io): Promise<Target> {
  const { parseEntryText } = await import('./parse-entry.ts');
  return parseEntryText(await loadTextFile(filename, io));
}
