export { type BuiltinCaConfig, parseBuiltinCaConfig } from './builtin/config.ts';
export { BUILTIN_PROVIDER, type BuiltinCaDependencies, BuiltinCaProvider, builtinRecordIdOf } from './builtin/provider.ts';
export type { BuiltinCaRecord, BuiltinCaStore } from './builtin/store.ts';
export { COMMON_CA_CONFIG_KEYS, type CommonCaConfig, parseCommonCaConfig, type RawCaConfig } from './config.ts';
export {
  type CaProvider,
  type CaProviderFactory,
  type CaProviderOptions,
  type CaProviderState,
  createCaProvider,
  type LeafSigningRequest,
} from './provider.ts';
