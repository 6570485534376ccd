import { SliceQueue } from '@lictor/base/system';
import {
  type CallOptions,
  type ConfigEntry,
  type ConfigEntryId,
  foldName,
  rejected,
  type Secret,
  UnknownMethodError,
} from '@lictor/protocol/internal';
import { applyReplicatedEntries, CONFIG_ENTRY_REPLICATE, type ConfigEntryReplicateBody } from '../../fsm/commands/config-entry.ts';
import { hasFeature } from '../../fsm/features.ts';
import { findReplicaProblem } from '../../queries/config-changes.ts';
import type { EntryChange } from '../../queries/entry-rules.ts';
import type { StateStore } from '../../state/store.ts';
import { createBatchPacer, fetchRows, inBatches } from '../batches.ts';
import { MAX_ROUND_WAIT_MS, type Replication, ReplicationLoop, type ReplicatorDeps, type RoundResult } from '../loop.ts';
import { refusalOf, roundResultOf } from '../refusals.ts';
import { chainGroupsOf, compareEntries, copyOfEntry, replicatedEntries } from './entries.ts';

export interface ConfigReplicatorDeps extends ReplicatorDeps {
  readonly datacenter: string;
  readonly store: Pick<StateStore, 'rehearse'>;
}

/** The replication of config entries in a secondary datacenter. */
export interface ConfigReplication {
  readonly primaryDatacenter: string;
  readonly loop: ReplicationLoop;
}

/** How soon refused changes are tried again. The primary's answer cannot tell that the local entry which blocked them has changed. */
const REFUSED_RETRY_MS = 10_000;

/** Applies all of the changes or none. @returns why this datacenter refuses them, or undefined when they were applied */
export type TryChanges = (changes: readonly EntryChange[]) => Promise<string | undefined>;

export interface RefusedChange {
  readonly change: EntryChange;
  readonly problem: string;
}

/** The most entries that the primary can have changed in one step, by `config apply`. */
const MAX_JOINT_CHANGES = 1000;

export function createConfigReplication(primaryDatacenter: string, deps: ConfigReplicatorDeps): ConfigReplication {
  return { primaryDatacenter, loop: new ReplicationLoop(new ConfigReplicator(primaryDatacenter, deps), deps) };
}

/** Makes this datacenter's entries of the replicated kinds equal to the primary's. Each round compares the hashes of all of them. */
class ConfigReplicator implements Replication {
  readonly name = 'config entry';
  readonly #primary: string;
  readonly #deps: ConfigReplicatorDeps;
  readonly #slices: SliceQueue;
  #maxWaitMs = MAX_ROUND_WAIT_MS;

  constructor(primaryDatacenter: string, deps: ConfigReplicatorDeps) {
    this.#primary = primaryDatacenter;
    this.#deps = deps;
    this.#slices = new SliceQueue(deps.clock);
  }

