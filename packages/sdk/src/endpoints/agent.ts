import type { Readable } from 'node:stream';
import type {
  CaRoots,
  ConnectAuthorizeRequest,
  DoctorReport,
  IssuedCert,
  ProxyReport,
  ProxySnapshot,
  ProxySnapshotRequest,
} from '@lictor/protocol/internal';
import { apiPath, type Parameters } from '../http.ts';
import { followProxySnapshots } from '../proxy-snapshots.ts';
import type { Answer, QueryOptions, WriteOptions } from '../query.ts';
import type {
  AgentMember,
  AgentSelf,
  AgentService,
  ApiHealthCheck,
  Authorization,
  CheckRegistration,
  ServiceRegistration,
} from './agent-types.ts';
import { EndpointGroup } from './endpoint-group.ts';

export interface MembersOptions extends QueryOptions {
  /** Lists the WAN pool, which only a server can answer. Default: false, which lists the LAN pool. */
  readonly wan?: boolean;
  /** The network segment of Consul Enterprise to list, or `_all`. Default: the agent's own. */
  readonly segment?: string;
}

/** The tokens that an agent uses for its own requests. */
export type AgentTokenKind = 'default' | 'agent' | 'agent_recovery' | 'replication' | 'config_file_service_registration' | 'dns';

/** /v1/agent */
export class AgentApi extends EndpointGroup {
  async self(options: QueryOptions = {}): Promise<AgentSelf> {
    return (await this.http.query<AgentSelf>(apiPath('agent', 'self'), options)).value;
  }

  async members(options: MembersOptions = {}): Promise<readonly AgentMember[]> {
    const parameters = { wan: options.wan ? '1' : undefined, segment: options.segment };
    return (await this.http.list<AgentMember>(apiPath('agent', 'members'), { ...options, parameters })).value;
  }

  /** Returns the agent's services by their id. */
  async services(options: QueryOptions = {}): Promise<Readonly<Record<string, AgentService>>> {
    return (await this.http.query<Readonly<Record<string, AgentService>>>(apiPath('agent', 'services'), options)).value;
  }

  /** Returns one service. It blocks by content hash and not by index: see `watchHash`. */
  service(id: string, options: QueryOptions = {}): Promise<Answer<AgentService>> {
    return this.http.query(apiPath('agent', 'service', id), options);
  }

  /** Returns the state of the proxies that this agent configures. Consul's agents do not have this endpoint. */
  async proxies(options: QueryOptions = {}): Promise<readonly ProxyReport[]> {
    return (await this.http.list<ProxyReport>(apiPath('agent', 'lictor', 'proxies'), options)).value;
  }

  /** Checks the agent's datacenter, as `lictor doctor` does. It takes some seconds when agents do not answer. */
  async doctor(options: QueryOptions = {}): Promise<DoctorReport> {
    return (await this.http.query<DoctorReport>(apiPath('agent', 'lictor', 'doctor'), options)).value;
  }

  /** Returns the agent's checks by their id. */
  async checks(options: QueryOptions = {}): Promise<Readonly<Record<string, ApiHealthCheck>>> {
    return (await this.http.query<Readonly<Record<string, ApiHealthCheck>>>(apiPath('agent', 'checks'), options)).value;
  }

  async registerService(
    service: ServiceRegistration,
    options: WriteOptions & { readonly replaceExistingChecks?: boolean } = {},
  ): Promise<void> {
    const parameters = { 'replace-existing-checks': options.replaceExistingChecks ? 'true' : undefined };
    await this.#put(['service', 'register'], options, parameters, service);
  }

  async deregisterService(id: string, options: WriteOptions = {}): Promise<void> {
    await this.#put(['service', 'deregister', id], options);
  }

  async registerCheck(check: CheckRegistration, options: WriteOptions = {}): Promise<void> {
    await this.#put(['check', 'register'], options, {}, check);
  }

  async deregisterCheck(id: string, options: WriteOptions = {}): Promise<void> {
    await this.#put(['check', 'deregister', id], options);
  }

