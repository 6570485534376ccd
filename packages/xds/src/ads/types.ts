import type { ResourceKind } from '../proto/index.ts';

/** The two variants of the protocol: incremental, and state of the world. */
export type AdsVariant = 'delta' | 'sotw';

/** A resource as it is sent. All proxies that have an equal resource share this object. */
export interface EncodedResource {
  readonly name: string;
  /** A hash of the content, so every agent gives the same version to the same resource. */
  readonly version: string;
  /** The endpoints of a cluster, or the routes of a listener. */
  readonly children: readonly string[];
  /** The filters that a listener discovers. Absent without any. */
  readonly filters?: readonly string[];
  /** The clusters to which a listener, a route or a filter sends traffic. */
  readonly clusters: readonly string[];
  /** The clusters among those that get only copies of requests. */
  readonly mirrors?: readonly string[];
  /** Whether this is a listener that enforces intentions. */
  readonly hasIntentions?: boolean;
  /** Why the resource does not fit its type. It then has no bytes, and counts as rejected without being sent. */
  readonly error?: string;
  /** A `google.protobuf.Any`. */
  readonly bytes: Uint8Array;
}

export type ResourcesByName = ReadonlyMap<string, EncodedResource>;
export type EncodedResources = Readonly<Record<Exclude<ResourceKind, 'filters'>, ResourcesByName>> & { readonly filters?: ResourcesByName };

/** A request of either variant. */
export interface AdsRequest {
  readonly kind: ResourceKind;
  /** In the state-of-the-world variant these are all the names that the proxy wants. */
  readonly subscribe: readonly string[];
  readonly unsubscribe: readonly string[];
  /** The versions of the resources that the proxy has from an earlier stream, by name. */
  readonly initialVersions: Readonly<Record<string, string>>;
  /** The nonce of the response that this request acknowledges or rejects, or empty. */
  readonly nonce: string;
  /** Why the proxy rejects that response (NACK). Undefined when it accepts it (ACK). */
  readonly error: string | undefined;
}

export interface AdsResponse {
  readonly kind: ResourceKind;
  readonly nonce: string;
  readonly resources: readonly EncodedResource[];
  readonly removed: readonly string[];
}

/** A summary of the resources of one kind that the proxy has accepted. */
export interface Accepted {
  readonly kind: ResourceKind;
  readonly count: number;
  readonly version: string;
}

/** Resources that the proxy has refused, and whose content is still the same. */
export interface Rejection {
  readonly kind: ResourceKind;
  readonly names: readonly string[];
  readonly detail: string;
}
