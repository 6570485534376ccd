import type {
  ConnectProxyConfig,
  DeregisterRequest,
  HealthCheck,
  Node,
  RegisterRequest,
  ServiceAddress,
  ServiceKind,
  Weights,
} from '@lictor/protocol/internal';
import { apiPath } from '../http.ts';
import type { Answer, QueryOptions, WriteOptions } from '../query.ts';
import type { AgentService } from './agent-types.ts';
import { EndpointGroup, type InJson } from './endpoint-group.ts';

/** One service instance as /v1/catalog/service returns it, in one object with its node. */
export interface CatalogService {
  /** The node's id. */
  readonly ID: string;
  readonly Node: string;
  readonly Address: string;
  readonly Datacenter: string;
  readonly TaggedAddresses: Readonly<Record<string, string>> | null;
  readonly NodeMeta: Readonly<Record<string, string>> | null;
  readonly ServiceKind?: ServiceKind;
  readonly ServiceID: string;
  readonly ServiceName: string;
  readonly ServiceTags: readonly string[] | null;
  readonly ServiceAddress: string;
  readonly ServiceTaggedAddresses?: Readonly<Record<string, ServiceAddress>>;
  readonly ServiceWeights: Weights;
  readonly ServiceMeta: Readonly<Record<string, string>> | null;
  readonly ServicePort: number;
  readonly ServiceSocketPath: string;
  readonly ServiceEnableTagOverride: boolean;
  readonly ServiceProxy: ConnectProxyConfig;
  readonly ServiceConnect: { readonly Native?: boolean };
  readonly CreateIndex: number;
  readonly ModifyIndex: number;
}

export interface CatalogNode {
  readonly Node: Node;
  /** Services by their id. */
  readonly Services: Readonly<Record<string, AgentService>>;
}

/** A registration. The agent sets defaults for the fields that are left out. */
export type Registration = Partial<Omit<RegisterRequest, 'Service' | 'Check' | 'Checks'>> & {
  readonly Service?: Partial<NonNullable<RegisterRequest['Service']>>;
  readonly Check?: RegistrationCheck;
  readonly Checks?: readonly RegistrationCheck[];
};
export type RegistrationCheck = Partial<InJson<HealthCheck, { readonly Definition: Readonly<Record<string, unknown>> }>>;

/** /v1/catalog */
export class CatalogApi extends EndpointGroup {
  async datacenters(options: QueryOptions = {}): Promise<readonly string[]> {
    return (await this.http.list<string>(apiPath('catalog', 'datacenters'), options)).value;
  }

  nodes(options: QueryOptions = {}): Promise<Answer<readonly Node[]>> {
    return this.http.list(apiPath('catalog', 'nodes'), options);
  }

  /** Returns the tags of each service by its name. */
  services(options: QueryOptions = {}): Promise<Answer<Readonly<Record<string, readonly string[]>>>> {
    return this.http.query(apiPath('catalog', 'services'), options);
  }

  service(name: string, options: QueryOptions & { readonly tag?: string } = {}): Promise<Answer<readonly CatalogService[]>> {
    return this.http.list(apiPath('catalog', 'service', name), { ...options, parameters: { tag: options.tag } });
  }

  /** Returns the instances that accept mesh connections for a service: its sidecars and native instances. */
  connect(name: string, options: QueryOptions & { readonly tag?: string } = {}): Promise<Answer<readonly CatalogService[]>> {
    return this.http.list(apiPath('catalog', 'connect', name), { ...options, parameters: { tag: options.tag } });
  }

  /** Returns a node by name or id; null when it does not exist. */
  node(name: string, options: QueryOptions = {}): Promise<Answer<CatalogNode | null>> {
    return this.http.query(apiPath('catalog', 'node', name), options);
  }

  /** Like `node`, but returns the services as a list, and supports `mergeCentralConfig`. */
  nodeServices(
    name: string,
    options: QueryOptions = {},
  ): Promise<Answer<{ readonly Node: Node | null; readonly Services: readonly AgentService[] | null } | null>> {
    return this.http.query(apiPath('catalog', 'node-services', name), options);
  }

  async register(registration: Registration, options: WriteOptions = {}): Promise<void> {
    await this.http.text('PUT', apiPath('catalog', 'register'), { ...options, body: JSON.stringify(registration) });
  }

  async deregister(request: Partial<DeregisterRequest>, options: WriteOptions = {}): Promise<void> {
    await this.http.text('PUT', apiPath('catalog', 'deregister'), { ...options, body: JSON.stringify(request) });
  }
}