  /** Sets the status of a TTL check. */
  async updateCheck(id: string, status: 'passing' | 'warning' | 'critical', output = '', options: WriteOptions = {}): Promise<void> {
    await this.#put(['check', 'update', id], options, {}, { Status: status, Output: output });
  }

  async maintainNode(enable: boolean, reason = '', options: WriteOptions = {}): Promise<void> {
    await this.#put(['maintenance'], options, { enable, reason: reason || undefined });
  }

  async maintainService(id: string, enable: boolean, reason = '', options: WriteOptions = {}): Promise<void> {
    await this.#put(['service', 'maintenance', id], options, { enable, reason: reason || undefined });
  }

  async join(address: string, wan = false, options: WriteOptions = {}): Promise<void> {
    await this.#put(['join', address], options, { wan: wan ? '1' : undefined });
  }

  async forceLeave(node: string, options: WriteOptions & { readonly prune?: boolean; readonly wan?: boolean } = {}): Promise<void> {
    await this.#put(['force-leave', node], options, { prune: options.prune ? '1' : undefined, wan: options.wan ? '1' : undefined });
  }

  async leave(options: WriteOptions = {}): Promise<void> {
    await this.#put(['leave'], options);
  }

  async reload(options: WriteOptions = {}): Promise<void> {
    await this.#put(['reload'], options);
  }

  /** Reloads as `reload` does, and returns the changed keys of the configuration that need a restart. Consul's agents report none. */
  async reloadAndReport(options: WriteOptions = {}): Promise<{ readonly ignoredKeys: readonly string[] }> {
    const response = await this.http.stream('PUT', apiPath('agent', 'reload'), options);
    (await this.http.expectOk(response)).resume();
    const keys = response.header('x-lictor-ignored-keys');
    return { ignoredKeys: keys ? keys.split(', ') : [] };
  }

  /** Sets one of the agent's tokens. An empty secret removes it. */
  async setToken(kind: AgentTokenKind, secretId: string, options: WriteOptions = {}): Promise<void> {
    await this.#put(['token', kind], options, {}, { Token: secretId });
  }

  /** Streams the agent's log lines until `signal` is aborted. */
  async monitor(options: QueryOptions & { readonly logLevel?: string; readonly logJson?: boolean } = {}): Promise<Readable> {
    const parameters = { loglevel: options.logLevel, logjson: options.logJson ? 'true' : undefined };
    return this.http.expectOk(await this.http.stream('GET', apiPath('agent', 'monitor'), { ...options, parameters }));
  }

  /** Returns the CA roots from the agent's cache. Blocks with `index`. */
  connectRoots(options: QueryOptions = {}): Promise<Answer<CaRoots>> {
    return this.http.query(apiPath('agent', 'connect', 'ca', 'roots'), options);
  }

  /** Returns the service's certificate with its private key. Blocks with `index`. */
  connectLeaf(service: string, options: QueryOptions = {}): Promise<Answer<IssuedCert>> {
    return this.http.query(apiPath('agent', 'connect', 'ca', 'leaf', service), options);
  }

  /**
   * Yields the certificates, intentions and upstreams of a proxy or a native program, at the start and after each change. Only Lictor's
   * agents have this endpoint.
   * @throws ApiError | TransportError
   */
  proxySnapshots(request: ProxySnapshotRequest, options: WriteOptions = {}): AsyncIterable<ProxySnapshot> {
    return followProxySnapshots(this.http, request, options);
  }

  authorize(request: ConnectAuthorizeRequest, options: WriteOptions = {}): Promise<Authorization> {
    return this.http.write('POST', apiPath('agent', 'connect', 'authorize'), request, options);
  }

  async #put(segments: readonly string[], options: WriteOptions, parameters: Parameters = {}, body?: unknown): Promise<void> {
    await this.http.text('PUT', apiPath('agent', ...segments), {
      ...options,
      parameters,
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    });
  }
}
