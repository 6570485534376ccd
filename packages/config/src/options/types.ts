import type { RuntimeConfig } from '../runtime-config.ts';

/** The type of an option's decoded value, by the type in the table. Durations are written as Go durations and decode to ms. */
export interface OptionValues {
  string: string;
  bool: boolean;
  int: number;
  float: number;
  duration: number;
  strings: readonly string[];
  stringMap: Readonly<Record<string, string>>;
  map: Readonly<Record<string, unknown>>;
  maps: readonly Readonly<Record<string, unknown>>[];
  service: unknown;
  services: unknown;
  check: unknown;
  checks: unknown;
}
export type OptionType = keyof OptionValues;

/**
 * - `inert`: accepted with a warning, so that Consul's files load. `whyIgnored` says why it has no effect
 * - `enterprise`: accepted with Consul's warning, without effect
 * - `deprecated`: an old name; its value moves to `replacedBy`
 */
export type OptionStatus = 'active' | 'inert' | 'enterprise' | 'deprecated';

type FieldsOf<T> = keyof T & string;
type FieldOfGroup<Group extends keyof RuntimeConfig> = Group extends unknown ? `${Group}.${FieldsOf<RuntimeConfig[Group]>}` : never;

/** The dotted path of a field of `RuntimeConfig`, such as `log.level`. */
export type ConfigField = keyof RuntimeConfig | FieldOfGroup<keyof RuntimeConfig> | `grpc.tls.${FieldsOf<RuntimeConfig['grpc']['tls']>}`;

/** One option of the agent's configuration: its key in files, its flag and its text on the reference page. */
export interface Option<K extends string = string, T extends OptionType = OptionType> {
  /** The dotted path in files, such as `acl.tokens.agent`. */
  readonly key: K;
  readonly type: T;
  readonly doc: string;
  /** The command-line flag, without its dash. */
  readonly flag?: string;
  /** The default, as written in a file. */
  readonly default?: unknown;
  /** The default with -dev, when it differs. */
  readonly dev?: unknown;
  readonly status?: OptionStatus;
  /** For an inert option that is not meant to get an effect: the reason, as a clause that follows "because". */
  readonly whyIgnored?: string;
  /** For an old name: the key that takes its value. */
  readonly replacedBy?: string;
  /** True for values that are never printed. */
  readonly isSecret?: boolean;
  /** The key whose value this option has when no source sets it. */
  readonly inherits?: string;
  /** The fields through which a reload puts a new value of this option into force. Without them a change needs a restart. */
  readonly reloads?: readonly ConfigField[];
}

export function option<const K extends string, const T extends OptionType>(
  key: K,
  type: T,
  doc: string,
  extra: Omit<Option, 'key' | 'type' | 'doc'> = {},
): Option<K, T> {
  return { key, type, doc, ...extra };
}

/** Marks an option that Consul's files may contain, and that will never have an effect. */
export function ignoredBecause(whyIgnored: string): Pick<Option, 'status' | 'whyIgnored'> {
  return { status: 'inert', whyIgnored };
}

/** The warning for an inert option that is set. */
export function inertWarning({ key, whyIgnored }: Option): string {
  if (whyIgnored !== undefined) return `"${key}" is accepted and ignored, because ${whyIgnored}`;
  return `"${key}" is accepted for compatibility and has no effect in this version of Lictor`;
}
