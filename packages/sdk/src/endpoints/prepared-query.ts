import type { PreparedQuery, PreparedQueryResult, PreparedQueryTarget } from '@lictor/protocol/internal';
import { apiPath } from '../http.ts';
import type { Answer, QueryOptions, WriteOptions } from '../query.ts';
import { EndpointGroup } from './endpoint-group.ts';
import type { ApiCheckServiceNode } from './health.ts';

/**
 * The definition of a prepared query. Fields that are left out have their zero value. With a `Token` the query runs with the permissions of
 * that token, and otherwise with the caller's.
 */
export type PreparedQueryInput = Partial<Pick<PreparedQuery, 'Name' | 'Session' | 'Token' | 'DNS'>> & {
  readonly Template?: Partial<PreparedQuery['Template']>;
  readonly Service: Partial<Omit<PreparedQuery['Service'], 'Failover'>> & { readonly Failover?: PreparedQueryFailover };
};

/** Where a query looks when it finds no healthy instance: either `NearestN` and `Datacenters`, or `Targets`. */
export interface PreparedQueryFailover {
  /** The number of other datacenters to try, the nearest first. Default: 0. */
  readonly NearestN?: number;
  /** The datacenters to try after the nearest ones, in this order. Default: none. */
  readonly Datacenters?: readonly string[];
  /** The datacenters and peered clusters to try, in this order. Default: none. */
  readonly Targets?: readonly Partial<PreparedQueryTarget>[];
}

export interface ExecuteOptions extends QueryOptions {
  /** The highest number of instances to return. Default: all. */
  readonly limit?: number;
  /** Returns only instances that accept mesh connections, whatever the query says. Default: false. */
  readonly connect?: boolean;
}

export type PreparedQueryExecution = Omit<PreparedQueryResult, 'Nodes'> & { readonly Nodes: readonly ApiCheckServiceNode[] };

/** /v1/query */
export class PreparedQueryApi extends EndpointGroup {
  /** Creates a query and returns its id. */
  async create(query: PreparedQueryInput, options: WriteOptions = {}): Promise<string> {
    return (await this.http.write<{ readonly ID: string }>('POST', apiPath('query'), query, options)).ID;
  }

  /** Replaces the whole query. */
  async update(id: string, query: PreparedQueryInput, options: WriteOptions = {}): Promise<void> {
    await this.http.write('PUT', apiPath('query', id), query, options);
  }

  async delete(id: string, options: WriteOptions = {}): Promise<void> {
    await this.http.write('DELETE', apiPath('query', id), undefined, options);
  }

  list(options: QueryOptions = {}): Promise<Answer<readonly PreparedQuery[]>> {
    return this.http.list(apiPath('query'), options);
  }

  /** Returns a query; undefined when it does not exist. */
  async get(id: string, options: QueryOptions = {}): Promise<Answer<PreparedQuery | undefined>> {
    const { value, meta } = await this.http.find<readonly PreparedQuery[]>(apiPath('query', id), options);
    return { value: value?.[0], meta };
  }

  /** Executes a query by name or id. @throws ApiError with status 404 when it does not exist */
  async execute(nameOrId: string, options: ExecuteOptions = {}): Promise<Answer<PreparedQueryExecution>> {
    const { limit, connect, ...query } = options;
    const parameters = { limit, connect: connect === true ? 'true' : undefined };
    const { value, meta } = await this.http.query<Execution>(apiPath('query', nameOrId, 'execute'), { ...query, parameters });
    const { Service, DNS, Datacenter, PeerName, Failovers } = value;
    const Nodes = (value.Nodes ?? []).map((node) => ({ ...node, Checks: node.Checks ?? [] }));
    return { value: { Service, Nodes, DNS, Datacenter, PeerName: PeerName ?? '', Failovers }, meta };
  }

  /** Returns the query that would be executed, with its template rendered. @throws ApiError with status 404 when it does not exist */
  async explain(nameOrId: string, options: QueryOptions = {}): Promise<Answer<PreparedQuery>> {
    const path = apiPath('query', nameOrId, 'explain');
    const { value, meta } = await this.http.query<{ readonly Query: PreparedQuery }>(path, options);
    return { value: value.Query, meta };
  }
}

/** Consul returns empty lists as null. */
type Execution = Omit<PreparedQueryExecution, 'Nodes' | 'PeerName'> & {
  readonly Nodes: readonly (Omit<ApiCheckServiceNode, 'Checks'> & { readonly Checks: ApiCheckServiceNode['Checks'] | null })[] | null;
  /** Consul before 1.13 does not send this field. */
  readonly PeerName?: string;
};
