import type { BuiltConfig } from '../built-config.ts';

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
type FieldOfGroup<Config, Group extends keyof Config> = Group extends string ? `${Group}.${FieldsOf<Config[Group]>}` : never;

/** The dotted paths of a configuration's fields, such as `log.level`. */
export type FieldPath<Config> = keyof Config | FieldOfGroup<Config, keyof Config> | `grpc.tls.${FieldsOf<BuiltConfig['grpc']['tls']>}`;
export type ConfigField = FieldPath<BuiltConfig>;

/** One option of the agent's configuration: its key in files, its flag and its text on the reference page. */
export interface Option<K extends string = string, T extends OptionType = OptionType, F extends string = string> {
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
  /** True for a text that is never printed. A reference to a file, a variable or a credential can stand for it. */
  readonly isSecret?: boolean;
  /** The dotted paths of such texts within a list, map or block. `*` is any key, and `[]` at the end is each item of a list of texts. */
  readonly secretFields?: readonly string[];
  /** The key whose value this option has when no source sets it. */
  readonly inherits?: string;
  /** The field of `RuntimeConfig` that gets the value unchanged: `name`, or `group.name`. Without it, the folder `build` reads the option. */
  readonly field?: F;
  /** The fields through which a reload puts a new value of this option into force. Without them a change needs a restart. */
  readonly reloads?: readonly (ConfigField | NoInfer<F>)[];
}

/** What an option may have besides its key, type and text. */
export type Attributes<F extends string = never> = Omit<Option<string, OptionType, F>, 'key' | 'type' | 'doc'>;

export function option<const K extends string, const T extends OptionType, const F extends string = never>(
  key: K,
  type: T,
  doc: string,
  attributes: Attributes<F> = {},
): Option<K, T, F> {
  return { key, type, doc, ...attributes };
}

export function oldName<const K extends string, const T extends OptionType>(key: K, type: T, replacedBy: string, attributes?: Attributes) {
  return option(key, type, 'This is an old name.', { ...attributes, status: 'deprecated', replacedBy });
}

export function enterpriseOption<const K extends string, const T extends OptionType>(key: K, type: T, attributes?: Attributes) {
  return option(key, type, 'This option belongs to Consul Enterprise.', { ...attributes, status: 'enterprise' });
}

/** Marks a list of addresses, whose entries for cloud auto-join may contain credentials. */
export const secretItems = { secretFields: ['[]'] } as const;

/** Marks an option that Consul's files may contain, and that will never have an effect. */
export function ignoredBecause(whyIgnored: string): Pick<Option, 'status' | 'whyIgnored'> {
  return { status: 'inert', whyIgnored };
}

/** The warning for an inert option that is set. */
export function inertWarning({ key, whyIgnored }: Option): string {
  if (whyIgnored !== undefined) return `"${key}" is accepted and ignored, because ${whyIgnored}`;
  return `"${key}" is accepted for compatibility and has no effect in this version of Lictor`;
}
