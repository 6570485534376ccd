import type { ExtensionArguments } from '@lictor/mesh/internal';
import type { ProxySnapshot } from '@lictor/protocol/internal';
import { type Listener, normalizeMessage, RESOURCE_TYPES, type Resource, resourceName, type Resources, schemaOf } from '../proto/index.ts';
import { EXPOSED_CLUSTER } from '../resources/exposed-paths.ts';
import { upstreamFilter } from '../resources/outbound.ts';
import { addLocalCluster } from '../resources/public-listener.ts';
import { ResourceSet } from '../resources/resource-set.ts';
import type { ExtensionContext } from './context.ts';
import { directionOf, editChains, editManager } from './filters.ts';
import { patchMessage } from './patch-message.ts';
import { upstreamsNamed } from './targets.ts';

type Arguments = ExtensionArguments<'builtin/property-override'>;
type Patch = Arguments['Patches'][number];

const KINDS = { cluster: 'clusters', 'cluster-load-assignment': 'endpoints', listener: 'listeners', route: 'routes' } as const;
type PatchedKind = (typeof KINDS)[keyof typeof KINDS];

/** Sets and removes single fields of resources. */
export function applyPropertyOverride({ resources, added }: ExtensionContext, { Patches }: Arguments): Resources {
  return Patches.reduce((patched, patch) => ({ ...patched, ...applyPatch(patched, added.snapshot, patch) }), resources);
}

/** @throws Error when the path or the value does not fit the type of resource */
export function compilePatch({ ResourceFilter, Path, Value }: Patch): { readonly kind: PatchedKind; readonly edit: <T>(resource: T) => T } {
  const kind = KINDS[ResourceFilter.ResourceType as keyof typeof KINDS];
  const path = Path.split('/').filter((name) => name !== '');
  if (path[0] === 'name' || path[0] === 'cluster_name') throw new Error('a patch cannot change the name of a resource');
  const edit = <T>(resource: T): T => patchMessage(schemaOf(RESOURCE_TYPES[kind]), resource, path, Value ?? undefined) as T;
  normalizeMessage(RESOURCE_TYPES[kind], edit({}));
  return { kind, edit };
}

function applyPatch(resources: Resources, snapshot: ProxySnapshot, patch: Patch): Partial<Resources> {
  const { kind, edit } = compilePatch(patch);
  if (kind === 'routes' && patch.ResourceFilter.TrafficDirection === 'inbound') {
    // Inbound routes are inline in the public listener, and are no resources of their own.
    return editChains(resources, 'inbound', (filters) =>
      editManager(filters, (manager) => ({ ...manager, route_config: manager.route_config && edit(manager.route_config) })),
    );
  }
  const isSelected = selector(snapshot, kind, patch.ResourceFilter);
  return { [kind]: resources[kind].map((resource) => (isSelected(resource) ? edit(resource) : resource)) };
}

/**
 * Returns a test for the resources that a patch applies to. To learn the names that belong to a service, it builds the service's resources
 * once more in a separate set.
 */
function selector(
  snapshot: ProxySnapshot,
  kind: PatchedKind,
  { TrafficDirection, Services }: Patch['ResourceFilter'],
): (resource: Resource) => boolean {
  const set = new ResourceSet(snapshot);
  if (Services.length === 0) {
    if (kind === 'listeners') return (listener) => directionOf(listener as Listener) === TrafficDirection;
    const local = addLocalCluster(set);
    const isInbound = (name: string): boolean => name === local || name.startsWith(EXPOSED_CLUSTER);
    return (resource) => isInbound(resourceName(resource)) === (TrafficDirection === 'inbound');
  }
  const upstreams = Services.flatMap(({ Name }) => upstreamsNamed(set, Name));
  if (kind === 'listeners') return (listener) => upstreams.some(({ name }) => resourceName(listener).startsWith(`${name}:`));
  for (const upstream of upstreams) upstreamFilter(set, upstream);
  const names = new Set(set.finish()[kind].map(resourceName));
  return (resource) => names.has(resourceName(resource));
}
