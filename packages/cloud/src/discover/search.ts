export type Environment = Readonly<Record<string, string | undefined>>;

/** What a provider gets for one search. */
export interface Search {
  /** The keys and values of the entry. */
  readonly args: Readonly<Record<string, string | undefined>>;
  readonly env: Environment;
  /** Reads a file with credentials. */
  readonly readText: (path: string) => Promise<string>;
  /** Reports a setting that has no effect. */
  readonly warn: (reason: string) => void;
  /** Milliseconds since the Unix epoch. */
  readonly nowMs: number;
  readonly signal: AbortSignal;
}

/** Returns IP addresses, each with or without a port. Its errors contain no credentials. */
export type Provider = (search: Search) => Promise<readonly string[]>;
