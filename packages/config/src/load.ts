import { InputError, type InputPlace, joinInputErrors } from '@lictor/protocol/internal';
import { disableInvalidFederation } from './build/federation.ts';
import { type BuildEnvironment, buildRuntime } from './build/runtime.ts';
import { validateRuntime } from './build/validate.ts';
import { type ConfigFiles, readConfigFiles } from './files.ts';
import type { KnownOption } from './options/index.ts';
import type { RuntimeConfig } from './runtime-config.ts';
import { resolveCaConfig } from './build/ca-secrets.ts';
import { SecretReader, type SecretSources } from './source/secret-reader.ts';
import { type FetchedLayer, readFetchedLayer, withoutOverrides } from './source/fetched.ts';
import {
  type ConfigText,
  defaultSource,
  type FlagValues,
  MergedSources,
  mergeRaw,
  Origin,
  Origins,
  parseConfigText,
  type RawConfig,
  RawReader,
  readFlags,
  translateOldNames,
} from './source/index.ts';
import type { TlsCheckContext } from './tls/load.ts';

/** In Consul a zero selects the default of these options. Taken literally, it would fail every request. */
const ZERO_IS_DEFAULT: ReadonlySet<string> = new Set<KnownOption['key']>([
  'limits.rpc_rate',
  'limits.rpc_max_burst',
  'dns_config.recursor_timeout',
  'performance.grpc_keepalive_interval',
  'performance.grpc_keepalive_timeout',
]);

/** The configuration flags of the command line. */
export interface LoadRequest {
  /** Whether the defaults of `-dev` apply. */
  readonly isDevMode: boolean;
  /** The paths of -config-file and -config-dir in their order. */
  readonly configPaths: readonly string[];
  /** The value of -config-format; empty when the file's extension decides. */
  readonly configFormat: string;
  /** The fragments of -hcl. */
  readonly hclFragments: readonly string[];
  /** All other flags by name. */
  readonly flags: FlagValues;
  /** The settings that the agent has fetched, which all of the above take precedence over. Default: none. */
  readonly fetched?: FetchedLayer | undefined;
}

export const NOTHING_REQUESTED: LoadRequest = { isDevMode: false, configPaths: [], configFormat: '', hclFragments: [], flags: new Map() };

/** `Config` is the part of the configuration that the checks read. */
export interface LoadEnvironment<Config = RuntimeConfig> extends Omit<BuildEnvironment, 'isDevMode'> {
  /** Reads the configuration files. */
  readonly files: ConfigFiles;
  /** Reads the secrets that the files and `-hcl` refer to. Default: such references are errors. */
  readonly secrets?: SecretSources;
  /** The names of the CA providers that the program passes to its agent, which `connect.ca_provider` may then select. Default: none. */
  readonly caProviderNames?: readonly string[];
  /** Checks the configured TLS files; absent when they should not be read. @returns the warnings @throws InputError */
  readonly checkTls?: (config: Config, context: TlsCheckContext) => readonly string[];
  /** Checks parts of the configuration that another package interprets, such as watches. Default: no check. @returns the warnings */
  readonly inspect?: (config: Config, placeOf: (block: object) => InputPlace | undefined) => readonly string[];
  /** Checks what an agent needs to start in addition to a valid configuration. @throws InputError */
  readonly checkStart?: (config: Config) => void;
}

/**
 * Merges all sources in their order (defaults, -dev overlay, fetched settings, list flags, files, other flags, -hcl), then builds and validates the
 * configuration. The node ID is the configured one; `resolveNodeId` replaces an empty one.
 * @throws InputError naming file, line and key
 */
