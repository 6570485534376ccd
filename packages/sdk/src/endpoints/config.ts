import type { TypedConfigEntry } from '@lictor/mesh/internal';
import type { ConfigEntry, ConfigEntryChange, ConfigEntryKind, DiscoveryChain } from '@lictor/protocol/internal';
import { apiPath } from '../http.ts';
import type { Answer, QueryOptions, WriteOptions } from '../query.ts';
import { EndpointGroup } from './endpoint-group.ts';

/** A config entry whose fields only the agent checks. `TypedConfigEntry` has the fields of each kind. */
export type ConfigEntryInput = Readonly<Record<string, unknown>> & { readonly Kind: string; readonly Name?: string };

/** /v1/config */
export class ConfigApi extends EndpointGroup {
  /** @throws ApiError with the status 404 when the entry does not exist */
  get(kind: string, name: string, options: QueryOptions = {}): Promise<Answer<ConfigEntry>> {
    return this.http.query(apiPath('config', kind, name), options);
  }

  /** Reads as `get` does, but the value is undefined when the entry does not exist, so that `watch` can wait for it. */
  find(kind: ConfigEntryKind, name: string, options: QueryOptions = {}): Promise<Answer<ConfigEntry | undefined>> {
    return this.http.find(apiPath('config', kind, name), options);
  }

  list(kind: string, options: QueryOptions = {}): Promise<Answer<readonly ConfigEntry[]>> {
    return this.http.list(apiPath('config', kind), options);
  }

  /** Writes an entry whose kind and fields the compiler checks. Returns false when `cas` does not match the entry's ModifyIndex. */
  write(entry: TypedConfigEntry, options: WriteOptions & { readonly cas?: number } = {}): Promise<boolean> {
    return this.set(entry, options);
  }

  /** Like `write`, for an entry without such a type: one from a file, in snake_case, or with fields of Consul Enterprise. */
  set(entry: ConfigEntryInput, options: WriteOptions & { readonly cas?: number } = {}): Promise<boolean> {
    return this.http.write('PUT', apiPath('config'), entry, { ...options, parameters: { cas: options.cas } });
  }

  /** Writes all entries or none, and returns the changes. With `plan` the entries are only checked. Only Lictor has this endpoint. */
  apply(
    entries: readonly ConfigEntryInput[],
    options: WriteOptions & { readonly plan?: boolean } = {},
  ): Promise<readonly ConfigEntryChange[]> {
    return this.http.write('PUT', apiPath('config-batch'), entries, {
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
    const { value, meta } = await this.http.query<{ readonly Chain: DiscoveryChain }>(apiPath('discovery-chain', service), {
      ...options,
      parameters,
    });
    return { value: value.Chain, meta };
  }

  async delete(kind: string, name: string, options: WriteOptions & { readonly cas?: number } = {}): Promise<boolean> {
    const { text } = await this.http.text('DELETE', apiPath('config', kind, name), { ...options, parameters: { cas: options.cas } });
    return options.cas === undefined || text.includes('true');
  }
}
