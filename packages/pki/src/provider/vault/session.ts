import { type Backoff, backoffMs, shareCalls, type Timer } from '@lictor/base';
import { Secret } from '@lictor/protocol/internal';
import { type AuthMethod, type LoginParams, type LoginSource, SECRET_LOGIN_PARAMS } from './auth-method.ts';
import { hasStatus, policyFor, type VaultAnswer, type VaultClient, VaultError, type VaultRequest } from './client.ts';
import type { VaultCaConfig } from './config.ts';
import type { StsSigner, VaultDependencies } from './ports.ts';

type LoginDependencies = Pick<VaultDependencies, 'readCredential' | 'signStsRequest'>;

interface Lease {
  /** The time that is left; 0 for a token that never expires. */
  readonly ttlMs: number;
  /** The time that a renewal asks for. */
  readonly fullTtlMs: number;
  readonly isRenewable: boolean;
}

const RETRY_BACKOFF: Backoff = { firstMs: 1000, maxMs: 30_000 };
const MIN_PAUSE_MS = 500;
const BAD_TOKEN = 'Vault does not accept the token: it has expired, was revoked, or may not read auth/token/lookup-self';

/**
 * Sends requests with a token that it keeps valid.
 *
 * 1. A token is renewed when half of its time has passed. Failures are retried with growing pauses.
 * 2. With an auth method, a login replaces a token that cannot be renewed for its full time, or that Vault no longer accepts.
 * 3. One login runs at a time, and all requests that need it share it.
 */
export class VaultSession {
  readonly #client: VaultClient;
  readonly #deps: VaultDependencies;
  readonly #namespace: string;
  readonly #authMethod: AuthMethod | undefined;
  readonly #stopped = new AbortController();
  #token: Secret;
  readonly #logIn = shareCalls((method: AuthMethod) => this.#sendLogin(method));
  #timer: Timer | undefined;

  constructor(client: VaultClient, { credentials, namespace }: VaultCaConfig, deps: VaultDependencies) {
    this.#client = client;
    this.#deps = deps;
    this.#namespace = namespace;
    this.#authMethod = credentials instanceof Secret ? undefined : credentials;
    this.#token = credentials instanceof Secret ? credentials : new Secret('');
  }

