import { type Mesh, meshSchema, OpaqueConfig, type Warn } from '@lictor/mesh/internal';
import { decode } from '@lictor/protocol';
import type { ProxySnapshot } from '@lictor/protocol/internal';
import { type ProtoMessage, protoDuration, type Resource, type ResourceKind, type Resources } from '../proto/index.ts';
import { ClusterNames } from './cluster-names.ts';

const NO_MESH_ENTRY = decode(meshSchema, {});

/** Collects the resources of one Envoy. A function that refers to a cluster, a route or a secret adds it, so no reference lacks its resource. */
export class ResourceSet {
  readonly snapshot: ProxySnapshot;
  readonly registration: NonNullable<ProxySnapshot['Registration']>;
  readonly mesh: Mesh;
  /** The proxy's own `config`. */
  readonly config: OpaqueConfig;
  /** Tells Envoy to ask for a resource on the stream that it already has. */
  readonly ads: ProtoMessage<'envoy.config.core.v3.ConfigSource'>;
  /** Whether the filters that carry intentions are resources of their own. */
  readonly discoversFilters: boolean;
  /** Returns the CAs that verify servers on the internet, as PEM. */
  readonly publicRoots: () => readonly string[];
  readonly clusterNames: ClusterNames;
  readonly #warnings = new Set<string>();
  readonly #byKind: { readonly [Kind in ResourceKind]: Map<string, Resource<Kind>> } = {
    secrets: new Map(),
    clusters: new Map(),
    endpoints: new Map(),
    listeners: new Map(),
    routes: new Map(),
    filters: new Map(),
  };

  constructor(snapshot: ProxySnapshot, discoversFilters = false, publicRoots = (): readonly string[] => []) {
    if (snapshot.Registration === null) throw new Error('Envoy needs a registered proxy');
    this.snapshot = snapshot;
    this.registration = snapshot.Registration;
    this.mesh = snapshot.Mesh === null ? NO_MESH_ENTRY : decode(meshSchema, snapshot.Mesh);
    this.config = new OpaqueConfig(snapshot.Inbound.Config, this.warn);
    this.discoversFilters = discoversFilters;
    this.publicRoots = publicRoots;
    this.clusterNames = new ClusterNames(snapshot);
    this.ads = { ads: {}, resource_api_version: 'V3', initial_fetch_timeout: maybeDuration(this.config.count('xds_fetch_timeout_ms')) };
  }

  readonly warn: Warn = (problem) => void this.#warnings.add(problem);

  /** Returns the name. Of two resources with one name the first stays, as when two upstreams lead to the same target. */
  add<Kind extends ResourceKind>(kind: Kind, name: string, fields: NoInfer<Resource<Kind>>): string {
    const named = { [kind === 'endpoints' ? 'cluster_name' : 'name']: name };
    if (!this.#byKind[kind].has(name)) this.#byKind[kind].set(name, { ...named, ...fields });
    return name;
  }

  finish(): Resources {
    const all = <Kind extends ResourceKind>(kind: Kind) => [...this.#byKind[kind].values()];
    return {
      secrets: all('secrets'),
      clusters: all('clusters'),
      endpoints: all('endpoints'),
      listeners: all('listeners'),
      routes: all('routes'),
      ...(this.discoversFilters && { filters: all('filters') }),
      warnings: [...this.#warnings],
    };
  }
}

/** Undefined leaves Envoy's default in place. A negative time becomes zero, which turns a timeout off. */
export function maybeDuration(ms: number | undefined): `${number}s` | undefined {
  return ms === undefined ? undefined : protoDuration(Math.max(0, ms));
}
