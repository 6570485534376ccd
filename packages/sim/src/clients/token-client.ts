import { randomItem } from '@lictor/base';
import { type AclToken, aclTokenRequest, decode, Secret } from '@lictor/protocol/internal';
import { MANAGEMENT_TOKEN } from '../cluster/cluster.ts';
import type { CallOutcome } from './caller.ts';
import { KEYS } from './kv-client.ts';
import { CALL_MS, type ClientWorld, think } from './world.ts';

const AS_MANAGER = { token: MANAGEMENT_TOKEN };
const USES = 4;

/** Creates tokens, uses them on random servers, and deletes them. A token works from its creation to its deletion, and no longer. */
export async function runTokenClient(world: ClientWorld): Promise<void> {
  const { caller, counts, random, servers } = world;
  const hooks = { withinMs: CALL_MS };
  while (!world.isOver) {
    await think(world);
    const creator = randomItem(random, servers());
    const request = { token: decode(aclTokenRequest, {}), isCreate: true };
    const created = creator && (await caller.call(creator, 'ACL.TokenSet', request, AS_MANAGER, hooks));
    if (created?.kind !== 'ok') continue;
    const token = created.reply.value;
    await use(world, token, undefined);
    const deleter = randomItem(random, servers());
    const deleted = deleter && (await caller.call(deleter, 'ACL.TokenDelete', { id: token.AccessorID }, AS_MANAGER, hooks));
    if (deleted?.kind !== 'ok') continue;
    counts.revokedTokens++;
    await use(world, token, deleted.reply.index);
  }
}

async function use(world: ClientWorld, { SecretID }: AclToken, deletedAt: number | undefined): Promise<void> {
  const { answers, caller, random, report, scheduler, servers } = world;
  const token = new Secret(SecretID);
  for (let count = 0; count < USES && !world.isOver; count++) {
    await think(world);
    const server = randomItem(random, servers());
    if (server === undefined) continue;
    const consistency = randomItem(random, ['stale', 'stale', 'default']);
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
