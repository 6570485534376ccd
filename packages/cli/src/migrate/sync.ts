import type { Answer, QueryOptions } from '@lictor/sdk';
import { beginMove } from './begin.ts';
import { Mirror } from './catalog/mirror.ts';
import { type CatalogNode, nodeListing } from './catalog/nodes.ts';
import type { Row } from './changes.ts';
import { type Move, requireMove } from './record.ts';
import { Replicator, type ReplicatorDeps, type DataSubject } from './replicator.ts';
import { rootsTask } from './roots.ts';
import { CONSISTENT, requireWholeView, type Side } from './side.ts';
import { aclListings, aclSubject } from './subjects/acl.ts';
import { entryListings, entrySubject } from './subjects/config-entries.ts';
import { externalNodeSubject, externalRows } from './subjects/external-nodes.ts';
import { kvListing, kvSubject } from './subjects/kv.ts';
import { follow, type Listing, type Problem, runOnce, type Task, type TaskDeps } from './task.ts';

export interface Sync {
  /** Makes one pass of every task. @returns what is not current afterwards @throws when a side cannot be read */
  runOnce(): Promise<readonly Problem[]>;
  /** Follows both clusters until the signal aborts. */
  follow(): Promise<void>;
}

/** Begins or resumes the move from `consul` to `lictor`. @throws Error when the clusters cannot be read, or do not belong together */
export async function openSync(
  consul: Side,
  lictor: Side,
  snapshotIndex: number | undefined,
  ports: Omit<TaskDeps, 'read'>,
): Promise<Sync> {
  const { logger } = ports;
  const { move, settings } = await beginMove(consul, lictor, snapshotIndex, ports);
  const replicatorDeps = { lictor: lictor.client, snapshotIndex: move.snapshotIndex, logger };
  const replicating = <R extends Row>(subject: DataSubject<R>, listings: readonly Listing<R>[]): Task<R> => {
    const replicator = new Replicator(subject, replicatorDeps);
    return { name: subject.name, listings, pass: (lists) => replicator.pass(lists.flat()) };
  };
  // Each task has its own loop, so that a revoked token never waits for a large KV store.
  const tasks: readonly Task[] = [
    ...(settings.aclPolicy === 'off' ? [] : [replicating(aclSubject(consul, lictor), aclListings(consul))]),
    replicating(entrySubject(lictor), await entryListings(consul)),
    catalogTask(consul, lictor, replicatorDeps),
    replicating(kvSubject(lictor), [kvListing(consul)]),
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

function catalogTask(consul: Side, lictor: Side, deps: ReplicatorDeps): Task<CatalogNode> {
  const logger = deps.logger.named('catalog');
  const toLictor = new Mirror(consul.name, lictor, logger);
  const toConsul = new Mirror(lictor.name, consul, logger);
  const externalNodes = new Replicator(externalNodeSubject(lictor), deps);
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

/** What a list lacks is removed on the other side. So it counts only if its token saw everything throughout, and its cluster is the move's. */
async function readVerified<Item>(listing: Listing<Item>, move: Move, options: QueryOptions): Promise<Answer<readonly Item[]>> {
  const { side } = listing;
  const before = await requireWholeView(side, options.signal);
  const answer = await listing.read({ ...options, ...CONSISTENT });
  const [after] = await Promise.all([requireWholeView(side, options.signal), requireMove(side, move, options.signal)]);
  if (before !== after || answer.meta.resultsFilteredByAcls) throw new Error(`the token for ${side.name} was changed during the read`);
  return answer;
}
