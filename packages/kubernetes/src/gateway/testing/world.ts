import { runToEnd } from '@lictor/base';
import { apiGatewayConfig, compileRouteMatch, createHostTable, parseConfigEntry } from '@lictor/mesh/internal';
import type { ConfigEntry, EdgeConfig, EdgeListener, EdgeRule } from '@lictor/protocol/internal';
import { type EndpointSlice, keyOf, type KubeObject, type Pod, type Service } from '../../api/resources.ts';
import type { Settings } from '../../common/settings.ts';
import { NameTable } from '../../identity/name-table.ts';
import { PodSelection } from '../../pods/selection.ts';
import type { EntryOutcome } from '../../resources/entry-reconciler.ts';
import { settingsWith } from '../../testing/settings.ts';
import type { Conditions, GatewayStatus, PolicyStatus, RouteKind, RouteStatus } from '../objects.ts';
import { type Plan, translate } from '../translate.ts';
import type { Kinds, Objects, View } from '../view.ts';

export interface TestRequest {
  readonly port?: number;
  readonly host?: string;
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
}

/** A cluster in memory. Names are `NAMESPACE/NAME`, and each object is a second younger than the one before. */
export class World {
  readonly protocols = new Map<string, string>();
  readonly holders = new Map<string, string>();
  readonly outcomes = new Map<string, EntryOutcome | undefined>();
  readonly refusals = new Map<string, string>();
  now = '2030-01-01T00:00:00Z';
  readonly #settings: Settings;
  readonly #objects = new Map<string, Map<string, KubeObject>>();
  #count = 0;

  constructor(values: object = {}) {
    this.#settings = settingsWith(values);
  }

