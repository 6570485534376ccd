export const MAX_PLAINTEXT_CALLERS = 1024;

export interface PlaintextCaller {
  readonly Host: string;
  readonly Connections: number;
  /** When the host last connected, in RFC 3339 format. */
  readonly LastSeen: string;
}

/**
 * Remembers the hosts that most recently connected without TLS in permissive mode, so that an operator can see which ones strict mode would
 * refuse.
 */
export class PlaintextCallers {
  total = 0;
  /** The callers by host, the least recently seen first. */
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

  /** Returns the callers, the most recently seen first. */
  list(): PlaintextCaller[] {
    return [...this.#byHost]
      .reverse()
      .map(([Host, { connections, lastSeenMs }]) => ({ Host, Connections: connections, LastSeen: new Date(lastSeenMs).toISOString() }));
  }
}
