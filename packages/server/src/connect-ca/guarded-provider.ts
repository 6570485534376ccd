import { type Clock, hideInText, type Logger, messageOf, toError } from '@lictor/base';
import {
  type CaProvider,
  type CaProviderOptions,
  type CaProviderState,
  type LeafSigningRequest,
  type ParsedCertificate,
  PkiError,
} from '@lictor/pki/internal';
import { formatDuration, LictorError } from '@lictor/protocol/internal';
import { secretValuesOf } from './secrets.ts';

/** The time limit of one call for a provider without `callTimeoutMs`. */
export const DEFAULT_CALL_TIMEOUT_MS = 30_000;
/** How many causes of an error are added to its message. The limit also ends a cycle of causes. */
const MAX_CAUSES = 3;

export interface GuardedProviderDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Aborts when this server loses leadership or stops. */
  readonly leadership: AbortSignal;
}

/**
 * A CA provider as the leader calls it. A provider may be foreign code that talks to another system, so the leader does not rely on it:
 *
 * 1. Every call gets a signal, which aborts with the leadership and at the time limit. The call rejects at that moment, even when the
 *    provider ignores the signal, and no call starts after the leadership has ended.
 * 2. Errors do not contain the secrets of the provider's configuration.
 * 3. The provider is stopped once, after its running calls have ended.
 */
export class GuardedProvider {
  readonly #name: string;
  readonly #provider: CaProvider;
  readonly #deps: GuardedProviderDeps;
  readonly #runningCalls = new Set<AbortController>();
  #secrets: readonly string[] = [];
  #rootPem: string | undefined;
  #phase: 'in-use' | 'draining' | 'stopped' = 'in-use';

  constructor(name: string, provider: CaProvider, deps: GuardedProviderDeps) {
    this.#name = name;
    this.#provider = provider;
    this.#deps = deps;
    deps.leadership.addEventListener('abort', this.#abortCalls);
  }

  get configKeys(): readonly string[] | undefined {
    return this.#provider.configKeys;
  }

  /** The result of the last successful `generateRoot`; undefined before that. */
  get rootPem(): string | undefined {
    return this.#rootPem;
  }

  configure(options: CaProviderOptions): Promise<void> {
    this.#secrets = secretValuesOf(options.config, this.#provider.secretConfigKeys);
    return this.#call('configure', (signal) => this.#provider.configure(options, signal));
  }

  async generateRoot(): Promise<string> {
    this.#rootPem = await this.#call('generateRoot', (signal) => this.#provider.generateRoot(signal));
    return this.#rootPem;
  }

  activeLeafSigningCert(): Promise<string> {
    return this.#call('activeLeafSigningCert', (signal) => this.#provider.activeLeafSigningCert(signal));
  }

  async rootChain(): Promise<string> {
    const chainOf = this.#provider.rootChain?.bind(this.#provider);
    return chainOf === undefined ? '' : this.#call('rootChain', chainOf);
  }

  async renewIntermediate(): Promise<string | null> {
    const renew = this.#provider.renewIntermediate?.bind(this.#provider);
    return renew === undefined ? null : this.#call('renewIntermediate', renew);
  }

  sign(request: LeafSigningRequest): Promise<string> {
    return this.#call('sign', (signal) => this.#provider.sign(request, signal));
  }

  crossSign(root: ParsedCertificate): Promise<string> {
    return this.#call('crossSign', (signal) => this.#provider.crossSign(root, signal));
  }

  cleanup(): Promise<void> {
    return this.#call('cleanup', (signal) => this.#provider.cleanup(signal));
  }

  state(): CaProviderState | null {
    return this.#read(() => this.#provider.state());
  }

  renewalState(): CaProviderState | null {
    return this.#read(() => this.#provider.renewalState());
  }

  supportsCrossSigning(): boolean {
    return this.#read(() => this.#provider.supportsCrossSigning());
  }

  /** Stops the provider as soon as no call is running, so that a change of configuration does not fail the leaves that are being signed. */
  stop(): void {
    if (this.#phase === 'in-use') this.#phase = 'draining';
    this.#stopIfDrained();
  }

  async #call<Value>(method: string, run: (signal: AbortSignal) => Promise<Value>): Promise<Value> {
    this.#deps.leadership.throwIfAborted();
    const call = new AbortController();
    const timeoutMs = this.#provider.callTimeoutMs ?? DEFAULT_CALL_TIMEOUT_MS;
    const timer = Number.isFinite(timeoutMs)
      ? this.#deps.clock.setTimer(timeoutMs, () => call.abort(this.#timedOut(method, timeoutMs)))
      : undefined;
    this.#runningCalls.add(call);
    try {
      return await new Promise<Value>((resolve, reject) => {
        call.signal.addEventListener('abort', () => reject(toError(call.signal.reason)));
        run(call.signal).then(resolve, reject);
      });
    } catch (thrown) {
      throw this.#withoutSecrets(thrown);
    } finally {
      timer?.cancel();
      this.#runningCalls.delete(call);
      this.#stopIfDrained();
    }
  }

  #read<Value>(read: () => Value): Value {
    try {
      return read();
    } catch (thrown) {
      throw this.#withoutSecrets(thrown);
    }
  }

  readonly #abortCalls = (): void => {
    for (const call of this.#runningCalls) call.abort(this.#deps.leadership.reason);
  };

  #stopIfDrained(): void {
    if (this.#phase !== 'draining' || this.#runningCalls.size > 0) return;
    this.#phase = 'stopped';
    this.#deps.leadership.removeEventListener('abort', this.#abortCalls);
    try {
      this.#provider.stop();
    } catch (thrown) {
      this.#deps.logger.warn('failed to stop CA provider', { provider: this.#name, error: this.#withoutSecrets(thrown) });
    }
  }

  #timedOut(method: string, timeoutMs: number): LictorError {
    const message = `CA provider ${JSON.stringify(this.#name)} did not finish ${method} within ${formatDuration(timeoutMs)}`;
    return new LictorError('deadline-exceeded', message);
  }

  /** Returns a new error with the same code. It has no `cause`, because a cause such as a failed request may hold secrets in any field. */
  #withoutSecrets(thrown: unknown): Error {
    if (isPkiError(thrown)) return new PkiError(thrown.code, hideInText(thrown.message, this.#secrets));
    if (thrown instanceof LictorError) return new LictorError(thrown.code, hideInText(thrown.message, this.#secrets));
    const reason = hideInText(messageWithCauses(thrown), this.#secrets);
    return new LictorError('internal', `CA provider ${JSON.stringify(this.#name)} failed: ${reason}`);
  }
}

/** A provider in a module has its own copy of the class, which `instanceof` does not recognise. */
function isPkiError(thrown: unknown): thrown is PkiError {
  return (
    thrown instanceof PkiError ||
    (thrown instanceof Error && thrown.name === 'PkiError' && 'code' in thrown && typeof thrown.code === 'string')
  );
}

/** Joins the messages of an error and its causes, because `fetch` only says "fetch failed" and keeps the reason in the cause. */
function messageWithCauses(thrown: unknown, causesLeft = MAX_CAUSES): string {
  const cause = thrown instanceof Error ? thrown.cause : undefined;
  return cause === undefined || causesLeft === 0 ? messageOf(thrown) : `${messageOf(thrown)}: ${messageWithCauses(cause, causesLeft - 1)}`;
}
