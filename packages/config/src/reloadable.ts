import { isDeepStrictEqual } from 'node:util';
import type { TlsFiles } from '@lictor/pki/tls';
import type { OptionSources } from './built-config.ts';
import { ALL_OPTIONS, type Option } from './options/index.ts';
import { fieldOf, type RuntimeConfig, withValueAt } from './runtime-config.ts';
import { findRotations } from './rotation.ts';
import { IMPLIED_OPTIONS } from './source/index.ts';

const OPTIONS: readonly Option[] = ALL_OPTIONS;
const RELOADED_FIELDS = new Set(OPTIONS.flatMap(({ reloads = [] }) => reloads));
const INHERITED_KEYS = new Set(OPTIONS.map(({ inherits }) => inherits));
/**
 * The options whose own value has an effect. An old name acts through its new one, and `tls.defaults` through the options that inherit from
 * it.
 */
const EFFECTIVE_OPTIONS = OPTIONS.filter(({ key, status = 'active' }) => status === 'active' && !INHERITED_KEYS.has(key));

/** The running configuration with those fields of the loaded one that options declare in `reloads`, and with rotated secrets. */
export function mergeReloaded(running: RuntimeConfig, loaded: RuntimeConfig): RuntimeConfig {
  let merged: RuntimeConfig = Object.freeze({ ...running, warnings: loaded.warnings });
  const rotated = findRotations(running, loaded).flatMap(({ fields }) => fields);
  for (const field of [...RELOADED_FIELDS, ...rotated]) merged = withValueAt(merged, field.split('.'), fieldOf(loaded, field));
  // A reload turns TLS between agents neither on nor off, because all other agents would have to change at the same moment.
  if (hasSameKindsOfFiles(running.internalRpcTls, loaded.internalRpcTls)) return merged;
  return withValueAt(merged, ['internalRpcTls'], running.internalRpcTls);
}

/**
 * Finds the options whose loaded value is not in force after a reload.
 * @param merged the result of `mergeReloaded`, whose `optionSources` are those of the agent's start
 * @returns their keys as the files spell them, in alphabetical order
 */
export function findIgnoredKeys(merged: RuntimeConfig, loaded: RuntimeConfig): string[] {
  const [before, after] = [merged.optionSources, loaded.optionSources];
  if (before === undefined || after === undefined) return [];
  const rotated = new Set<string>(findRotations(merged, loaded).flatMap(({ keys }) => keys));
  const ignored = EFFECTIVE_OPTIONS.filter((option) => {
    if (rotated.has(option.key)) return false;
    if (option.reloads !== undefined) return option.reloads.some((field) => !isSame(fieldOf(merged, field), fieldOf(loaded, field)));
    return !isSame(before.get(sourceKeyOf(option, before)), after.get(sourceKeyOf(option, after)));
  });
  return [...new Set(ignored.flatMap((option) => findEditedKeys(option, before, after)))].sort();
}

/** The keys in files whose change has changed an option: its own, the one that it inherits from, or an old name of either. */
function findEditedKeys(option: Option, before: OptionSources, after: OptionSources): string[] {
  const sourceKeys = [sourceKeyOf(option, before), sourceKeyOf(option, after)];
  const edited = OPTIONS.filter(({ key, replacedBy }) =>
    sourceKeys.some((source) => source === key || source === replacedBy || source === IMPLIED_OPTIONS.get(key)),
  )
    .map(({ key }) => key)
    .filter((key) => !isDeepStrictEqual(before.getWritten(key), after.getWritten(key)));
  return edited.length > 0 ? edited : [sourceKeyOf(option, after)];
}

/** The key that supplies an option's value. */
function sourceKeyOf({ key, inherits }: Option, sources: OptionSources): string {
  return inherits !== undefined && sources.get(key) === undefined ? inherits : key;
}

/** An empty text, list or map is the same as none. */
function isSame(one: unknown, other: unknown): boolean {
  return (isEmpty(one) && isEmpty(other)) || isDeepStrictEqual(one, other);
}

function isEmpty(value: unknown): boolean {
  return value === undefined || value === '' || (typeof value === 'object' && value !== null && Object.keys(value).length === 0);
}

function hasSameKindsOfFiles(running: TlsFiles, loaded: TlsFiles): boolean {
  const hasCa = ({ caFile, caPath }: TlsFiles): boolean => caFile !== '' || caPath !== '';
  const hasCertificate = ({ certFile, keyFile }: TlsFiles): boolean => certFile !== '' && keyFile !== '';
  return hasCa(running) === hasCa(loaded) && hasCertificate(running) === hasCertificate(loaded);
}