export function loadConfig(request: LoadRequest, environment: LoadEnvironment): RuntimeConfig {
  const origins = new Origins();
  const secrets = new SecretReader(environment.secrets, environment.onMachineProblem);
  const { values, written, warnings } = readSources(request, environment, origins, secrets);
  const raw = new RawReader(values);
  try {
    const built = buildRuntime(raw, origins, { ...environment, isDevMode: request.isDevMode });
    const config = disableInvalidFederation(built, raw, (warning) => warnings.push(warning));
    warnings.push(...config.warnings, ...validateRuntime(config, { ...environment, raw, origins }));
    warnings.push(...(environment.checkTls?.(config, { ...environment, describeOption: (key) => describeTlsOption(key, origins) }) ?? []));
    warnings.push(...(environment.inspect?.(config, (block) => origins.ofBlock(block)?.placeOf([])) ?? []));
    environment.checkStart?.(config);
    const shown = [...new Set(warnings)].map((warning) => secrets.hideIn(warning));
    return deepFreeze({ ...config, warnings: shown, optionSources: new MergedSources(values, written) });
  } catch (error) {
    const place = error instanceof InputError && error.file === '' ? origins.placeOf(error.key) : undefined;
    throw error instanceof InputError && place !== undefined ? error.at(place) : error;
  }
}

/** Names the option that a TLS setting comes from: `tls.defaults` applies when the listener's own stanza lacks it. */
function describeTlsOption(key: string, origins: Origins): string {
  const place = origins.placeOf(key) ?? origins.placeOf(key.replace(/^tls\.(https|internal_rpc)\./, 'tls.defaults.'));
  if (place?.file === undefined) return key;
  return `${place.file}${place.line === undefined ? '' : `:${place.line}`}, ${key}`;
}

/** Reads every text before it throws, so that one run reports the errors of all files. */
function readSources(
  request: LoadRequest,
  environment: LoadEnvironment,
  origins: Origins,
  secrets: SecretReader,
): { readonly values: RawConfig; readonly written: RawConfig; readonly warnings: string[] } {
  const format = readFormat(request.configFormat);
  const fetched: RawConfig = request.fetched === undefined ? new Map() : readFetchedLayer(request.fetched, origins);
  const flags = readFlags(request.flags);
  const found = readConfigFiles(environment.files, request.configPaths, format);
  const warnings: string[] = [];
  const problems: InputError[] = [];
  const written: RawConfig[] = [];
  const parse = (text: ConfigText): RawConfig => {
    try {
      const parsed = parseConfigText(text, origins, secrets);
      written.push(parsed.values);
      const current = translateOldNames(parsed.values);
      warnings.push(...parsed.warnings, ...current.warnings);
      return current.values;
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      problems.push(error);
      return new Map();
    }
  };
  const files = found.texts.map(parse);
  for (const [key, flag] of flags.origins) origins.noteOption(key, Origin.ofFlag(flag));
  const fragments = request.hclFragments.map((text, position) => parse({ name: `flags-${position}.hcl`, format: 'hcl', text }));
  const own = resolveCaConfig(mergeRaw([flags.lists, ...files, flags.values, ...fragments]), origins, { reader: secrets, problems });
  const [first, ...others] = problems;
  if (first !== undefined) throw joinInputErrors([first, ...others]);
  // Secrets and certificates often lie beside the configuration, and are no misnamed part of it.
  const skipped = found.skipped
    .filter((path) => !secrets.isSecretFile(path) && !/\.(?:pem|token)$/.test(path))
    .map((path) => `skipping file ${path}, extension must be .hcl or .json, or config format must be set`);
  return {
    values: mergeRaw([defaultSource(request.isDevMode), withoutOverrides(fetched, own), withoutDefaultZeros(own)]),
    written: mergeRaw(written),
    warnings: [...flags.warnings, ...skipped, ...warnings],
  };
}

function withoutDefaultZeros(values: RawConfig): RawConfig {
  return new Map([...values].filter(([key, value]) => value !== 0 || !ZERO_IS_DEFAULT.has(key)));
}

function readFormat(written: string): 'hcl' | 'json' | undefined {
  if (written === '') return undefined;
  if (written === 'hcl' || written === 'json') return written;
  throw new InputError("config: -config-format must be either 'hcl' or 'json'");
}

function deepFreeze<T>(value: T): T {
  if (typeof value !== 'object' || value === null || Object.isFrozen(value)) return value;
  Object.freeze(value);
  for (const item of Object.values(value)) deepFreeze(item);
  return value;
}
