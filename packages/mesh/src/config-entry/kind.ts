import { type ConfigEntryKind, schema } from '@lictor/protocol/internal';
import { withoutEmptyBlocks } from './empty-values.ts';

/** The fields and rules of one kind of config entry. */
interface KindRules<Kind, T> {
  readonly kind: Kind;
  readonly schema: schema.Schema<T>;
  /** Fills in defaults, in place. @throws LictorError for what cannot be normalised */
  readonly normalise?: (entry: T) => void;
  /** Checks the entry, in which empty blocks are absent. @throws LictorError `rejected`, with Consul's message */
  readonly validate: (entry: T) => void;
  /** The name of the only entry of a kind whose JSON has no Name in Consul. */
  readonly fixedName?: string;
}

/** A kind of config entry, which converts decoded input to the stored form. */
export interface KindDefinition<Kind = ConfigEntryKind, T = unknown> extends Omit<KindRules<Kind, T>, 'normalise' | 'validate'> {
  /** What the kind's schema decodes to. */
  readonly type: schema.SchemaType;
  /** Converts a value of `type` to the stored form, without normalising or validating it. */
  store(entry: unknown): Readonly<Record<string, unknown>>;
  /** Normalises and validates a decoded entry, and converts it to the stored form. @throws LictorError `rejected` */
  accept(entry: T): Readonly<Record<string, unknown>>;
}

export function defineKind<Kind extends ConfigEntryKind, T>(rules: KindRules<Kind, T>): KindDefinition<Kind, T> {
  const encode = schema.encoder(rules.schema);
  const type = schema.typeOf(rules.schema);
  const store = (entry: unknown): Record<string, unknown> =>
    encode(withoutEmptyBlocks(type, entry, ({ isToggle = false }) => isToggle) as schema.Immutable<T>) as Record<string, unknown>;
  const accept = (entry: T): Record<string, unknown> => {
    rules.normalise?.(entry);
    rules.validate(withoutEmptyBlocks(type, entry, () => true));
    return store(entry);
  };
  return { ...rules, type, store, accept };
}
