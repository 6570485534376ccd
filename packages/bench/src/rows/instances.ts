import { transactAll } from '../load/send-all.ts';

export interface CatalogShape {
  readonly instances: number;
  readonly services: number;
  readonly nodes: number;
}

/** Registers `instance-0` and so on, each with a passing check. They belong to the services from `svc-0` and the nodes from `node-0` in turn. */
export async function registerInstances(port: number, { instances, services, nodes }: CatalogShape, token?: string): Promise<void> {
  const transact = (count: number, operationOf: (position: number) => object): Promise<void> =>
    transactAll(port, count, operationOf, token);
  await transact(nodes, (node) => ({ Node: { Verb: 'set', Node: { Node: `node-${node}`, Address: addressOf(node) } } }));
  await transact(instances, (instance) => {
    const Service = { ID: `instance-${instance}`, Service: `svc-${instance % services}`, Port: 8000, Tags: ['v1'] };
    return { Service: { Verb: 'set', Node: `node-${instance % nodes}`, Service } };
  });
  await transact(instances, (instance) => {
    const Check = { Node: `node-${instance % nodes}`, CheckID: `check-${instance}`, Name: 'alive', Status: 'passing' };
    return { Check: { Verb: 'set', Check: { ...Check, ServiceID: `instance-${instance}` } } };
  });
}

/** One service, `svc-0`, with ten instances. */
export const TEN_INSTANCES: CatalogShape = { instances: 10, services: 1, nodes: 10 };

/** The body of a registration that gives the first instance of `svc-0` this tag. */
export function tagChange(tag: string): string {
  return JSON.stringify({
    Node: 'node-0',
    Address: addressOf(0),
    Service: { ID: 'instance-0', Service: 'svc-0', Port: 8000, Tags: [tag] },
  });
}

function addressOf(node: number): string {
  return `127.1.${node >> 8}.${node & 255}`;
}
