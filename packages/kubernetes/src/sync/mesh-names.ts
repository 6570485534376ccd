import { foldName } from '@lictor/protocol/internal';
import type { Answer, QueryOptions } from '@lictor/sdk';
import type { ControllerContext } from '../common/context.ts';
import { followServers } from '../common/follow-servers.ts';

const IN_MESH = 'ServiceKind != "" or ServiceConnect.Native == true';

/** Yields the folded names that belong to the mesh: those of sidecars, gateways and native services, and those that sidecars stand for. */
export function followMeshNames(context: ControllerContext): AsyncGenerator<ReadonlySet<string>, void, void> {
  const { servers, signal } = context;
  const coveredBy = async (name: string): Promise<ReadonlySet<string>> => {
    const { value: instances } = await servers.catalog.service(name, { signal });
    return new Set(instances.flatMap(({ ServiceProxy }) => [name, ServiceProxy.DestinationServiceName || name]).map(foldName));
  };
  // The list of names does not say what a sidecar stands for, so the instances of each name are read until they have been found once.
  let covered = new Map<string, ReadonlySet<string>>();
  const ask = async (query: QueryOptions): Promise<Answer<ReadonlySet<string>>> => {
    const { value, meta } = await servers.catalog.services({ ...query, filter: IN_MESH });
    const current = new Map<string, ReadonlySet<string>>();
    for (const name of Object.keys(value)) {
      const known = covered.get(name);
      current.set(name, known?.size ? known : await coveredBy(name));
    }
    covered = current;
    return { value: new Set(current.values().flatMap((names) => names)), meta };
  };
  return followServers('the services of the mesh', ask, context);
}
