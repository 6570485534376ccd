import type { RuntimeConfig } from '@lictor/config/internal';
import type { Authorizer } from '@lictor/mesh/internal';
import { type LictorError, NO_TOKEN, Secret } from '@lictor/protocol/internal';
import { badRequest } from '../errors.ts';
import type { RequestHead, RequestMessage } from '../exchange.ts';
import type { QueryString, RequestTarget } from './target.ts';

/** Per-request resources, created on first use. */
export interface RequestScope {
  createSignal(): AbortSignal;
  /** The agent's default token, for requests without a token. */
  defaultToken(): Secret;
  /** True when the answer becomes one line of an event stream, so that it must not be indented. */
  readonly isCompact?: boolean;
}

/** @throws LictorError `permission-denied` when the token lacks a permission */
export type AccessCheck = (authorizer: Authorizer) => void;

/** One matched API request. */
export class ApiRequest {
  readonly message: RequestMessage;
  readonly method: string;
  readonly target: RequestTarget;
  /** The decoded path after the route's prefix; empty when the route is an exact path. */
  readonly pathSuffix: string;
  readonly query: QueryString;
  /** The log index at which the request's writes were applied; 0 before any. */
  appliedIndex = 0;
  /** The check that the token must pass for as long as the request waits in the agent. */
  accessCheck: AccessCheck | undefined;
  /** The error with which `accessCheck` has ended the wait. */
  refusal: LictorError | undefined;
  /** The configuration in force when the request came in. */
  readonly config: RuntimeConfig;
  readonly #scope: RequestScope;
  #token: Secret | undefined;
  #signal: AbortSignal | undefined;
  #headersRead: Map<string, string> | undefined;

  constructor(
    message: RequestMessage,
    target: RequestTarget,
    pathSuffix: string,
    query: QueryString,
    config: RuntimeConfig,
    scope: RequestScope,
  ) {
    this.message = message;
    this.method = message.method ?? '';
    this.target = target;
    this.pathSuffix = pathSuffix;
    this.query = query;
    this.config = config;
    this.#scope = scope;
  }

  /** The header's value. Names are in lower case. Node joins repeated headers with `, `. */
  header(name: string): string {
    const value = headerOf(this.message, name);
    this.#headersRead?.set(name, value);
    return value;
  }

  /** Returns a map that gets every header that is read from now on, with its value. */
  recordHeaders(): ReadonlyMap<string, string> {
    return (this.#headersRead ??= new Map());
  }

  /** True when JSON is indented: for `?pretty`, and always with -dev. */
  get indent(): boolean {
    return (this.config.devMode || this.query.has('pretty')) && this.#scope.isCompact !== true;
  }

  /** Aborts when the client disconnects, the agent stops or `accessCheck` fails. It is created on first use, because most requests never wait. */
  get signal(): AbortSignal {
    this.#signal ??= this.#scope.createSignal();
    return this.#signal;
  }

  /** True for a request that may have blocked. */
  get hasWaited(): boolean {
    return this.#signal !== undefined;
  }

  /** The caller's token, in Consul's order: `?token=`, X-Consul-Token, a bearer token, the agent's default token. */
  get token(): Secret {
    this.#token ??= this.#findToken();
    return this.#token;
  }

  /** True when the request carries a token. */
  get sentToken(): boolean {
    return !readToken(this).isEmpty;
  }

  get datacenter(): string {
    return this.query.get('datacenter') || this.query.get('dc') || this.config.datacenter;
  }

  #findToken(): Secret {
    const sent = readToken(this);
    return sent.isEmpty ? this.#scope.defaultToken() : sent;
  }
}

export function headerOf({ headers }: RequestHead, name: string): string {
  const value = headers[name];
  return typeof value === 'string' ? value : '';
}

function readToken(request: ApiRequest): Secret {
  const value = request.query.get('token') || request.header('x-consul-token') || bearerToken(request.header('authorization'));
  return value === '' ? NO_TOKEN : new Secret(value);
}

function bearerToken(header: string): string {
  const match = /^bearer +([^ ]*)/i.exec(header);
  return match?.[1] ?? '';
}

/** The id or name at the end of the path. */
export function requireSuffix({ pathSuffix }: ApiRequest, what: string): string {
  if (pathSuffix === '') throw badRequest(`Missing ${what}`);
  return pathSuffix;
}
