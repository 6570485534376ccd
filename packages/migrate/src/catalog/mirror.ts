import type { Logger } from '@lictor/base';
import { attemptEach } from '../attempt.ts';
import type { Cluster } from '../cluster.ts';
import type { Problem } from '../task.ts';
import { findCopies } from './copies.ts';
import type { CatalogNode } from './nodes.ts';
import { findRequests, makeRequests, type Registered } from './registrations.ts';

/** Keeps the copies that one cluster has of the other's nodes. */
export class Mirror {
  readonly #from: Cluster['name'];
  readonly #to: Cluster;
  readonly #logger: Logger;
  /** By the name of the copy. After a start it is empty, so every copy is written once. */
  #registered = new Map<string, Registered>();

  constructor(from: Cluster['name'], to: Cluster, logger: Logger) {
    this.#from = from;
    this.#to = to;
    this.#logger = logger;
  }

  async pass(source: readonly CatalogNode[], target: readonly CatalogNode[]): Promise<readonly Problem[]> {
    const { name, client } = this.#to;
    const { wanted, obsolete, problems } = findCopies(this.#from, source, target);
    const copies = wanted.map((copy) => ({
      ...copy,
      id: copy.node.Node,
      registered: this.#registered.get(copy.node.Node) ?? new Map<string, string>(),
    }));
    this.#registered = new Map(copies.map(({ id, registered }) => [id, registered]));

    const unwritten = await attemptEach(copies, async ({ id, node, present, registered }) => {
      const isNew = present === undefined && registered.size === 0;
      await makeRequests(client, findRequests(node, present, registered), registered);
      if (isNew) this.#logger.info(`added a copy to ${name}`, { node: id });
    });
    const unremoved = await attemptEach(
      obsolete.map((id) => ({ id })),
      async ({ id }) => {
        await client.catalog.deregister({ Node: id });
        this.#logger.info(`removed a copy from ${name}`, { node: id });
      },
    );
    return [...problems, ...unwritten, ...unremoved].map(({ what, why }) => ({
      what: `${JSON.stringify(what)} in ${name} is not current`,
      why,
    }));
  }
}
