import { Buffer } from 'node:buffer';
import type { KvEntry } from '@lictor/protocol/internal';
import { ConfigurationError } from '../errors.ts';
import { keyPath, type Parameters } from '../http.ts';
import type { Answer, QueryOptions, WriteOptions } from '../query.ts';
import { EndpointGroup } from './endpoint-group.ts';

export interface KvPutOptions extends WriteOptions {
  /** An unsigned 64-bit integer that is stored with the value, and has no meaning for the store. Default: 0. */
  readonly flags?: number | bigint;
  /** Writes only if the key's ModifyIndex equals this number, or with 0 only if the key does not exist. Default: no condition. */
  readonly cas?: number;
  /** Writes only if the session with this ID can acquire the key's lock, and acquires it. Default: the lock stays as it is. */
  readonly acquire?: string;
  /** Writes only if the session with this ID holds the key's lock, and releases it. Default: the lock stays as it is. */
  readonly release?: string;
}

export interface KvDeleteOptions extends WriteOptions {
  /** Deletes every key that starts with the given one. Default: false. */
  readonly recurse?: boolean;
  /** Deletes only if the key's ModifyIndex equals this number. Default: no condition. */
  readonly cas?: number;
}

type WireEntry = Omit<KvEntry, 'Value'> & { readonly Value: string | null };

/** /v1/kv */
export class KvApi extends EndpointGroup {
  async get(key: string, options: QueryOptions = {}): Promise<Answer<KvEntry | undefined>> {
    const { value, meta } = await this.http.find<readonly WireEntry[]>(keyPath(key), options);
    const entry = value?.[0];
    return { value: entry === undefined ? undefined : decodeEntry(entry), meta };
  }

  /** Returns a key's value as UTF-8 text, or undefined when the key does not exist. */
  async getText(key: string, options: QueryOptions = {}): Promise<Answer<string | undefined>> {
    const { value: entry, meta } = await this.get(key, options);
    return { value: entry && new TextDecoder().decode(entry.Value), meta };
  }

  /**
   * Returns a key's value parsed as JSON, or undefined when the key does not exist. Nothing checks that the value is a `T`.
   * @throws SyntaxError when the value is not JSON
   */
  async getJson<T = unknown>(key: string, options: QueryOptions = {}): Promise<Answer<T | undefined>> {
    const { value: text, meta } = await this.getText(key, options);
    try {
      return { value: text === undefined ? undefined : (JSON.parse(text) as T), meta };
    } catch {
      // The parser's own error quotes the value, which may be a secret.
      throw new SyntaxError(`the value of the key ${JSON.stringify(key)} is not JSON`);
    }
  }

  /** Returns the entries whose key starts with `prefix`, sorted by key. */
  async list(prefix: string, options: QueryOptions = {}): Promise<Answer<readonly KvEntry[]>> {
    const { value, meta } = await this.http.find<readonly WireEntry[]>(keyPath(prefix), { ...options, parameters: { recurse: '' } });
    return { value: (value ?? []).map(decodeEntry), meta };
  }

  /** Returns the keys that start with `prefix`, truncated after the first `separator` that follows it. */
  async keys(prefix: string, separator = '', options: QueryOptions = {}): Promise<Answer<readonly string[]>> {
    const parameters = { keys: '', ...(separator === '' ? {} : { separator }) };
    const { value, meta } = await this.http.find<readonly string[]>(keyPath(prefix), { ...options, parameters });
    return { value: value ?? [], meta };
  }

  /**
   * Writes a value. Returns false when a condition (`cas`, `acquire` or `release`) was not met.
   *
   * @throws ConfigurationError for a key that begins with a slash, which no Consul client could read
   */
  async put(key: string, value: string | Uint8Array, options: KvPutOptions = {}): Promise<boolean> {
    if (key.startsWith('/')) throw new ConfigurationError(`Invalid key. Key must not begin with a '/': ${key}`);
    const { flags, cas, acquire, release } = options;
    const parameters = { flags: flags === undefined || flags === 0 ? undefined : String(flags), cas, acquire, release };
    return this.#send('PUT', key, options, parameters, value);
  }

  /** Writes a value as JSON, like `put`. @throws ConfigurationError for a value that has no JSON, such as undefined */
  async putJson(key: string, value: unknown, options: KvPutOptions = {}): Promise<boolean> {
    const text = JSON.stringify(value) as string | undefined;
    if (text === undefined) throw new ConfigurationError(`the value for the key ${JSON.stringify(key)} has no JSON form`);
    return this.put(key, text, options);
  }

  delete(key: string, options: KvDeleteOptions = {}): Promise<boolean> {
    return this.#send('DELETE', key, options, { cas: options.cas, recurse: options.recurse ? '' : undefined });
  }

  async #send(
    method: 'PUT' | 'DELETE',
    key: string,
    options: WriteOptions,
    parameters: Parameters,
    body?: string | Uint8Array,
  ): Promise<boolean> {
    const { text } = await this.http.text(method, keyPath(key), {
      ...options,
      parameters,
      ...(body === undefined ? {} : { body, contentType: 'application/octet-stream' }),
    });
    return text.includes('true');
  }
}

function decodeEntry(entry: WireEntry): KvEntry {
  return { ...entry, Value: Buffer.from(entry.Value ?? '', 'base64'), Session: entry.Session ?? '' };
}
