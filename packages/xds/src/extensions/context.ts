import type { ProxySnapshot } from '@lictor/protocol/internal';
import { type Resource, type ResourceKind, resourceName, type Resources } from '../proto/index.ts';
import { ResourceSet } from '../resources/resource-set.ts';

/** The facts on which extensions depend beside the snapshot. */
export interface EnvoyEnvironment {
  /** Envoy's version, such as `1.40.0`. Default: unknown, and the `EnvoyVersion` constraints of extensions are not applied. */
  readonly envoyVersion?: string;
  /** The CAs that verify servers on the internet, as PEM. Default: none, and the Lambda extension is skipped. */
  readonly publicRoots?: () => readonly string[];
}

/** One application of one extension. */
export class ExtensionContext {
  readonly resources: Resources;
  /** Whether calls are refused while the extension cannot do its work. */
  readonly isRequired: boolean;
  /** Collects the clusters and secrets that the extension needs. They are dropped with it when it fails. */
  readonly added: ResourceSet;

  constructor(resources: Resources, snapshot: ProxySnapshot, isRequired: boolean) {
    this.resources = resources;
    this.isRequired = isRequired;
    this.added = new ResourceSet(snapshot);
  }

  /** The resources with the extension's changes and additions. */
  finish(changes: Partial<Resources>): Resources {
    const changed = { ...this.resources, ...changes };
    const { secrets, clusters, endpoints, warnings } = this.added.finish();
    return {
      ...changed,
      secrets: union(changed.secrets, secrets),
      clusters: union(changed.clusters, clusters),
      endpoints: union(changed.endpoints, endpoints),
      warnings: [...new Set([...changed.warnings, ...warnings])],
    };
  }
}

function union<T extends Resource<ResourceKind>>(present: readonly T[], added: readonly T[]): readonly T[] {
  const names = new Set(present.map(resourceName));
  return [...present, ...added.filter((resource) => !names.has(resourceName(resource)))];
}
