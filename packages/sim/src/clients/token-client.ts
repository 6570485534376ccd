import { type AclToken, aclTokenRequest, type Consistency, decode, Secret } from '@lictor/protocol/internal';
import { MANAGEMENT_TOKEN } from '../cluster/cluster.ts';
import type { CallOutcome } from './caller.ts';
import { KEYS } from './kv-client.ts';
import { CALL_MS, type ClientWorld, pick, think } from './world.ts';

const AS_MANAGER = { token: MANAGEMENT_TOKEN };
const USES = 4;

/** Creates tokens, uses them on random servers, and deletes them. A token works from its creation to its deletion, and no longer. */
export class TokenClient {
  readonly #world: ClientWorld;

  constructor(world: ClientWorld) {
    this.#world = world;
  }

  async run(): Promise<void> {
    const { caller, counts, random, servers } = this.#world;
    const hooks = { withinMs: CALL_MS };
    while (!this.#world.isOver) {
      await think(this.#world);
      const creator = pick(random, servers());
      const request = { token: decode(aclTokenRequest, {}), isCreate: true };
      const created = creator && (await caller.call(creator, 'ACL.TokenSet', request, AS_MANAGER, hooks));
      if (created?.kind !== 'ok') continue;
      const token = created.reply.value;
      await this.#use(token, undefined);
      const deleter = pick(random, servers());
      const deleted = deleter && (await caller.call(deleter, 'ACL.TokenDelete', { id: token.AccessorID }, AS_MANAGER, hooks));
      if (deleted?.kind !== 'ok') continue;
      counts.revokedTokens++;
      await this.#use(token, deleted.reply.index);
    }
  }

  async #use({ SecretID }: AclToken, deletedAt: number | undefined): Promise<void> {
    const { answers, caller, random, report, scheduler, servers } = this.#world;
    const token = new Secret(SecretID);
    for (let count = 0; count < USES && !this.#world.isOver; count++) {
      await think(this.#world);
      const server = pick(random, servers());
      if (server === undefined) continue;
      const consistency = pick<Consistency>(random, ['stale', 'stale', 'default']) ?? 'stale';
      const what = `a ${consistency} read at ${server.machine.name}`;
      let [floor, sinceMs] = [0, 0];
      const before = (): void => {
        sinceMs = scheduler.nowMs;
        floor = server.server.consensus.isCatchingUp === true ? 0 : server.server.store.appliedIndex;
      };
      const after = (answer: CallOutcome<unknown>): void => {
        if (deletedAt === undefined && answer.kind === 'refused' && answer.code === 'permission-denied' && consistency !== 'stale') {
          report(`token: ${what} refuses a token that exists`);
        }
        if (deletedAt === undefined || answer.kind !== 'ok') return;
        if (server.wasOutdatedSince(sinceMs)) floor = answers.floorAfterFailure(server, sinceMs);
        if (consistency !== 'stale' || floor >= deletedAt) report(`token: ${what} accepts a token that was deleted at ${deletedAt}`);
      };
      await caller.call(server, 'KVS.Get', { key: KEYS[0] }, { token, query: { consistency } }, { before, after, withinMs: CALL_MS });
    }
  }
}
