/** The values from which a configuration was built, by the keys of their options. Both methods return undefined for a missing key. */
export interface OptionSources {
  /** The value after all sources were merged and old names were translated, or else the option's default. */
  get(key: string): unknown;
  /** The value that files have under exactly this key, which may be an old name. */
  getWritten(key: string): unknown;
}
