import { isAbsolute } from 'node:path';
import type { CaPlugin } from '@lictor/pki/internal';
import { decode, DecodeError, InputError, type InputPlace, schema } from '@lictor/protocol/internal';
import type { RuntimeConfig } from '../runtime-config.ts';
import type { Origins } from '../source/origins.ts';
import type { RawReader } from '../source/raw.ts';
import { PROVIDERS } from './connect-ca.ts';

const KEY = 'connect.ca_plugins';

const pluginFields = schema.object({
  name: schema.string(),
  module: schema.string(),
  args: schema.list(schema.string()),
  timeout: schema.optional(schema.duration()),
  secret_keys: schema.optional(schema.list(schema.string())),
});

type PlaceOf = (steps: readonly string[]) => InputPlace;

/** Reads the modules and commands that a CA configuration may select. Only files name them, so that the API cannot run code. @throws InputError */
export function buildCaPlugins(raw: RawReader, origins: Origins): Pick<RuntimeConfig['connect'], 'caPlugins'> {
  const caPlugins: CaPlugin[] = [];
  for (const block of raw.maps(KEY)) {
    const placeOf: PlaceOf = (steps) => origins.ofBlock(block)?.placeOf(steps) ?? { key: [KEY, ...steps].join('.') };
    const plugin = readPlugin(block, placeOf);
    if (PROVIDERS.includes(plugin.name) || caPlugins.some(({ name }) => name === plugin.name)) {
      throw new InputError(`there is already a CA provider named ${JSON.stringify(plugin.name)}`, placeOf(['name']));
    }
    caPlugins.push(plugin);
  }
  return caPlugins.length === 0 ? {} : { caPlugins };
}

function readPlugin(block: object, placeOf: PlaceOf): CaPlugin {
  const { name, module, args, timeout, secret_keys } = decodePlugin(block, placeOf);
  if (name === '') throw new InputError('a plug-in needs a name', placeOf([]));
  if ((module === '') === (args.length === 0)) throw new InputError('a plug-in needs either module or args', placeOf([]));
  if (module !== '' && !isAbsolute(module)) throw new InputError('must be an absolute path', placeOf(['module']));
  if (timeout !== undefined && timeout <= 0) throw new InputError('must be longer than 0s', placeOf(['timeout']));
  return {
    name,
    code: module === '' ? { args } : { module },
    ...(timeout !== undefined && { timeoutMs: timeout }),
    ...(secret_keys !== undefined && { secretKeys: secret_keys }),
  };
}

function decodePlugin(block: object, placeOf: PlaceOf): schema.Infer<typeof pluginFields> {
  try {
    return decode(pluginFields, block, { unknownKeys: 'error', source: { literalOf: () => undefined } });
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    throw new InputError(error.unknownKeys.length > 0 ? 'invalid config key' : error.message, placeOf(error.steps), { cause: error });
  }
}
