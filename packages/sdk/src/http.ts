import { Buffer } from 'node:buffer';
import type { Readable } from 'node:stream';
import type { Clock } from '@lictor/base';
import type { Secret } from '@lictor/protocol/internal';
import type { Address } from './address.ts';
import { ApiError, TransportError } from './errors.ts';
import { parseJson, stringifyJson } from './json.ts';
import {
  type Answer,
  APPLIED_INDEX_HEADER,
  applyQueryOptions,
  applyWriteOptions,
  parseQueryMeta,
  type QueryMeta,
  type QueryOptions,
  TOKEN_SOURCE_HEADER,
  type TokenSource,
  type WriteOptions,
} from './query.ts';
import { asTransportError, type HttpRequest, type HttpResponse, type Method, type Transport } from './transport.ts';

/** Query parameters of one endpoint. Undefined ones are omitted, and lists become repeated parameters. */
export type Parameters = Readonly<Record<string, string | number | boolean | readonly string[] | undefined>>;
export type RequestBody = string | Uint8Array | Readable;

/** The validated form of `ClientConfig`, which describes the members. */
export interface HttpClientConfig {
  readonly address: Address;
  readonly transport: Transport;
  readonly clock: Clock;
  readonly token?: Secret;
  readonly tokenSource?: TokenSource | undefined;
  readonly datacenter?: string;
  readonly namespace?: string;
  readonly partition?: string;
  readonly basicAuth?: Secret;
  readonly readYourWrites?: boolean;
  readonly maxResponseBytes: number;
}

/** The options of a request through `client.http`. */
export interface RequestOptions extends QueryOptions {
  /** Further query parameters. Undefined values are omitted, and a list repeats its parameter. Default: none. */
  readonly parameters?: Parameters;
  /** The body of the request. Default: none. */
  readonly body?: RequestBody;
  /** The media type of `body`. Default: `application/json`. */
  readonly contentType?: string;
}

/** The body of a response as text, with its metadata. */
export interface TextAnswer {
  readonly text: string;
  readonly meta: QueryMeta;
}

const MAX_ERROR_BYTES = 1024 * 1024;
/**
 * The time that a blocking query may take beyond its wait time, for the network and a busy server. The server also adds up to a sixteenth
 * of the wait time as jitter (Consul's documentation of blocking queries).
 */
const DEADLINE_SLACK_MS = 15_000;
const DEFAULT_WAIT_MS = 300_000;

/** Sends requests to one agent and reads its responses. The endpoint groups are thin layers over it. */
export class HttpClient {
  readonly #config: HttpClientConfig;
  /** The indexes of this client's writes; undefined without `readYourWrites`. */
  readonly #applied: AppliedIndexes | undefined;

  constructor(config: HttpClientConfig) {
    this.#config = config;
    this.#applied = config.readYourWrites ? new AppliedIndexes() : undefined;
  }

  get clock(): Clock {
    return this.#config.clock;
  }

  /** Reads JSON, whose shape is not checked because the agent is trusted. @throws ApiError | TransportError */
  async query<T>(path: string, options: RequestOptions = {}): Promise<Answer<T>> {
    const { text, meta } = await this.text('GET', path, options);
    return { value: parseAnswer(text) as T, meta };
  }

  /** Reads a list, as `query` does. Consul returns some empty lists as null. */
  async list<T>(path: string, options: RequestOptions = {}): Promise<Answer<readonly T[]>> {
    const { value, meta } = await this.query<readonly T[] | null>(path, options);
    return { value: value ?? [], meta };
  }

  /** Reads as `query` does, and returns undefined for status 404. */
  async find<T>(path: string, options: RequestOptions = {}, method: Method = 'GET'): Promise<Answer<T | undefined>> {
    const response = await this.stream(method, path, options);
    const text = await this.#read(response, response.status === 404 ? [404] : [200]);
    return { value: response.status === 404 ? undefined : (parseAnswer(text) as T), meta: metaOf(response) };
  }

  /** Sends `body` as JSON, and returns the response's JSON, or undefined for an empty response. */
  async write<T>(
    method: Method,
    path: string,
    body?: unknown,
    options: WriteOptions & Pick<RequestOptions, 'parameters'> = {},
  ): Promise<T> {
    const { text } = await this.text(method, path, { ...options, ...(body === undefined ? {} : { body: stringifyJson(body) }) });
    return (text.trim() === '' ? undefined : parseAnswer(text)) as T;
  }

