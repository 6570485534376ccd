import type { RegisterOptions } from '@lictor/api/internal';
import type { RuntimeConfig } from '@lictor/config/internal';
import type { Secret } from '@lictor/protocol/internal';

type ConfiguredTokens = RuntimeConfig['tokens'];
type TokenKind = keyof ConfiguredTokens;

export type StoredTokens = ReadonlyMap<TokenKind, Secret>;

/** Keeps the tokens that were set through the API for the agent's next start. */
export interface TokenFile {
  load(): StoredTokens;
  save(tokens: StoredTokens): Promise<void>;
  /** Is called when a reload changes a configured token over which a stored one takes precedence. */
  onOverridden?(kind: TokenKind): void;
}

/** The agent's own tokens. Those set through the API take precedence over configured ones. */
export class AgentTokenStore {
  readonly #file: TokenFile | undefined;
  readonly #overrides: Map<TokenKind, Secret>;
  readonly #listeners = new Set<() => void>();
  #configured: ConfiguredTokens;

  constructor(configured: ConfiguredTokens, file?: TokenFile) {
    this.#configured = configured;
    this.#file = file;
    this.#overrides = new Map(file?.load());
  }

  get(kind: TokenKind): Secret {
    return this.#overrides.get(kind) ?? this.#configured[kind];
  }

  /**
   * Puts a token into use and stores it.
   * @throws LictorError when storing fails. The new token is in use anyway, so that a full disk cannot keep a leaked token in force
   */
  async set(kind: TokenKind, token: Secret): Promise<void> {
    this.#overrides.set(kind, token);
    this.#notify();
    await this.#file?.save(this.#overrides);
  }

  /**
   * Takes the configured tokens after a reload. A changed one replaces the token that was set through the API, unless tokens are persisted:
   * the persisted token would be back at the next start.
   */
  reload(configured: ConfiguredTokens): void {
    const changed = (Object.keys(configured) as TokenKind[]).filter(
      (kind) => configured[kind].reveal() !== this.#configured[kind].reveal(),
    );
    this.#configured = configured;
    for (const kind of changed) {
      if (this.#file === undefined || this.get(kind).isEmpty) this.#overrides.delete(kind);
      else if (!configured[kind].isEmpty && this.get(kind).reveal() !== configured[kind].reveal()) this.#file.onOverridden?.(kind);
    }
    if (changed.length > 0) this.#notify();
  }

  /** Takes a new value of `acl.tokens.agent` as a reload would, and leaves the other tokens as they are. */
  reloadAgentToken(agent: Secret): void {
    this.reload({ ...this.#configured, agent });
  }

  /** @returns the unsubscriber */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** The token for the agent's own calls. */
  forAgent(): Secret {
    return this.#orDefault(this.get('agent'));
  }

  forDns(): Secret {
    return this.#orDefault(this.get('dns'));
  }

  /** The token for registrations in configuration files; empty when none is set. */
  forConfigFiles(): Secret {
    return this.get('configFileRegistration');
  }

  /** The token for a service or check that was registered without one. */
  forRegistration(source: RegisterOptions['source']): Secret {
    return source === 'config' ? this.#orDefault(this.forConfigFiles()) : this.get('default');
  }

  #orDefault(token: Secret): Secret {
    return token.isEmpty ? this.get('default') : token;
  }

  #notify(): void {
    for (const listener of Array.from(this.#listeners)) listener();
  }
}
