import type { CaRoots } from '@lictor/protocol/internal';
import type { Answer, QueryOptions } from '@lictor/sdk';
import { beginMigration } from './lifecycle.ts';
import { Mirror } from './catalog/mirror.ts';
import { type CatalogNode, nodeListing } from './catalog/nodes.ts';
import type { Row } from './changes.ts';
import { CONSISTENT, requireFullAccess, type Cluster } from './cluster.ts';
import { type Migration, requireMigration } from './record.ts';
import { type ReplicatedResource, Replicator, type ReplicatorDeps } from './replicator.ts';
import { aclListings, aclResource } from './resources/acl.ts';
import { entryListings, entryResource } from './resources/config-entries.ts';
import { externalNodeResource, externalRows } from './resources/external-nodes.ts';
import { kvListing, kvResource } from './resources/kv.ts';
import { follow, type Listing, type Problem, runOnce, type Task, type TaskDeps } from './task.ts';

export interface Sync {
  /** Makes one pass of every task. @returns what is not current afterwards @throws when a cluster cannot be read */
  runOnce(): Promise<readonly Problem[]>;
  /** Follows both clusters until the signal aborts. */
  follow(): Promise<void>;
}

type Root = Pick<CaRoots['Roots'][number], 'RootCert' | 'Active'>;

/** Begins or resumes the move from `consul` to `lictor`. @throws Error when the clusters cannot be read, or do not belong together */
export async function openSync(
  consul: Cluster,
  lictor: Cluster,
  snapshotIndex: number | undefined,
  ports: Omit<TaskDeps, 'read'>,
): Promise<Sync> {
  const { logger } = ports;
  const { move, settings } = await beginMigration(consul, lictor, snapshotIndex, ports);
  const replicatorDeps = { lictor: lictor.client, snapshotIndex: move.snapshotIndex, logger };
  const replicating = <R extends Row>(resource: ReplicatedResource<R>, listings: readonly Listing<R>[]): Task<R> => {
    const replicator = new Replicator(resource, replicatorDeps);
    return { name: resource.name, listings, pass: (lists) => replicator.pass(lists.flat()) };
  };
  // Each task has its own loop, so that a revoked token never waits for a large KV store.
  const tasks: readonly Task[] = [
    ...(settings.aclPolicy === 'off' ? [] : [replicating(aclResource(consul, lictor), aclListings(consul))]),
    replicating(entryResource(lictor), await entryListings(consul)),
    catalogTask(consul, lictor, replicatorDeps),
    replicating(kvResource(lictor), [kvListing(consul)]),
    ...(settings.trustDomain === '' ? [] : [rootsTask(consul, lictor)]),
  ];
  const deps: TaskDeps = { ...ports, read: (listing, options) => readVerified(listing, move, options) };

  return {
    runOnce: async () => {
      const problems: (readonly Problem[])[] = [];
      for (const task of tasks) problems.push(await runOnce(task, deps));
      return problems.flat();
    },
    follow: async () => {
      const behind = new Set(tasks);
      const noteState = (task: Task, isCurrent: boolean): void => {
        if (!isCurrent) behind.add(task);
        else if (behind.delete(task) && behind.size === 0) logger.info('Consul and Lictor are in sync');
      };
      await Promise.all(tasks.map((task) => follow(task, deps, (isCurrent) => noteState(task, isCurrent))));
    },
  };
}

function catalogTask(consul: Cluster, lictor: Cluster, deps: ReplicatorDeps): Task<CatalogNode> {
  const logger = deps.logger.named('catalog');
  const toLictor = new Mirror(consul.name, lictor, logger);
  const toConsul = new Mirror(lictor.name, consul, logger);
  const externalNodes = new Replicator(externalNodeResource(lictor), deps);
  return {
    name: 'catalog',
    listings: [nodeListing(consul), nodeListing(lictor)],
    pass: async ([ofConsul = [], ofLictor = []]) => [
      ...(await toLictor.pass(ofConsul, ofLictor)),
      ...(await toConsul.pass(ofLictor, ofConsul)),
      ...(await externalNodes.pass(externalRows(ofConsul))),
    ],
  };
}

/** What a list lacks is removed on the other cluster. So it counts only if its token saw everything throughout, and its cluster is the move's. */
async function readVerified<Item>(listing: Listing<Item>, move: Migration, options: QueryOptions): Promise<Answer<readonly Item[]>> {
  const { cluster } = listing;
  const before = await requireFullAccess(cluster, options.signal);
  const answer = await listing.read({ ...options, ...CONSISTENT });
  const [after] = await Promise.all([requireFullAccess(cluster, options.signal), requireMigration(cluster, move, options.signal)]);
  if (before !== after || answer.meta.resultsFilteredByAcls) throw new Error(`the token for ${cluster.name} was changed during the read`);
  return answer;
}

/**
 * Watches that both CAs sign with the same root. A rotation cannot be copied, because no API gives out the new root's key. The cross-signed
 * certificate keeps calls working only until the cluster that has rotated drops the old root.
 */
function rootsTask(consul: Cluster, lictor: Cluster): Task<Root> {
  return {
    name: 'ca',
    listings: [rootListing(consul), rootListing(lictor)],
    pass: ([ofConsul = [], ofLictor = []]) => Promise.resolve(compareRoots(ofConsul, ofLictor)),
  };
}

function rootListing(cluster: Cluster): Listing<Root> {
  return {
    cluster,
    read: async (options) => {
      const { value, meta } = await cluster.client.connect.caRoots(options);
      return { meta, value: value.Roots };
    },
  };
}

function compareRoots(ofConsul: readonly Root[], ofLictor: readonly Root[]): Problem[] {
  const activeOf = (roots: readonly Root[]): string | undefined => roots.find(({ Active }) => Active)?.RootCert.trim();
  if (activeOf(ofConsul) === activeOf(ofLictor)) return [];
  return [
    {
      what: 'Consul and Lictor sign with different roots',
      why: 'calls between them fail once the old root is dropped; give both the same root with `connect ca set-config`, or finish the move before',
    },
  ];
}
