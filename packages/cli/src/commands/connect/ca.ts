import { caLifetimes, parseInput, schema } from '@lictor/protocol/internal';
import { stringifyJson } from '@lictor/sdk/internal';
import { CommandFailure, defineApiCommand, withErrorPrefix } from '../../framework/command.ts';
import { loadTextFile } from '../../framework/data-source.ts';
import { decodeInput } from '../../framework/decode-input.ts';
import { booleanFlag, stringFlag } from '../../framework/flags.ts';
import { consistencyOf, serverFlags } from '../../framework/http-flags.ts';
import { type Io, print } from '../../framework/io.ts';
import { sortMaps } from '../../text/go-maps.ts';

/**
 * Validates the lifetimes in the provider's configuration, and passes all its fields on unchanged. Durations must be text, because the
 * provider would read numbers as nanoseconds.
 */
const providerConfig: schema.Schema<Record<string, unknown>> = {
  ...schema.record(schema.unknown()),
  decode: (value, context) => {
    const free = schema.record(schema.unknown()).decode(value, context);
    caLifetimes.decode(free, { ...context, unknown: [] });
    return free;
  },
};
const fileShape = schema.object({
  Provider: schema.string(),
  Config: schema.nullable(providerConfig),
  State: schema.nullable(schema.record(schema.string())),
  // `connect ca get-config` prints this field too, but only the flag forces a change of the root.
  ForceWithoutCrossSigning: schema.boolean(),
  CreateIndex: schema.integer(),
  ModifyIndex: schema.integer(),
});

export const getConfigCommand = defineApiCommand({
  usage: `
Usage: {program} connect ca get-config [options]

  Prints the configuration of the mesh's certificate authority as JSON.
`,
  flags: serverFlags,
  takesNoArguments: true,
  run: async ({ flags, io, client }) => {
    const { value } = await withErrorPrefix('Error querying CA configuration', () =>
      client().connect.caConfiguration(consistencyOf(flags)),
    );
    print(io, stringifyJson(sortMaps(value), '\t'));
  },
});

export const setConfigCommand = defineApiCommand({
  usage: `
Usage: {program} connect ca set-config [options] -config-file FILE

  Replaces the configuration of the mesh's certificate authority with that of a
  JSON file. The old root signs a new root, so that the mesh keeps working until
  all proxies have the new one.
`,
  flags: {
    ...serverFlags,
    'config-file': stringFlag('Read Provider and Config from this JSON file.', '', 'file'),
    'force-without-cross-signing': booleanFlag(
      'Change the root even if the old one cannot sign the new one. Connections may fail until every proxy has the new root.',
    ),
  },
  takesNoArguments: true,
  run: async ({ flags, io, client }) => {
    const file = flags['config-file'];
    if (file === '') throw new CommandFailure('The -config-file flag is required');
    const { Provider, Config, State } = await readConfiguration(file, io);
    const configuration = {
      Provider,
      Config: Config ?? {},
      ...(State === null ? {} : { State }),
      ForceWithoutCrossSigning: flags['force-without-cross-signing'],
    };
    await withErrorPrefix('Error setting CA configuration', () => client().connect.setCaConfiguration(configuration));
    print(io, 'Configuration updated!');
  },
});

async function readConfiguration(file: string, io: Io): Promise<schema.Infer<typeof fileShape>> {
  const { text, name } = await loadTextFile(file, io);
  return decodeInput(fileShape, parseInput(text, name, 'json'), io);
}
