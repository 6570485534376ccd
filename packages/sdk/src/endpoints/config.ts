import type { ConfigEntry, ConfigEntryChange, DiscoveryChain } from '@lictor/protocol';
import { apiPath, type HttpClient } from '../http.ts';
import type { Answer, QueryOptions, WriteOptions } from '../query.ts';

export type ConfigEntryInput = Readonly<Record<string, unknown>> & { readonly Kind: string; readonly Name?: string };

/** /v1/config */
export class ConfigApi {
  readonly #http: HttpClient;

  constructor(http: HttpClient) {
    this.#http = http;
  }

  get(kind: string, name: string, options: QueryOptions = {}): Promise<Answer<ConfigEntry>> {
    return this.#http.query(apiPath('config', kind, name), options);
  }

  list(kind: string, options: QueryOptions = {}): Promise<Answer<readonly ConfigEntry[]>> {
    return this.#http.list(apiPath('config', kind), options);
  }

  /** Writes an entry. Returns false when `cas` does not match the entry's ModifyIndex. */
  set(entry: ConfigEntryInput, options: WriteOptions & { readonly cas?: number } = {}): Promise<boolean> {
    return this.#http.write('PUT', apiPath('config'), entry, { ...options, parameters: { cas: options.cas } });
  }

  /** Writes all entries or none, and returns the changes. With `plan` the entries are only checked. Only Lictor has this endpoint. */
  apply(
    entries: readonly ConfigEntryInput[],
    options: WriteOptions & { readonly plan?: boolean } = {},
  ): Promise<readonly ConfigEntryChange[]> {
    return this.#http.write('PUT', apiPath('config-batch'), entries, {
      ...options,
      parameters: { plan: options.plan ? 'true' : undefined },
    });
  }

  /**
   * Returns the discovery chain to which the router, splitters and resolvers of a service compile, as proxies in `compileDatacenter` get
   * it. Blocks with `index`.
   */
  async discoveryChain(
    service: string,
    options: QueryOptions & { readonly compileDatacenter?: string } = {},
  ): Promise<Answer<DiscoveryChain>> {
    const parameters = { 'compile-dc': options.compileDatacenter };
    const { value, meta } = await this.#http.query<{ readonly Chain: DiscoveryChain }>(apiPath('discovery-chain', service), {
      ...options,
      parameters,
    });
    return { value: value.Chain, meta };
  }

  async delete(kind: string, name: string, options: WriteOptions & { readonly cas?: number } = {}): Promise<boolean> {
    const { text } = await this.#http.text('DELETE', apiPath('config', kind, name), { ...options, parameters: { cas: options.cas } });
    return options.cas === undefined || text.includes('true');
  }
}
