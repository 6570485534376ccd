import { isObject } from '@lictor/base';
import { type Consistency, HTTP_TOKEN, parseDuration } from '@lictor/protocol/internal';
import type { WatchParameters } from '../watch-plan.ts';

export interface HttpHandler {
  readonly kind: 'http';
  readonly url: string;
  readonly method: string;
  readonly timeoutMs: number;
  /** The values by the header's name in lower case. */
  readonly headers: Readonly<Record<string, readonly string[]>>;
  /** Whether the endpoint's certificate is verified. */
  readonly isVerified: boolean;
}

/** The program or the HTTP endpoint that gets each change. */
export type WatchHandler = { readonly kind: 'script'; readonly words: readonly string[]; readonly shell: boolean } | HttpHandler;

export interface WatchDefinition {
  readonly parameters: WatchParameters;
  /** Empty for the agent's own datacenter. */
  readonly datacenter: string;
  readonly token: string;
  readonly consistency: Consistency;
  readonly handler: WatchHandler;
}

/** An error in a `watches` block. */
export class WatchError extends Error {
  override readonly name = 'WatchError';
}

const DEFAULT_HTTP_TIMEOUT_MS = 10_000;

/**
 * Reads one entry of `watches` (Consul's documentation, "Watches"). Fields without an effect are refused.
 * @throws WatchError with Consul's text, where Consul has one
 */
export function readWatch(entry: Readonly<Record<string, unknown>>): WatchDefinition {
  const fields = new Fields(entry);
  const type = fields.text('type');
  if (type === '') throw new WatchError('Watch type must be specified');
  const definition = {
    parameters: {
      type,
      key: fields.text('key'),
      prefix: fields.text('prefix'),
      service: fields.text('service'),
      serviceId: fields.text('service_id'),
      tags: fields.texts('tag'),
      passingOnly: fields.flag('passingonly'),
      state: fields.text('state'),
      name: fields.text('name'),
      filter: fields.text('filter'),
    },
    datacenter: fields.text('datacenter'),
    token: fields.text('token'),
    consistency: fields.flag('stale') ? ('stale' as const) : ('default' as const),
    handler: readHandler(fields),
  };
  fields.end();
  return definition;
}

function readHandler(fields: Fields): WatchHandler {
  const type = fields.text('handler_type');
  if (type === 'http') {
    if (!fields.has('http_handler_config')) throw new WatchError("Handler type 'http' requires 'http_handler_config' to be set");
    return readHttpHandler(new Fields(fields.block('http_handler_config'), 'http_handler_config.'));
  }
  if (type !== '' && type !== 'script') throw new WatchError(`Handler type '${type}' not recognized`);
  const script = fields.text('handler');
  if (fields.has('args') && script !== '') throw new WatchError('Only one watch handler allowed');
  if (script !== '') return { kind: 'script', words: [script], shell: true };
  const words = fields.texts('args');
  if (words.length === 0) throw new WatchError('Watch args must be a list of strings');
  return { kind: 'script', words, shell: false };
}

function readHttpHandler(fields: Fields): HttpHandler {
  const url = fields.text('path');
  if (!/^https?:\/\//i.test(url) || !URL.canParse(url)) throw new WatchError("Requires 'path' to be set, to an http or https URL");
  const method = fields.text('method') || 'POST';
  if (!HTTP_TOKEN.test(method)) throw new WatchError(`http_handler_config.method ${JSON.stringify(method)} is not an HTTP method`);
  const timeout = fields.text('timeout');
  const timeoutMs = timeout === '' ? DEFAULT_HTTP_TIMEOUT_MS : parseDuration(timeout);
  if (timeoutMs === undefined || timeoutMs <= 0)
    throw new WatchError(`Failed to parse timeout: ${JSON.stringify(timeout)} is not a duration such as "10s"`);
  const handler = {
    kind: 'http',
    url,
    method,
    timeoutMs,
    headers: readHeaders(fields),
    isVerified: !fields.flag('tls_skip_verify'),
  } as const;
  fields.end();
  return handler;
}

/** Reads the headers. Errors never contain their values, which may be credentials. */
function readHeaders(fields: Fields): Readonly<Record<string, readonly string[]>> {
  const source = fields.block('header');
  const headers = new Fields(source, 'http_handler_config.header.');
  return Object.fromEntries(
    Object.keys(source).map((name) => {
      const values = headers.texts(name);
      if (!HTTP_TOKEN.test(name) || values.some((value) => /[^\t\x20-\x7e\x80-\xff]/.test(value)))
        throw new WatchError(
          `http_handler_config.header.${name} cannot be sent: its name or value contains characters that are not allowed in headers`,
        );
      return [name.toLowerCase(), values];
    }),
  );
}

/** Reads the fields of a block. `end` refuses those that were not read. */
class Fields {
  readonly #source: Readonly<Record<string, unknown>>;
  readonly #path: string;
  readonly #unread: Set<string>;

  constructor(source: Readonly<Record<string, unknown>>, path = '') {
    this.#source = source;
    this.#path = path;
    this.#unread = new Set(Object.keys(source));
  }

  has(name: string): boolean {
    return this.#source[name] !== undefined;
  }

  text(name: string): string {
    const value = this.#take(name) ?? '';
    if (typeof value !== 'string') throw this.#expected(name, 'a string');
    return value;
  }

  flag(name: string): boolean {
    const value = this.#take(name) ?? false;
    if (typeof value !== 'boolean') throw this.#expected(name, 'a boolean');
    return value;
  }

  /** Reads a list of strings. A single string is a list with one item. */
  texts(name: string): readonly string[] {
    const value = this.#take(name) ?? [];
    if (typeof value === 'string') return value === '' ? [] : [value];
    if (!Array.isArray(value) || !value.every((item) => typeof item === 'string'))
      throw this.#expected(name, 'a string or a list of strings');
    return value;
  }

  /** Reads a block, which is a list with one map in HCL. */
  block(name: string): Readonly<Record<string, unknown>> {
    const value = this.#take(name) ?? {};
    const single: unknown = Array.isArray(value) && value.length === 1 ? value[0] : value;
    if (!isObject(single)) throw this.#expected(name, 'one block');
    return single as Record<string, unknown>;
  }

  /** @throws WatchError when a field was not read */
  end(): void {
    if (this.#unread.size > 0)
      throw new WatchError(`Invalid parameters: [${[...this.#unread].map((name) => this.#path + name).join(' ')}]`);
  }

  #take(name: string): unknown {
    this.#unread.delete(name);
    return this.#source[name];
  }

  #expected(name: string, what: string): WatchError {
    return new WatchError(`Expecting ${this.#path}${name} to be ${what}`);
  }
}
