import { foldName } from '@lictor/protocol/internal';
import type { Answer, QueryOptions } from '@lictor/sdk';
import type { ControllerContext } from '../common/context.ts';
import { followServers } from '../common/follow-servers.ts';

const IN_MESH = 'ServiceKind != "" or ServiceConnect.Native == true';

/** Yields the names, in lower case, that belong to the mesh: those of sidecars, gateways and native services, and those that sidecars stand for. */
export function followMeshNames(context: ControllerContext): AsyncGenerator<ReadonlySet<string>, void, void> {
  const { servers, signal } = context;
  let destinations = new Map<string, readonly string[]>();
  const destinationsOf = async (name: string): Promise<string[]> => {
    const { value } = await servers.catalog.service(name, { signal });
    return [...new Set(value.flatMap(({ ServiceProxy }) => ServiceProxy.DestinationServiceName || []))];
  };
  // The list of names does not say what a sidecar stands for, so the instances of each name are read once.
  const ask = async (query: QueryOptions): Promise<Answer<ReadonlySet<string>>> => {
    const { value, meta } = await servers.catalog.services({ ...query, filter: IN_MESH });
    const known = destinations;
    destinations = new Map();
    for (const name of Object.keys(value)) destinations.set(name, known.get(name) ?? (await destinationsOf(name)));
    return { value: new Set([...destinations].flat(2).map((name) => foldName(name))), meta };
  };
  return followServers('the services of the mesh', ask, context);
}
