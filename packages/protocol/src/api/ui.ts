/** The answer of `api/settings` below the path of the web UI. It needs no token. */
export interface UiSettings {
  readonly Datacenter: string;
  readonly ACLsEnabled: boolean;
  readonly DashboardURLTemplates: Readonly<Record<string, string>>;
  /** The agent's version of Lictor. */
  readonly Version?: string;
}

/** One event of `api/events?watch=PATH` below the path of the web UI. It has the current answer to a GET of that path. */
export interface UiEvent {
  /** The path with its query, as the `watch` parameter had it. */
  readonly Path: string;
  readonly Status: number;
  /** ACLs have removed something from the answer. */
  readonly Filtered: boolean;
  /** The JSON of an answer with status 200, and otherwise the text of the error. */
  readonly Body: unknown;
}
