export { defaultSource } from './decode-option.ts';
export { translateOldNames, IMPLIED_OPTIONS } from './old-names.ts';
export { readFlags, type FlagValues } from './flags.ts';
export { Origin, Origins } from './origins.ts';
export { type ConfigFormat, type ConfigText, parseConfigText } from './parse-text.ts';
export { MergedSources, mergeRaw, type RawConfig, RawReader } from './raw.ts';