  add(kind: keyof Kinds | 'Pod' | 'EndpointSlice', key: string, fields: object = {}, more: object = {}): this {
    const [name = '', namespace] = key.split('/').toReversed();
    const creationTimestamp = new Date(Date.UTC(2029, 0, 1, 0, 0, ++this.#count)).toISOString().replace('.000', '');
    const metadata = { name, ...(namespace && { namespace }), uid: `uid-${this.#count}`, generation: 1, creationTimestamp, ...more };
    this.#of(kind).set(key, { metadata, ...fields });
    return this;
  }

  get<Kind extends keyof Kinds>(kind: Kind, key: string): Kinds[Kind] | undefined {
    return this.#of(kind).get(key) as Kinds[Kind] | undefined;
  }

  change(kind: keyof Kinds, key: string, fields: object): this {
    this.#of(kind).set(key, { metadata: { name: key }, ...this.#of(kind).get(key), ...fields });
    return this;
  }

  remove(kind: keyof Kinds, key: string): this {
    this.#of(kind).delete(key);
    return this;
  }

  gateway(key: string, listeners: readonly object[] = [{}], spec: object = {}): this {
    const complete = listeners.map((listener, at) => ({ name: `l${at}`, port: 80, protocol: 'HTTP', ...listener }));
    return this.add('Gateway', key, { spec: { gatewayClassName: 'consul', listeners: complete, ...spec } });
  }

  route(key: string, rules: readonly object[], spec: object = {}, kind: RouteKind = 'HTTPRoute'): this {
    return this.add(kind, key, { spec: { parentRefs: [{ name: 'edge' }], rules, ...spec } });
  }

  /** Adds Services with the port 80, whose namespaces hold their names and whose protocol is http. */
  services(...keys: readonly string[]): this {
    for (const key of keys) {
      const [namespace = '', name = ''] = key.split('/');
      this.add('Service', key, { spec: { selector: { app: name }, ports: [{ port: 80 }] } });
      if (!this.holders.has(name)) this.holders.set(name, namespace);
      this.protocols.set(name, 'http');
    }
    return this;
  }

  plan(): Plan {
    return runToEnd(translate(this.#view(), this.now));
  }

  /** Makes the writes of a plan. */
  settle(): this {
    for (const write of this.plan().writes) {
      const key = keyOf(write.object.metadata);
      if (write.action === 'delete') this.remove(write.kind, key);
      else this.change(write.kind, key, write.action === 'status' ? { status: write.status } : write.object);
    }
    return this;
  }

  statusOf(kind: keyof Kinds, key: string): GatewayStatus & RouteStatus & PolicyStatus {
    return (this.settle().get(kind, key) as { readonly status?: GatewayStatus & RouteStatus }).status ?? {};
  }

  /** Returns what is wrong with an object, with its listeners and with its parents, each as `TYPE REASON MESSAGE`. */
  problemsOf(kind: keyof Kinds, key: string): string[] {
    const status = this.statusOf(kind, key);
    const all: readonly Conditions[] = [status, ...(status.listeners ?? []), ...(status.parents ?? []), ...(status.ancestors ?? [])];
    return all
      .flatMap(({ conditions = [] }) => conditions)
      .filter(({ type, reason }) => type !== 'Programmed' && reason !== type && reason !== 'NoConflicts')
      .map(({ type, reason, message }) => `${type} ${reason} ${message}`);
  }

  /** Returns what a gateway makes of the entries, after the servers have checked them. */
  served(gateway = 'edge'): EdgeConfig | undefined {
    const defaults = [...this.protocols].map(([Name, Protocol]) => ({ Kind: 'service-defaults', Name, Protocol }));
    const given = [...defaults, ...[...this.plan().entries.values()].map(({ entry }) => entry)];
    const entries = given.map((entry) => parseConfigEntry(entry)).sort((a, b) => (a.Name < b.Name ? -1 : 1));
    const lookUp = (kind: string, name: string): ConfigEntry | undefined =>
      entries.find(({ Kind, Name }) => Kind === kind && Name === name);
    const own = lookUp('api-gateway', gateway);
    return own && apiGatewayConfig(own, { lookUp, list: (kind) => entries.filter(({ Kind }) => Kind === kind) });
  }

  listenerFor(port: number, serverName: string): EdgeListener | undefined {
    const listener = this.served()?.Listeners.find(({ Port }) => Port === port);
    return listener?.ByServerName ? createHostTable(listener.ByServerName.map((each) => [each.ServerName, each]))(serverName) : listener;
  }

  ruleFor(target: string, { port = 80, host = 'example.org', method = 'GET', headers = {} }: TestRequest = {}): EdgeRule | undefined {
    const hosts = this.listenerFor(port, host)?.VirtualHosts ?? [];
    const rules = createHostTable(hosts.flatMap(({ Domains, Rules }) => Domains.map((domain) => [domain, Rules] as const)))(host);
    const { pathname: path, search: query } = new URL(target, 'http://any');
    const lines = new Map(Object.entries({ host, ...headers }).map(([name, value]) => [name, [value]]));
    return rules?.find(({ Match }) => compileRouteMatch(Match)({ method, path, pathReadings: [path], query, headers: lines }));
  }

  /** Returns the services that share a request, or else the status of the gateway's own answer. */
  call(target: string, request?: TestRequest): string | number {
    const backends = this.ruleFor(target, request)?.Backends;
    return backends === undefined ? 404 : backends.map(({ Service }) => Service).join() || 500;
  }

  #of(kind: string): Map<string, KubeObject> {
    return this.#objects.get(kind) ?? this.#objects.set(kind, new Map()).get(kind) ?? new Map();
  }

  #view(): View {
    const objectsOf = (kind: string): Objects<KubeObject> => ({
      get: (name) => this.#of(kind).get(keyOf(name)),
      list: (namespace) =>
        [...this.#of(kind).values()].filter(({ metadata }) => namespace === undefined || metadata.namespace === namespace),
    });
    const selection = new PodSelection();
    for (const pod of this.#of('Pod').values()) selection.replacePod(pod as Pod, undefined);
    for (const service of this.#of('Service').values()) selection.replaceService(service as Service, undefined);
    for (const slice of this.#of('EndpointSlice').values()) selection.replaceSlice(slice as EndpointSlice, undefined);
    const synced = { state: 'synced', wasWritten: false, stored: undefined } as const;
    return {
      settings: this.#settings,
      serverCaPem: 'PEM',
      names: new NameTable(this.#settings),
      objects: new Proxy({}, { get: (_, kind: string) => objectsOf(kind) }) as View['objects'],
      mesh: {
        protocolOf: (service) => this.protocols.get(service) ?? 'tcp',
        holderOf: (service) => this.holders.get(service),
        podsOf: (service) => selection.podsOf(service).map((key) => this.#of('Pod').get(key) as Pod),
        awaitsEndpoints: (service) => selection.awaitsEndpoints(service),
        servicesOf: (pod) => selection.servicesOf(pod),
      },
      outcomeOf: ({ Name }) => (this.outcomes.has(Name) ? this.outcomes.get(Name) : synced),
      refusalOf: (kind) => this.refusals.get(kind),
    };
  }
}

/** Returns a rule that sends what meets `match` to the port 80 of a Service. */
export function to(name: string, match: object = {}, more: object = {}): object {
  return { matches: [match], backendRefs: [{ name, port: 80 }], ...more };
}

export function prefix(value: string): object {
  return { path: { type: 'PathPrefix', value } };
}
