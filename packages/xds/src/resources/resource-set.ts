import { hash } from 'node:crypto';
import { type Mesh, meshSchema, OpaqueConfig, type Warn } from '@lictor/mesh/internal';
import { decode, type MeshEndpoint, type ProxySnapshot, type UpstreamSnapshot } from '@lictor/protocol/internal';
import { type Cluster, protoDuration, type ProtoMessage, type Resource, type ResourceKind, type Resources } from '../proto/index.ts';
import { MAX_NAME_LENGTH } from '../proto/envoy.ts';
import { ClusterNames } from './cluster-names.ts';

export type Instance = Pick<MeshEndpoint, 'Host' | 'Port' | 'Weight'>;

/** An instance as Envoy lists it. An unhealthy one gets no traffic, and only counts in the statistics. */
export interface Member extends Instance {
  readonly isUnhealthy?: boolean;
}

/** Groups of instances. A group gets traffic while those before it have no healthy instance. */
export type Tiers = readonly (readonly Member[])[];

/** The instances of one target of an upstream. */
export interface TargetMembers {
  readonly endpoints: Resource<'endpoints'>;
  /** All that clusters take from the instances. While it stays equal, a change of them concerns only `endpoints`. */
  readonly forCluster: {
    /** The instances, if the cluster has to list them itself. */
    readonly withHostNames: Tiers | undefined;
    readonly hasHealthy: boolean;
    readonly ejection: Cluster['outlier_detection'];
    readonly ejectionWithFailover: Cluster['outlier_detection'];
  };
}

/** A cluster that was built from the instances of an upstream. */
export interface MembersUse {
  readonly upstreamId: string;
  readonly members: TargetMembers;
  readonly find: (upstream: UpstreamSnapshot) => TargetMembers;
}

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
  /** Undefined once the instances of an upstream have gone into a resource in another way. */
  membersUses: MembersUse[] | undefined = [];
  /** While this is set, it gets the kind and name of each resource that is added, and each warning. */
  addedNames: string[] | undefined;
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

  readonly warn: Warn = (problem) => {
    this.#warnings.add(problem);
    this.addedNames?.push(problem);
  };

  /** Returns the name. Of two resources with one name the first stays, as when two upstreams lead to the same target. */
  add<Kind extends ResourceKind>(kind: Kind, fullName: string, fields: NoInfer<Resource<Kind>>): string {
    const name = limitedName(fullName);
    if (this.#byKind[kind].has(name)) return name;
    this.addedNames?.push(kind, name);
    const key = kind === 'endpoints' ? 'cluster_name' : 'name';
    // A resource that has its name already stays the same object, by which the encoder knows one that proxies share.
    const isNamed = kind === 'endpoints' && key in fields;
    this.#byKind[kind].set(name, isNamed ? fields : { [key]: name, ...fields });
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

/** Config entries can have any whole number where Envoy has 32 bits without a sign. */
export function protoCount(count: number): number {
  return Math.min(Math.max(0, count), 2 ** 32 - 1);
}

/** Shortens a name that would end the stream when Envoy asks for it. */
function limitedName(name: string): string {
  return name.length <= MAX_NAME_LENGTH ? name : `${name.slice(0, MAX_NAME_LENGTH / 2).toWellFormed()}~${hash('sha256', name)}`;
}
