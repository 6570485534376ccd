import type { Logger } from '@lictor/base';
import type { ParsedCertificate } from '../../certificate/parse.ts';
import { PkiError } from '../../errors.ts';
import { hasStatus, type VaultAnswer, type VaultRequest } from './client.ts';
import type { Mount } from './config.ts';
import type { VaultSession } from './session.ts';

/** How far Vault's clock may be ahead of the server's without Vault refusing a lifetime that ends just before the signer's. */
const CLOCK_MARGIN_MS = 5 * 60_000;

type Body = VaultRequest['body'];

/** One PKI secrets engine. Paths are relative to its mount. */
export class PkiMount {
  readonly path: string;
  readonly #namespace: string;
  readonly #session: VaultSession;
  readonly #logger: Logger;

  constructor({ path, namespace }: Mount, session: VaultSession, logger: Logger) {
    this.path = path;
    this.#namespace = namespace;
    this.#session = session;
    this.#logger = logger;
  }

  send(verb: VaultRequest['verb'], path: string, signal: AbortSignal | undefined, body?: Body): Promise<VaultAnswer> {
    return this.#session.send({ verb, path: `${this.path}/${path}`, namespace: this.#namespace, ...(body && { body }) }, signal);
  }

  /** Sends a request about the mount itself. @param suffix empty, or `/tune` */
  manage(verb: VaultRequest['verb'], suffix: string, signal: AbortSignal | undefined, body?: Body): Promise<VaultAnswer> {
    return this.#session.send(
      { verb, path: `sys/mounts/${this.path}${suffix}`, namespace: this.#namespace, ...(body && { body }) },
      signal,
    );
  }

  /** Returns the certificate (PEM) of the default issuer, an empty text when there is none, and undefined when nothing is mounted. */
  async readCa(signal: AbortSignal | undefined): Promise<string | undefined> {
    try {
      return (await this.send('read', 'ca/pem', signal)).text.trim();
    } catch (error) {
      if (hasStatus(error, 404)) return undefined;
      throw error;
    }
  }

  async create(description: string, config: Body, signal: AbortSignal | undefined): Promise<void> {
    await this.manage('write', '', signal, { type: 'pki', description, config });
    this.#logger.info('mounted a PKI secrets engine in Vault', { path: this.path });
  }

  /** Waits for a step without which the CA still works, and for which an operator may give no permission. */
  async attempt(what: string, step: Promise<unknown>): Promise<void> {
    try {
      await step;
    } catch (error) {
      this.#logger[hasStatus(error, 403) ? 'debug' : 'warn'](`failed to ${what}`, { error });
    }
  }
}

/** A duration as Vault reads it. */
export function seconds(durationMs: number): string {
  return `${Math.floor(durationMs / 1000)}s`;
}

/**
 * Returns the field of a signing request that asks for `ttlMs`, or for the rest of the signer's lifetime when that is shorter.
 * @throws PkiError signer-expired
 */
export function lifetimeUnder(signer: ParsedCertificate, ttlMs: number, nowMs: number): Readonly<Record<string, string>> {
  const end = new Date(signer.notAfterMs).toISOString().replace('.000Z', 'Z');
  if (nowMs > signer.notAfterMs) throw new PkiError('signer-expired', `the signing certificate in Vault expired at ${end}`);
  return nowMs + ttlMs + CLOCK_MARGIN_MS < signer.notAfterMs ? { ttl: seconds(ttlMs) } : { not_after: end };
}
