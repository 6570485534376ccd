import { type Clock, hideInText, isObject, maybeParseJson, messageOf } from '@lictor/base';
import { formatDuration, type Secret } from '@lictor/protocol/internal';
import { PkiError } from '../../errors.ts';
import type { HttpAnswer, HttpRequest, HttpTransport } from './ports.ts';

export interface VaultRequest {
  readonly verb: keyof typeof VERBS;
  /** The path below `/v1/`, as policies name it. */
  readonly path: string;
  readonly namespace: string;
  readonly body?: Readonly<Record<string, unknown>>;
}

/** The HTTP method of each kind of request, and the capabilities that a policy must give for it. */
const VERBS = {
  read: { method: 'GET', capabilities: ['read'] },
  list: { method: 'GET', capabilities: ['list'] },
  write: { method: 'PUT', capabilities: ['update'] },
  sudo: { method: 'PUT', capabilities: ['update', 'sudo'] },
  delete: { method: 'DELETE', capabilities: ['delete'] },
} as const;

/** The time limit of one request. Vault needs some seconds for an RSA key of 4,096 bits. */
export const REQUEST_TIMEOUT_MS = 20_000;
const MAX_REASON_LENGTH = 500;
const REDIRECTS: ReadonlySet<number> = new Set([301, 302, 307, 308]);

/** A request that Vault has refused or not answered. The message names the request. */
export class VaultError extends Error {
  override readonly name = 'VaultError';
  /** The HTTP status; 0 when there was no answer. */
  readonly status: number;

  constructor({ verb, path, namespace }: VaultRequest, status: number, reason: string) {
    super(`${VERBS[verb].method} ${path}${namespace === '' ? '' : ` in the namespace ${namespace}`}: ${reason}`);
    this.status = status;
  }
}

export function hasStatus(error: unknown, ...statuses: readonly number[]): boolean {
  return error instanceof VaultError && statuses.includes(error.status);
}

/** The rule of a Vault policy that allows a request. */
export function policyFor({ verb, path }: VaultRequest): string {
  return `path "${path}" { capabilities = [${VERBS[verb].capabilities.map((name) => `"${name}"`).join(', ')}] }`;
}

/** A successful answer. */
export class VaultAnswer {
  readonly text: string;
  readonly #request: VaultRequest;
  readonly #json: unknown;

  constructor(request: VaultRequest, text: string) {
    this.text = text;
    this.#request = request;
    this.#json = maybeParseJson(text);
  }

  /** Returns the value under a path of keys, or undefined. */
  at(...keys: readonly string[]): unknown {
    return keys.reduce((value, key) => (isObject(value) ? value[key] : undefined), this.#json);
  }

  /** @throws VaultError when the value is not a text, or empty */
  textAt(...keys: readonly string[]): string {
    const value = this.at(...keys);
    if (typeof value === 'string' && value !== '') return value;
    throw new VaultError(this.#request, 200, `the answer has no ${keys.join('.')}`);
  }
}

/** Speaks Vault's HTTP API. It keeps no token: see `VaultSession`. */
export class VaultClient {
  readonly #address: URL;
  readonly #transport: HttpTransport;
  readonly #clock: Clock;

  constructor(address: URL, transport: HttpTransport, clock: Clock) {
    this.#address = address;
    this.#transport = transport;
    this.#clock = clock;
  }

  /**
   * @param secrets are removed from errors, as the token is
   * @throws VaultError, PkiError rate-limited, or the signal's reason
   */
  async send(
    request: VaultRequest,
    token: Secret | undefined,
    signal?: AbortSignal,
    secrets: readonly string[] = [],
  ): Promise<VaultAnswer> {
    const { status, body } = await this.#exchange(request, token, signal);
    if (status >= 200 && status < 300) return new VaultAnswer(request, body);
    const reason = reasonOf(body, token === undefined ? secrets : [token.reveal(), ...secrets]);
    const error = new VaultError(request, status, `status ${status}${reason === '' ? '' : `: ${reason}`}`);
    throw status === 429 ? new PkiError('rate-limited', error.message) : error;
  }

  async #exchange(request: VaultRequest, token: Secret | undefined, signal: AbortSignal | undefined): Promise<HttpAnswer> {
    signal?.throwIfAborted();
    const deadline = new AbortController();
    const timer = this.#clock.setTimer(REQUEST_TIMEOUT_MS, () => deadline.abort());
    const either = signal === undefined ? deadline.signal : AbortSignal.any([signal, deadline.signal]);
    try {
      const first = this.#encode(request, token);
      const answer = await this.#transport(first, either);
      // A standby node that cannot forward the request names the active one.
      return REDIRECTS.has(answer.status) ? await this.#transport(redirected(first, answer), either) : answer;
    } catch (error) {
      signal?.throwIfAborted();
      throw new VaultError(
        request,
        0,
        deadline.signal.aborted ? `no answer within ${formatDuration(REQUEST_TIMEOUT_MS)}` : messageOf(error),
      );
    } finally {
      timer.cancel();
    }
  }

  #encode({ verb, path, namespace, body }: VaultRequest, token: Secret | undefined): HttpRequest {
    return {
      address: this.#address,
      method: VERBS[verb].method,
      target: `/v1/${path.split('/').map(encodeURIComponent).join('/')}${verb === 'list' ? '?list=true' : ''}`,
      headers: {
        // Vault Proxy and Vault Agent can be set to refuse requests without this header.
        'x-vault-request': 'true',
        ...(token !== undefined && { 'x-vault-token': token.reveal() }),
        ...(namespace !== '' && { 'x-vault-namespace': namespace }),
        ...(body !== undefined && { 'content-type': 'application/json' }),
      },
      body: body === undefined ? undefined : JSON.stringify(body),
    };
  }
}

function redirected(request: HttpRequest, { location }: HttpAnswer): HttpRequest {
  const url = URL.parse(location ?? '');
  const allowed = request.address.protocol === 'https:' ? ['https:'] : ['https:', 'http:'];
  if (url === null || !allowed.includes(url.protocol))
    throw new Error(`refused a redirect that does not begin with ${allowed.join(' or ')}`);
  return { ...request, address: new URL(url.origin), target: url.pathname + url.search };
}

/** Returns Vault's list of errors as one line. Any other body is left out, because an error page of a proxy may repeat the request. */
function reasonOf(body: string, secrets: readonly string[]): string {
  const json = maybeParseJson(body);
  const errors: readonly unknown[] = isObject(json) && Array.isArray(json['errors']) ? json['errors'] : [];
  const text = hideInText(errors.join('; '), secrets);
  return text
    .slice(0, MAX_REASON_LENGTH)
    .replace(/^\d+ errors? occurred:\s+\* /, '')
    .replaceAll(/\s+\* /g, '; ')
    .replaceAll(/\s+/g, ' ')
    .trim();
}