  async round(knownIndex: number, token: Secret, signal: AbortSignal): Promise<RoundResult> {
    const { clock, server } = this.#deps;
    if (!hasFeature(this.#deps.reader(), 'config-entry-replication'))
      throw rejected('Config entries are replicated once all servers run a version that can do it');
    const options = { token, signal, datacenter: this.#primary };
    const query = { minIndex: knownIndex, maxWaitMs: this.#maxWaitMs };
    const remote = await server.call('ConfigEntry.ReplicaList', { knownIndex }, { ...options, query }).catch(explainOldPrimary);
    const local = replicatedEntries(this.#deps.reader());
    const { outdated, deletions } = await this.#slices.run(compareEntries(local, remote.value));
    const pace = createBatchPacer(clock, signal);
    // Writes come before deletions, so that a replaced route is not missing in between.
    const refused = await applyAccepted([...(await this.#fetch(outdated, options)), ...deletions], local, (changes) =>
      this.#try(changes, pace),
    );
    this.#maxWaitMs = refused.length === 0 ? MAX_ROUND_WAIT_MS : REFUSED_RETRY_MS;
    return roundResultOf(remote.meta.index, refused.map(describeRefusal));
  }

  measure(isHealthy: boolean, index: number): void {
    const { metrics } = this.#deps;
    metrics.setGauge('leader.replication.config-entries.status', Number(isHealthy));
    metrics.setGauge('leader.replication.config-entries.index', index);
  }

  async #fetch(outdated: readonly ConfigEntryId[], options: CallOptions): Promise<EntryChange[]> {
    const read = async (ids: readonly ConfigEntryId[]) => (await this.#deps.server.call('ConfigEntry.ReplicaRead', { ids }, options)).value;
    const writes: EntryChange[] = [];
    for await (const [, entry] of fetchRows(outdated, read)) writes.push({ kind: entry.Kind, name: entry.Name, next: copyOfEntry(entry) });
    return writes;
  }

  /** Rehearses the changes before it proposes them, so that a lasting conflict does not fill the log with refused commands. */
  async #try(changes: readonly EntryChange[], pace: () => Promise<void>): Promise<string | undefined> {
    const { datacenter, logger, store } = this.#deps;
    const body: ConfigEntryReplicateBody = {
      writes: changes.flatMap(({ next }) => next ?? []),
      deletions: changes.flatMap(({ kind, name, next }) => (next === undefined ? { kind, name } : [])),
    };
    await this.#slices.turn();
    const problem =
      findReplicaProblem(this.#deps.reader(), changes, datacenter) ?? store.rehearse((txn) => applyReplicatedEntries(txn, body))?.message;
    if (problem !== undefined) return problem;
    await pace();
    const refusal = await refusalOf(this.#deps.propose(CONFIG_ENTRY_REPLICATE, body));
    if (refusal !== undefined) return refusal;
    for (const { kind, name } of body.deletions) logger.info('deleted a config entry that the primary datacenter lacks', { kind, name });
    return undefined;
  }
}

function explainOldPrimary(thrown: unknown): never {
  if (!(thrown instanceof UnknownMethodError)) throw thrown;
  throw rejected('the servers of the primary datacenter run a version that cannot replicate config entries');
}

function describeRefusal({ change: { kind, name, next }, problem }: RefusedChange): string {
  return `cannot ${next === undefined ? 'delete' : 'write'} ${kind}/${name}: ${problem}`;
}

/**
 * Applies as many changes as this datacenter accepts, and returns the others. Every state on the way is valid.
 *
 * 1. Whole batches come first, so that what the primary has changed in one small step is one step here too.
 * 2. The changes of refused batches are tried singly for as long as one succeeds, because each may have waited for another.
 * 3. Some changes are valid only together, such as a new protocol for a router and its destination. The rest is therefore tried in groups
 *    of linked services, so that a conflict holds back only its own group.
 * 4. What remains is tried as a whole, because `proxy-defaults` affects every group.
 */
async function applyAccepted(
  changes: readonly EntryChange[],
  local: readonly ConfigEntry[],
  tryChanges: TryChanges,
): Promise<readonly RefusedChange[]> {
  let refused: RefusedChange[] = [];
  for await (const batch of inBatches(changes)) {
    const problem = await tryChanges(batch);
    if (problem !== undefined) refused.push(...batch.map((change) => ({ change, problem })));
  }
  for (let before = Infinity; refused.length > 0 && refused.length < before; ) {
    before = refused.length;
    refused = await trySingly(refused, tryChanges);
  }
  if (refused.length < 2) return refused;
  const groups = chainGroupsOf([...local, ...changes.flatMap(({ next }) => next ?? [])]);
  const rest: RefusedChange[] = [];
  for (const group of Map.groupBy(refused, ({ change }) => groups.get(foldName(change.name))).values())
    rest.push(...(await tryTogether(group, tryChanges)));
  return tryTogether(rest, tryChanges);
}

async function tryTogether(refused: readonly RefusedChange[], tryChanges: TryChanges): Promise<readonly RefusedChange[]> {
  if (refused.length < 2 || refused.length > MAX_JOINT_CHANGES) return refused;
  return (await tryChanges(refused.map(({ change }) => change))) === undefined ? [] : refused;
}

async function trySingly(pending: readonly RefusedChange[], tryChanges: TryChanges): Promise<RefusedChange[]> {
  const refused: RefusedChange[] = [];
  for (const { change } of pending) {
    const problem = await tryChanges([change]);
    if (problem !== undefined) refused.push({ change, problem });
  }
  return refused;
}