  /** Sends any request that must succeed with status 200 or 204, and returns the response's text. */
  async text(method: Method, path: string, options: RequestOptions = {}): Promise<TextAnswer> {
    const response = await this.stream(method, path, options);
    return { text: await this.#read(response, [200, 204]), meta: metaOf(response) };
  }

  /** Returns the response as a stream, whatever its status. The caller must consume or destroy the body. */
  async stream(method: Method, path: string, options: RequestOptions = {}): Promise<HttpResponse> {
    const datacenter = options.datacenter || this.#config.datacenter;
    const request = this.#request(method, path, { ...this.#applied?.optionsFor(datacenter), ...options });
    const response = await (options.index || options.hash ? this.#sendBlocking(request, options) : this.#config.transport.send(request));
    this.#applied?.note(response, datacenter);
    response.body.once('error', () => undefined);
    return response;
  }

  /** Returns the body of a successful response. @throws ApiError for any other status */
  async expectOk(response: HttpResponse): Promise<Readable> {
    if (response.status === 200) return response.body;
    throw new ApiError(
      response.status,
      (await readText(response.body, MAX_ERROR_BYTES)).trim(),
      response.header(TOKEN_SOURCE_HEADER),
      response.header('x-lictor-error-code'),
    );
  }

  async #read(response: HttpResponse, accepted: readonly number[]): Promise<string> {
    if (!accepted.includes(response.status)) await this.expectOk(response);
    try {
      return await readText(response.body, this.#config.maxResponseBytes);
    } catch (error) {
      throw asTransportError(error, { method: 'GET', path: '/', headers: {} }, this.#config.address);
    }
  }

  #request(method: Method, path: string, options: RequestOptions): HttpRequest {
    const { address, token, tokenSource, datacenter, namespace, partition, basicAuth } = this.#config;
    const query = new URLSearchParams();
    const headers: Record<string, string> = {};
    applyWriteOptions({ ...(datacenter === undefined ? {} : { datacenter }), ...(token === undefined ? {} : { token }) }, query, headers);
    applyQueryOptions(options, query, headers);
    const usesClientToken = options.token === undefined || options.token.isEmpty;
    if (tokenSource !== undefined && usesClientToken) headers[TOKEN_SOURCE_HEADER] = tokenSource;
    applyParameters({ ns: namespace, partition, ...options.parameters }, query);
    if (options.body !== undefined) headers['content-type'] = options.contentType ?? 'application/json';
    // Node sets the content length itself, except for DELETE.
    if (typeof options.body === 'string' || options.body instanceof Uint8Array)
      headers['content-length'] = String(Buffer.byteLength(options.body));
    if (basicAuth !== undefined) headers.authorization = `Basic ${Buffer.from(basicAuth.reveal()).toString('base64')}`;
    query.sort();
    const { signal } = options;
    return {
      method,
      path: `${address.pathPrefix}${path}${query.size > 0 ? `?${query.toString()}` : ''}`,
      headers,
      ...(options.body === undefined ? {} : { body: options.body }),
      ...(signal === undefined ? {} : { signal }),
    };
  }

  /** Sends a blocking query, and aborts it when it overruns its wait time, because its connection must then be dead. */
  async #sendBlocking(request: HttpRequest, options: QueryOptions): Promise<HttpResponse> {
    const waitMs = options.waitMs || DEFAULT_WAIT_MS;
    const deadline = new AbortController();
    const timer = this.#config.clock.setTimer(waitMs + waitMs / 16 + DEADLINE_SLACK_MS, () => {
      deadline.abort(new TransportError('deadline', 'context deadline exceeded'));
    });
    const signal = request.signal === undefined ? deadline.signal : AbortSignal.any([request.signal, deadline.signal]);
    try {
      const response = await this.#config.transport.send({ ...request, signal });
      response.body.once('close', () => timer.cancel());
      return response;
    } catch (error) {
      timer.cancel();
      throw error;
    }
  }
}

/** Keeps the highest log index that one client has written, by datacenter, because each datacenter has its own log. */
class AppliedIndexes {
  readonly #highest = new Map<string, number>();

  /** Returns the options that make a read wait for the client's writes. A request's own options take precedence over them. */
  optionsFor(datacenter = ''): Pick<QueryOptions, 'appliedIndex'> {
    const appliedIndex = this.#highest.get(datacenter);
    return appliedIndex === undefined ? {} : { appliedIndex };
  }

  note(response: HttpResponse, datacenter = ''): void {
    const text = response.header(APPLIED_INDEX_HEADER);
    const index = Number(text);
    if (!/^\d{1,16}$/.test(text) || index <= (this.#highest.get(datacenter) ?? 0)) return;
    this.#highest.set(datacenter, index);
  }
}

/** Joins escaped segments to a path under `/v1/`, so that a name with a slash stays one segment. */
export function apiPath(...segments: readonly string[]): string {
  return `/v1/${segments.map(escapeSegment).join('/')}`;
}

/** Returns the path of a key. Its slashes are kept, except for a leading one: the path would have two slashes in a row. */
export function keyPath(key: string): string {
  const path = key.split('/').map(escapeSegment).join('/');
  return `/v1/kv/${path.replace(/^\//, '%2F')}`;
}

function escapeSegment(segment: string): string {
  return encodeURIComponent(segment.toWellFormed());
}

function applyParameters(parameters: Parameters, query: URLSearchParams): void {
  for (const [name, value] of Object.entries(parameters)) {
    if (value === undefined) continue;
    if (typeof value === 'object') for (const item of value) query.append(name, item);
    else query.set(name, String(value));
  }
}

function metaOf(response: HttpResponse): QueryMeta {
  return parseQueryMeta((name) => response.header(name));
}

async function readText(body: Readable, limitBytes: number): Promise<string> {
  const chunks: Uint8Array[] = [];
  let lengthBytes = 0;
  for await (const chunk of body as AsyncIterable<Uint8Array>) {
    lengthBytes += chunk.length;
    if (lengthBytes > limitBytes) throw new TransportError('too-large', `response is longer than ${limitBytes} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks, lengthBytes).toString('utf8');
}

/** @throws SyntaxError with the beginning of the text, which often shows that another server or a gateway has answered */
function parseAnswer(text: string): unknown {
  try {
    return parseJson(text);
  } catch (error) {
    const start = JSON.stringify(text.length > 60 ? `${text.slice(0, 60)}...` : text);
    throw new SyntaxError(`the answer is no JSON, so it is not that of an agent's HTTP API: ${start}`, { cause: error });
  }
}
