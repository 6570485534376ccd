import { type Logger, messageOf, type Random } from '@lictor/base';
import { foldName } from '@lictor/protocol/internal';
import { attemptEach } from './attempt.ts';
import { Mirror } from './catalog/mirror.ts';
import { kindOf, livenessOf, nodeListing, servicesOf } from './catalog/nodes.ts';
import { type Cluster, CONSISTENT, readClusterSettings, requireFullAccess, type Settings } from './cluster.ts';
import { type Migration, readMigration, removeRecord, requireMigration, writeMigration } from './record.ts';
import { describeProblem } from './task.ts';

export interface BeginDeps {
  readonly random: Random;
  readonly logger: Logger;
}

/** The settings in which the clusters must agree, with what would go wrong otherwise. */
const SHARED_SETTINGS: readonly (readonly [keyof Settings, string, string])[] = [
  ['datacenter', 'datacenter', 'proxies would refuse the certificates of the other side'],
  ['aclPolicy', 'default policy of ACLs', 'a token would have other rights on each side'],
  ['intentionPolicy', 'default policy of intentions', 'one side would allow calls that the other denies'],
  ['trustDomain', 'trust domain', 'restore a snapshot of this Consul in Lictor first'],
];

/**
 * Checks that the two clusters belong together, and begins the move unless it has begun.
 * @param snapshotIndex The index of the snapshot that Lictor has restored; only the first start needs it
 * @throws Error that says what to do, before anything is written
 */
export async function beginMigration(
  consul: Cluster,
  lictor: Cluster,
  snapshotIndex: number | undefined,
  deps: BeginDeps,
): Promise<{ readonly move: Migration; readonly settings: Settings }> {
  const [settings, own] = await Promise.all([readOrExplain(consul, readClusterSettings), readOrExplain(lictor, readClusterSettings)]);
  const [foreignIndex, ownIndex] = await Promise.all([consul, lictor].map(maybeAppliedIndex));
  if (foreignIndex !== undefined || ownIndex === undefined)
    throw new Error('-consul-http-addr must be an agent of Consul, and -http-addr one of Lictor');
  for (const [field, name, consequence] of SHARED_SETTINGS) {
    if (settings[field] !== own[field])
      throw new Error(`the ${name} is "${settings[field]}" in Consul and "${own[field]}" in Lictor: ${consequence}`);
  }

  const move = await readMigration(lictor);
  if (move !== undefined) {
    await requireMigration(consul, move);
    if (snapshotIndex === undefined || snapshotIndex === move.snapshotIndex) return { move, settings };
    throw new Error(`this move began with -snapshot-index=${move.snapshotIndex}`);
  }
  if (snapshotIndex === undefined)
    throw new Error('the first start needs -snapshot-index: the index that `consul snapshot save` has printed');
  // Rows up to this index count as Consul's, so one that is too high would have Lictor's own rows removed.
  if (snapshotIndex > ownIndex)
    throw new Error(`Lictor has not restored a snapshot with the index ${snapshotIndex}: its own is ${ownIndex}`);
  await replaceRestoredNodes(consul, lictor, snapshotIndex, deps.logger);
  return { move: await writeMigration(consul, lictor, snapshotIndex, deps.random), settings };
}

/** The names of the running agents of a cluster that have services. */
export async function findServingNodes(cluster: Cluster): Promise<string[]> {
  await requireFullAccess(cluster);
  const { value } = await nodeListing(cluster).read(CONSISTENT);
  return value.filter((node) => livenessOf(node) === 'passing' && servicesOf(node).length > 0).map(({ Node }) => Node);
}

/** Removes the record and the copies from one cluster. The record goes first, which halts a sync that still runs. @returns the number of copies */
export async function removeMigrationState(cluster: Cluster): Promise<number> {
  await requireFullAccess(cluster);
  await removeRecord(cluster);
  const { value } = await nodeListing(cluster).read(CONSISTENT);
  const copies = value.filter((node) => kindOf(node) === 'copy').map(({ Node }) => ({ id: Node }));
  const [problem] = await attemptEach(copies, ({ id }) => cluster.client.catalog.deregister({ Node: id }));
  if (problem !== undefined) throw new Error(describeProblem(problem));
  return copies.length;
}

/** Returns the index of a Lictor's log, and undefined for Consul. The request, for an empty batch, writes nothing. */
async function maybeAppliedIndex({ client }: Cluster): Promise<number | undefined> {
  const response = await client.http.stream('PUT', '/v1/config-batch', { body: '[]', parameters: { plan: true } });
  response.body.resume();
  const index = response.header('x-lictor-applied-index');
  return index === '' ? undefined : Number(index);
}

/**
 * The snapshot has the nodes of Consul's agents with their health of that moment, which nothing updates. Their copies are written before
 * they are removed, so that each service keeps its instances and its virtual IP.
 */
async function replaceRestoredNodes(consul: Cluster, lictor: Cluster, snapshotIndex: number, logger: Logger): Promise<void> {
  const { client } = lictor;
  const { value: nodes } = await nodeListing(lictor).read(CONSISTENT);
  await new Mirror(consul.name, lictor, logger).pass((await nodeListing(consul).read(CONSISTENT)).value, nodes);

  const createIndexes = new Map((await client.catalog.nodes(CONSISTENT)).value.map(({ Node, CreateIndex }) => [Node, CreateIndex]));
  const members = new Set((await client.agent.members()).map(({ Name }) => foldName(Name)));
  const restored = nodes
    .filter((node) => kindOf(node) === 'agent' && !members.has(foldName(node.Node)))
    .filter(({ Node }) => (createIndexes.get(Node) ?? Infinity) <= snapshotIndex)
    .map(({ Node }) => ({ id: Node }));
  const [problem] = await attemptEach(restored, ({ id }) => client.catalog.deregister({ Node: id }));
  if (problem !== undefined) throw new Error(`a node of the snapshot cannot be removed: ${describeProblem(problem)}`);
}

async function readOrExplain<T>(cluster: Cluster, read: (cluster: Cluster) => Promise<T>): Promise<T> {
  try {
    return await read(cluster);
  } catch (error) {
    throw new Error(`${cluster.name} cannot be read: ${messageOf(error)}`, { cause: error });
  }
}