  /** Logs in or checks the configured token, and begins to renew it. */
  async start(signal?: AbortSignal): Promise<void> {
    if (this.#authMethod !== undefined) return this.#logIn(this.#authMethod);
    const answer = await this.send(this.#lookupRequest(), signal);
    const ttlMs = millisecondsOf(answer.at('data', 'ttl'));
    const fullTtlMs = Math.max(ttlMs, millisecondsOf(answer.at('data', 'creation_ttl')));
    this.#keep({ ttlMs, fullTtlMs, isRenewable: answer.at('data', 'renewable') === true });
  }

  /** @throws VaultError, which names the missing rule when a policy is the cause; PkiError rate-limited */
  async send(request: VaultRequest, signal?: AbortSignal): Promise<VaultAnswer> {
    const token = this.#token;
    const answer = await this.#sendIfAccepted(request, token, signal);
    if (answer !== undefined) return answer;
    if (this.#authMethod === undefined) throw new VaultError(request, 401, BAD_TOKEN);
    if (this.#token === token) await this.#logIn(this.#authMethod);
    const repeated = await this.#sendIfAccepted(request, this.#token, signal);
    if (repeated === undefined) throw new VaultError(request, 401, BAD_TOKEN);
    return repeated;
  }

  stop(): void {
    this.#stopped.abort();
    this.#timer?.cancel();
  }

  /** Returns undefined for a token that is no longer valid. Vault answers 403 both to that and to a missing rule, so a lookup decides. */
  async #sendIfAccepted(request: VaultRequest, token: Secret, signal: AbortSignal | undefined): Promise<VaultAnswer | undefined> {
    const sendIfAllowed = (sent: VaultRequest): Promise<VaultAnswer | undefined> =>
      this.#client.send(sent, token, signal).catch((error: unknown) => {
        if (hasStatus(error, 403)) return undefined;
        throw error;
      });
    const answer = await sendIfAllowed(request);
    if (answer !== undefined || (await sendIfAllowed(this.#lookupRequest())) === undefined) return answer;
    throw new VaultError(request, 403, `permission denied: the token's policy in Vault needs ${policyFor(request)}`);
  }

  #lookupRequest(): VaultRequest {
    return { verb: 'read', path: 'auth/token/lookup-self', namespace: this.#namespace };
  }

  async #sendLogin({ loginPath, source }: AuthMethod): Promise<void> {
    const body = await loginBodyOf(source, this.#deps);
    const secrets = SECRET_LOGIN_PARAMS.map((name) => body[name]).filter(
      (value): value is string => typeof value === 'string' && value !== '',
    );
    const request: VaultRequest = { verb: 'write', path: loginPath, namespace: this.#namespace, body };
    const answer = await this.#client.send(request, undefined, this.#stopped.signal, secrets);
    this.#token = new Secret(answer.textAt('auth', 'client_token'));
    const ttlMs = millisecondsOf(answer.at('auth', 'lease_duration'));
    this.#deps.logger.info('logged in to Vault', { path: loginPath, ttl_seconds: ttlMs / 1000 });
    this.#keep({ ttlMs, fullTtlMs: ttlMs, isRenewable: answer.at('auth', 'renewable') === true });
  }

  #keep(lease: Lease): void {
    this.#timer?.cancel();
    if (lease.ttlMs === 0) return;
    if (lease.isRenewable || this.#authMethod !== undefined) this.#schedule(lease.ttlMs / 2, lease, 0);
    else this.#warnOfExpiry(lease.ttlMs);
  }

  #schedule(delayMs: number, lease: Lease, failures: number): void {
    this.#timer?.cancel();
    if (this.#stopped.signal.aborted) return;
    this.#timer = this.#deps.clock.setTimer(Math.max(MIN_PAUSE_MS, delayMs), () => void this.#refresh(lease, failures));
  }

  async #refresh(lease: Lease, failures: number): Promise<void> {
    const token = this.#token;
    try {
      if (this.#authMethod !== undefined && !lease.isRenewable) await this.#logIn(this.#authMethod);
      else await this.#renew(lease, token);
    } catch (error) {
      if (this.#stopped.signal.aborted || this.#token !== token) return;
      this.#deps.logger.error('failed to renew the Vault token', { error });
      // A configured token that Vault has dropped never becomes valid again.
      if (this.#authMethod === undefined && hasStatus(error, 401)) return;
      const isRefused = this.#authMethod !== undefined && hasStatus(error, 400, 403);
      const pauseMs = backoffMs(RETRY_BACKOFF, failures + 1, this.#deps.random);
      this.#schedule(pauseMs, isRefused ? { ...lease, isRenewable: false } : lease, failures + 1);
    }
  }

  async #renew({ fullTtlMs }: Lease, token: Secret): Promise<void> {
    const body = { increment: fullTtlMs / 1000 };
    const answer = await this.send(
      { verb: 'write', path: 'auth/token/renew-self', namespace: this.#namespace, body },
      this.#stopped.signal,
    );
    // A login in the meantime has scheduled the renewal of its own token.
    if (this.#token !== token) return;
    const ttlMs = Math.max(MIN_PAUSE_MS, millisecondsOf(answer.at('auth', 'lease_duration')));
    this.#deps.logger.debug('renewed the Vault token', { ttl_seconds: ttlMs / 1000 });
    // Vault grants less than was asked for when the token reaches its maximum lifetime.
    const isCapped = ttlMs < fullTtlMs;
    if (isCapped && this.#authMethod === undefined) this.#warnOfExpiry(ttlMs);
    this.#keep({ ttlMs, fullTtlMs, isRenewable: !isCapped || this.#authMethod === undefined });
  }

  #warnOfExpiry(ttlMs: number): void {
    this.#deps.logger.warn('the Vault token cannot be renewed beyond its expiry, after which no certificate is signed', {
      expiration: new Date(this.#deps.clock.now() + ttlMs).toISOString(),
      suggested_action: 'configure a periodic token or an auth method',
    });
  }
}

function millisecondsOf(seconds: unknown): number {
  return typeof seconds === 'number' && seconds > 0 ? seconds * 1000 : 0;
}

/** Returns the body of a login request. @throws Error when a file or the cloud's credentials cannot be read */
async function loginBodyOf(source: LoginSource, deps: LoginDependencies): Promise<LoginParams> {
  const read = async (file: string): Promise<string> => (await deps.readCredential(file)).trim();
  switch (source.kind) {
    case 'given':
      return source.params;
    case 'jwt-file':
      return { role: source.role, jwt: await read(source.file) };
    case 'approle-files': {
      // A role may be bound to addresses instead of a secret ID.
      const secretId = source.secretIdFile === '' ? '' : await read(source.secretIdFile);
      return { role_id: await read(source.roleIdFile), ...(secretId !== '' && { secret_id: secretId }) };
    }
    case 'aws':
      return awsLoginBody(source.params, deps.signStsRequest);
  }
}

async function awsLoginBody(params: Readonly<Record<string, string>>, sign: StsSigner): Promise<LoginParams> {
  const { role = '', header_value: serverId = '' } = params;
  const { method, url, headers, body } = await sign(params, serverId === '' ? {} : { 'X-Vault-AWS-IAM-Server-ID': serverId });
  return {
    ...(role !== '' && { role }),
    iam_http_request_method: method,
    iam_request_url: base64(url),
    iam_request_headers: base64(JSON.stringify(headers)),
    iam_request_body: base64(body),
  };
}

function base64(text: string): string {
  return Buffer.from(text).toString('base64');
}
