import { type ConfigEntryKind, schema } from '@lictor/protocol/internal';
import { withoutEmptyBlocks } from './empty-values.ts';

/** The fields and rules of one kind of config entry. */
export interface KindRules<T> {
  readonly kind: ConfigEntryKind;
  readonly schema: schema.Schema<T>;
  /** Fills in defaults, in place. @throws LictorError for what cannot be normalised */
  readonly normalise?: (entry: T) => void;
  /** Checks the entry, in which empty blocks are absent. @throws LictorError `rejected`, with Consul's message */
  readonly validate: (entry: T) => void;
  /** The name of the only entry of a kind whose JSON has no Name in Consul. */
  readonly fixedName?: string;
}

/** A kind of config entry without its type parameter: it converts input to the stored form. */
export interface KindDefinition {
  readonly kind: ConfigEntryKind;
  readonly fixedName?: string;
  /** What the kind's schema decodes to. */
  readonly type: schema.SchemaType;
  /** Converts a value of `type` to the stored form, without normalising or validating it. */
  store(entry: unknown): Readonly<Record<string, unknown>>;
  /**
   * Decodes, normalises and validates.
   * @throws DecodeError when `decodeWith` does; LictorError `rejected`
   */
  parse(decodeWith: <T>(as: schema.Schema<T>) => T): Readonly<Record<string, unknown>>;
  /** Only decodes, to check the types of all fields. @throws DecodeError when `decodeWith` does */
  read(decodeWith: <T>(as: schema.Schema<T>) => T): void;
}

export function defineKind<T>(rules: KindRules<T>): KindDefinition {
  const encode = schema.encoder(rules.schema);
  const type = schema.typeOf(rules.schema);
  const store = (entry: unknown): Record<string, unknown> =>
    encode(withoutEmptyBlocks(type, entry, ({ isToggle = false }) => isToggle) as schema.Immutable<T>) as Record<string, unknown>;
  return {
    kind: rules.kind,
    type,
    store,
    ...(rules.fixedName !== undefined && { fixedName: rules.fixedName }),
    read: (decodeWith) => void decodeWith(rules.schema),
    parse: (decodeWith) => {
      const entry = decodeWith(rules.schema);
      rules.normalise?.(entry);
      rules.validate(withoutEmptyBlocks(type, entry, () => true));
      return store(entry);
    },
  };
}
