export const MAX_PLAINTEXT_CALLERS = 1024;

export interface PlaintextCaller {
  readonly Host: string;
  readonly Connections: number;
  /** A time in the form of RFC 3339. */
  readonly LastSeen: string;
}

/** Remembers who has last connected without TLS in permissive mode, so that an operator knows whom strict mode would refuse. */
export class PlaintextCallers {
  total = 0;
  /** In the order of their last connections. */
  readonly #byHost = new Map<string, { readonly connections: number; readonly lastSeenMs: number }>();

  add(host: string, nowMs: number): void {
    const connections = (this.#byHost.get(host)?.connections ?? 0) + 1;
    this.total++;
    this.#byHost.delete(host);
    this.#byHost.set(host, { connections, lastSeenMs: nowMs });
    if (this.#byHost.size <= MAX_PLAINTEXT_CALLERS) return;
    const [oldest = ''] = this.#byHost.keys();
    this.#byHost.delete(oldest);
  }

  /** The latest caller comes first. */
  list(): PlaintextCaller[] {
    return [...this.#byHost]
      .reverse()
      .map(([Host, { connections, lastSeenMs }]) => ({ Host, Connections: connections, LastSeen: new Date(lastSeenMs).toISOString() }));
  }
}
