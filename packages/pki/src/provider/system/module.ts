import { createRequire } from 'node:module';
import { isObject, messageOf } from '@lictor/base';
import { invalidConfig, PkiError } from '../../errors.ts';
import type { CaProvider } from '../provider.ts';

const METHODS = [
  'configure',
  'state',
  'generateRoot',
  'activeLeafSigningCert',
  'sign',
  'crossSign',
  'supportsCrossSigning',
  'renewalState',
  'cleanup',
  'stop',
] as const satisfies readonly (keyof CaProvider)[];

/** Creates an instance from a module whose default export is a `CaProviderFactory`. @throws PkiError invalid-config */
export function createModuleCaProvider(file: string): CaProvider {
  const loaded = load(file);
  const factory = isObject(loaded) ? loaded['default'] : undefined;
  if (typeof factory !== 'function') throw invalidConfig(`${file} must export a function that returns a provider as its default`);
  const provider: unknown = Reflect.apply(factory, undefined, []);
  const missing = METHODS.filter((name) => !isObject(provider) || typeof provider[name] !== 'function');
  if (missing.length > 0) throw invalidConfig(`the provider of ${file} lacks ${missing.join(', ')}`);
  return provider as CaProvider;
}

/** The bundle of the command runs as scripts, which can `require` an ES module but have no `import()`. */
function load(file: string): unknown {
  try {
    return createRequire(file)(file);
  } catch (error) {
    throw new PkiError('invalid-config', `${file} cannot be loaded: ${messageOf(error)}`, { cause: error });
  }
}
