import type { TlsMaterial } from '@lictor/pki/tls';
import type { AgentTls } from './load.ts';

/** The agent's certificates and CAs in force. A reload replaces all of them or none. */
export class AgentTlsStore implements AgentTls {
  #current: AgentTls;
  readonly #listeners = new Set<() => void>();

  constructor(initial: AgentTls) {
    this.#current = initial;
  }

  get https(): TlsMaterial {
    return this.#current.https;
  }

  get internalRpc(): TlsMaterial {
    return this.#current.internalRpc;
  }

  replace(next: AgentTls): void {
    this.#current = next;
    for (const listener of this.#listeners) listener();
  }

  /** Calls `listener` after each change; returns the unsubscriber. */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }
}
