import { join } from 'node:path';
import { type Backoff, backoffMs, shuffled, sleep } from '@lictor/base';
import type { GossipPool, MembershipEvent } from '@lictor/gossip';
import type { CommonDeps } from '../deps.ts';
import { type KnownMembers, type MemberChange, MemberSnapshot } from './member-snapshot.ts';

/** Keeps a pool's members on disk, so that this agent rejoins the pool without `retry_join`. */
export class MemberSnapshotStore {
  readonly #pool: GossipPool;
  readonly #deps: CommonDeps;
  readonly #snapshot: MemberSnapshot;
  readonly #before: MemberSnapshot['known'];
  readonly #unsubscribe: () => void;

  constructor(pool: GossipPool, dataDir: string, wan: boolean, deps: CommonDeps) {
    this.#pool = pool;
    this.#deps = deps;
    this.#snapshot = new MemberSnapshot(join(dataDir, 'serf', wan ? 'remote.snapshot' : 'local.snapshot'), deps);
    this.#before = this.#snapshot.known;
    this.#unsubscribe = pool.onEvent((event) => {
      const change = toChange(event, pool);
      if (change !== undefined) this.#snapshot.note(change);
    });
  }

  /** Whether the node was a living member when this agent last ran. */
  wasMember(name: string): boolean {
    return this.#before.members.has(name);
  }

  /** Joins the members that were there when this agent last ran. Never rejects. */
  async rejoin(evenAfterLeave: boolean, signal: AbortSignal): Promise<void> {
    if (this.#before.hasLeft && !evenAfterLeave) return;
    await rejoin(this.#before, { ...this.#deps, pool: this.#pool }, signal);
  }

  /** Records that this agent has left. Later events are ignored, so that the file keeps the members for `rejoin_after_leave`. */
  noteLeave(): void {
    this.#snapshot.note({ type: 'left' });
    this.stop();
  }

  stop(): void {
    this.#unsubscribe();
    this.#snapshot.close();
  }
}

function toChange(event: MembershipEvent, { self }: GossipPool): MemberChange | undefined {
  if (event.type === 'conflict' || event.member.name === self.name) return undefined;
  const { name, address } = event.member;
  if (event.type === 'join' || event.type === 'update') return { type: 'alive', name, address };
  return { type: event.type === 'failed' ? 'failed' : 'gone', name };
}

/** The number of previous members that are contacted at the same time. One answer is enough to rejoin. */
const AT_ONCE = 8;
/** The first pause equals the default `retry_interval`. Pauses then double, because the previous members may be gone for good. */
const RETRY: Backoff = { firstMs: 30_000, maxMs: 300_000 };

export interface RejoinDeps extends CommonDeps {
  readonly pool: Pick<GossipPool, 'members' | 'join'>;
}

/** Joins the members that this agent knew when it last ran, and retries until one answers. Never rejects. */
export async function rejoin({ members }: KnownMembers, deps: RejoinDeps, signal: AbortSignal): Promise<void> {
  const { clock, random, logger, pool } = deps;
  const addresses = [...members.values()];
  for (let failures = 1; addresses.length > 0 && !signal.aborted && isAlone(pool); failures++) {
    const order = shuffled(addresses, random);
    for (let start = 0; start < order.length && !signal.aborted && isAlone(pool); start += AT_ONCE) {
      const some = order.slice(start, start + AT_ONCE);
      logger.info('Attempting re-join to previously known nodes', { addresses: some.join(' ') });
      const { joined } = await pool.join(some).catch(() => ({ joined: 0 }));
      if (joined > 0) return logger.info('Re-joined to previously known nodes', { num_agents: joined });
    }
    if (!isAlone(pool)) return;
    const retryMs = Math.round(backoffMs(RETRY, failures, random));
    logger.warn('Failed to re-join any previously known node', { retry_interval: `${retryMs / 1000}s` });
    await sleep(clock, retryMs, signal).catch(() => undefined);
  }
}

/** Whether this agent is the only living member. `retry_join` or another agent's join may have ended that meanwhile. */
function isAlone(pool: Pick<GossipPool, 'members'>): boolean {
  return pool.members().filter(({ status }) => status === 'alive').length <= 1;
}
