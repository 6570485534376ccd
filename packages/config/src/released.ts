// The shapes that releases have promised, as adapters over the complete types. Only the entry points of packages use them.
import { isDeepStrictEqual } from 'node:util';
import { memoised } from '@lictor/base';
import type { BuiltConfig, ServerSettings as CompleteServerSettings } from './built-config.ts';
import * as load from './load.ts';
import { aclOptions } from './options/acl.ts';
import { addressOptions } from './options/addresses.ts';
import { agentOptions } from './options/agent.ts';
import { clusterOptions } from './options/cluster.ts';
import { listenerOptions } from './options/listeners.ts';
import { serviceOptions } from './options/services.ts';
import { OPTIONS_BY_FLAG } from './options/table.ts';
import { tlsOptions } from './options/tls.ts';
import type { FieldPath, Option, OptionType } from './options/types.ts';
import { type RuntimeConfig as CompleteConfig, withOptionFields } from './runtime-config.ts';
import { defaultSource, RawReader } from './source/index.ts';

type LaterField = 'usesHostNodeId' | 'enableRemoteExec' | 'cacheFetchRate';

/** The agent's frozen configuration. docs/reference/config.md lists the options by their names in files. */
export interface RuntimeConfig extends Omit<BuiltConfig, LaterField | 'serverSettings'>, Partial<Pick<BuiltConfig, LaterField>> {
  readonly http: BuiltConfig['http'] & { readonly allowsUnprintablePaths?: boolean; readonly allowedHosts?: readonly string[] };
  readonly connect: BuiltConfig['connect'] & { readonly caCredentialDirs?: readonly string[] };
  readonly telemetry: BuiltConfig['telemetry'] & { readonly hasHostMetrics?: boolean };
  readonly serverSettings: ServerSettings;
}

/** The settings that only a server has, with the names and units of `ServerConfig` in `@lictor/server`. */
export interface ServerSettings extends Omit<CompleteServerSettings, 'isReadReplica' | 'requestLimits'> {
  readonly requestLimits?: CompleteServerSettings['requestLimits'];
}

export type LoadEnvironment = load.LoadEnvironment<RuntimeConfig>;

/** Merges defaults, fetched settings, files and flags, and validates the result. @throws ConfigError naming file, line and key */
export const loadConfig: (request: load.LoadRequest, environment: LoadEnvironment) => RuntimeConfig = load.loadConfig;

/** Gives a program's configuration the defaults of the fields that it lacks. A complete one keeps its identity. */
export const completeConfig = memoised((config: RuntimeConfig): CompleteConfig => {
  const { usesHostNodeId = false, enableRemoteExec = false, cacheFetchRate = { perSecond: Infinity, burst: 2 } } = config;
  const { requestLimits = { mode: 'disabled', readRate: -1, writeRate: -1 } } = config.serverSettings;
  const serverSettings = { isReadReplica: false, ...config.serverSettings, requestLimits };
  const built = { ...config, usesHostNodeId, enableRemoteExec, cacheFetchRate, serverSettings };
  const complete = withOptionFields(built, new RawReader(defaultSource(config.devMode)));
  return equals(config, complete) ? config : complete;
});

function equals<T>(value: unknown, expected: T): value is T {
  return isDeepStrictEqual(value, expected);
}

/** Adapts a function whose first parameter is the configuration. */
export function acceptingReleasedConfig<Rest extends unknown[], Result>(use: (config: CompleteConfig, ...rest: Rest) => Result) {
  return (config: RuntimeConfig, ...rest: Rest): Result => use(completeConfig(config), ...rest);
}

/** Like a spread, but it keeps the methods and getters of a program's class. */
export function overlay<Given extends object, Members extends object>(
  given: Given,
  members: Members,
): Omit<Given, keyof Members> & Members {
  const inherited = (_target: object, name: PropertyKey): unknown => {
    const value: unknown = Reflect.get(given, name);
    return typeof value === 'function' ? value.bind(given) : value;
  };
  return { __proto__: new Proxy({}, { get: inherited }), ...given, ...members };
}

export interface ReleasedOption<K extends string = string, T extends OptionType = OptionType>
  extends Omit<Option<K, T>, 'field' | 'reloads' | 'secretFields'> {
  readonly reloads?: readonly Exclude<FieldPath<RuntimeConfig>, 'http.allowedHosts'>[];
}

type AsReleased<Each> = Each extends Option ? ReleasedOption<Each['key'], Each['type']> : never;
type Through<List, Key> = List extends readonly [...infer Before, infer Last]
  ? Last extends { readonly key: Key }
    ? { [Position in keyof List]: AsReleased<List[Position]> }
    : Through<Before, Key>
  : never;

/** The options of 0.1.0. That release exported a tuple, whose length and order are part of its type, so each list is cut where it ended then. */
export const RELEASED_OPTIONS = [
  ...through(agentOptions, 'locality'),
  ...through(addressOptions, 'unix_sockets.mode'),
  ...through(serviceOptions, 'cache.entry_fetch_max_burst'),
  ...through(aclOptions, 'acl_enable_key_list_policy'),
  ...through(listenerOptions, 'use_streaming_backend'),
  ...through(clusterOptions, 'cloud'),
  ...through(tlsOptions, 'auto_config'),
] as const;

/** The released type lists the fields that `reloads` could name then. */
export const RELEASED_OPTIONS_BY_FLAG = OPTIONS_BY_FLAG as ReadonlyMap<string, ReleasedOption>;

function through<List extends readonly Option[], Key extends List[number]['key']>(options: List, lastKey: Key): Through<List, Key>;
function through(options: readonly Option[], lastKey: string): readonly Option[] {
  return options.slice(0, options.findIndex(({ key }) => key === lastKey) + 1);
}
