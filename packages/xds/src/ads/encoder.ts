import { hash } from 'node:crypto';
import { compactBytes, memoised, messageOf, shareSteps, type Steps, WeakValueMap } from '@lictor/base';
import { encodeMessageInSteps } from '../proto/wire.ts';
import {
  type Cluster,
  encodeField,
  loadProtoType,
  type Resource,
  RESOURCE_TYPES,
  type ResourceKind,
  resourceName,
  type Resources,
  typeUrlOf,
} from '../proto/index.ts';
import type { EncodedResource, EncodedResources, ResourcesByName } from './types.ts';

/** A version has 128 bits of the hash, so that nobody can craft a resource that collides with another proxy's. */
const VERSION_LENGTH = 32;

/** Encodes each distinct resource once, and forgets it when no stream has it any longer. */
export class ResourceEncoder {
  readonly #byVersion = new WeakValueMap<string, EncodedResource>();
  /** The encodings that have begun. A large one takes several slices, between which thousands of other proxies ask for the same. */
  readonly #begun = new WeakValueMap<string, () => Steps<EncodedResource>>();
  /** Proxies share the objects of their endpoints, which then need not be hashed for each. */
  readonly #endpoints = memoised((resource: Resource) => shareSteps(this.#encodeOne('endpoints', resource)));
  readonly #onEncoded: (() => void) | undefined;

  /** @param onEncoded is called for each resource that no proxy has had */
  constructor(onEncoded?: () => void) {
    this.#onEncoded = onEncoded;
  }

  /**
   * Works in short steps, between which the caller can let the event loop turn. A resource that does not fit its type gets an `error`, and
   * does not affect the others.
   * @param before the proxy's last result, whose maps are reused for the kinds that are unchanged
   */
  *encode(resources: Resources, before?: EncodedResources): Steps<EncodedResources> {
    return {
      secrets: yield* this.#encodeAll('secrets', resources, before),
      clusters: yield* this.#encodeAll('clusters', resources, before),
      endpoints: yield* this.#encodeAll('endpoints', resources, before),
      listeners: yield* this.#encodeAll('listeners', resources, before),
      routes: yield* this.#encodeAll('routes', resources, before),
      filters: yield* this.#encodeAll('filters', resources, before),
    };
  }

  encodeEndpoints(resource: Resource): Steps<EncodedResource> {
    return this.#endpoints(resource)();
  }

  *#encodeAll(kind: ResourceKind, resources: Resources, before: EncodedResources | undefined): Steps<ResourcesByName> {
    const byName = new Map<string, EncodedResource>();
    for (const resource of resources[kind] ?? []) {
      const encoded = yield* kind === 'endpoints' ? this.encodeEndpoints(resource) : this.#encodeOne(kind, resource);
      byName.set(encoded.name, encoded);
      yield;
    }
    // Unchanged resources stay the same map, by which a session knows that it has nothing to do for them.
    const former = before?.[kind];
    return former?.size === byName.size && byName.values().every((each) => former.get(each.name) === each) ? former : byName;
  }

  *#encodeOne(kind: ResourceKind, resource: Resource): Steps<EncodedResource> {
    const version = hash('sha256', kind + JSON.stringify(resource)).slice(0, VERSION_LENGTH);
    yield;
    const known = this.#byVersion.get(version);
    if (known !== undefined) return known;
    let join = this.#begun.get(version);
    if (join === undefined) this.#begun.set(version, (join = shareSteps(this.#encodeNew(kind, resource, version))));
    return yield* join();
  }

  *#encodeNew(kind: ResourceKind, resource: Resource, version: string): Steps<EncodedResource> {
    const { types, routes, clusters, mirrors, filters } = referencesOf(resource);
    const children = kind === 'clusters' ? endpointNamesOf(resource as Cluster) : [...routes];
    const references = {
      children,
      clusters: [...clusters.union(mirrors)],
      ...(mirrors.size > 0 && { mirrors: [...mirrors.difference(clusters)] }),
      ...(filters.size > 0 && { filters: [...filters], hasIntentions: true }),
    };
    const encoded = { name: resourceName(resource), version, ...references, ...(yield* encodeAny(kind, resource, types)) };
    this.#byVersion.set(version, encoded);
    this.#onEncoded?.();
    return encoded;
  }
}

/** One short version for several resources. */
export function combinedVersion(resources: readonly { readonly version: string }[]): string {
  return hash(
    'sha256',
    resources
      .map(({ version }) => version)
      .sort()
      .join(),
  ).slice(0, 12);
}

function* encodeAny(kind: ResourceKind, resource: Resource, innerTypes: Iterable<string>): Steps<Pick<EncodedResource, 'bytes' | 'error'>> {
  const type = RESOURCE_TYPES[kind];
  try {
    for (const each of [type, ...innerTypes]) yield* loadProtoType(each);
    const value = yield* encodeMessageInSteps(type, resource);
    const bytes = Buffer.concat([
      encodeField('google.protobuf.Any', 'type_url', typeUrlOf(type)),
      encodeField('google.protobuf.Any', 'value', value),
    ]);
    return { bytes: compactBytes(bytes) };
  } catch (error) {
    // The library's message quotes the value, so it is dropped for secrets.
    return { bytes: new Uint8Array(), error: kind === 'secrets' ? 'malformed' : messageOf(error) };
  }
}

function endpointNamesOf({ name = '', type, eds_cluster_config }: Cluster): readonly string[] {
  return type === 'EDS' ? [eds_cluster_config?.service_name || name] : [];
}

/**
 * Finds the types and resources that a resource refers to. It looks at the names of fields, which all of Envoy's filters use alike, so it
 * also covers escape hatches and extensions.
 */
function referencesOf(resource: Resource): Record<'types' | 'routes' | 'clusters' | 'mirrors' | 'filters', ReadonlySet<string>> {
  const found = {
    types: new Set<string>(),
    routes: new Set<string>(),
    clusters: new Set<string>(),
    mirrors: new Set<string>(),
    filters: new Set<string>(),
  };
  const visit = (value: unknown, field: string, parent: string): void => {
    if (typeof value === 'string') {
      if (field === '@type') found.types.add(value.slice(value.lastIndexOf('/') + 1));
      else if (field === 'route_config_name') found.routes.add(value);
      else if (field === 'cluster' && parent === 'request_mirror_policies') found.mirrors.add(value);
      else if (field === 'cluster' || field === 'cluster_name' || (field === 'name' && parent === 'clusters')) found.clusters.add(value);
    } else if (Array.isArray(value)) for (const item of value) visit(item, field, parent);
    else if (typeof value === 'object' && value !== null) {
      if ('config_discovery' in value && 'name' in value) found.filters.add(String(value.name));
      for (const [key, member] of Object.entries(value)) visit(member, key, field);
    }
  };
  visit(resource, '', '');
  return found;
}
