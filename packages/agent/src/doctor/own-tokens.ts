import type { TokenPermissions } from '@lictor/api/internal';
import { type Clock, doneWithin } from '@lictor/base';
import type { Agent, HeldToken } from '@lictor/client-agent/internal';
import { type Authorizer, isTokenNotFound, unobserved } from '@lictor/mesh/internal';
import type { Secret } from '@lictor/protocol/internal';

/** `unknown` means that the servers do not have the token, and `unresolved` that they have not answered in time. */
type Resolution = Authorizer | 'unknown' | 'unresolved';

export type TokenHolder = Pick<Agent, 'permissions' | 'heldTokens'>;

/** This leaves half of the shortest survey for the network. */
const RESOLVE_TIMEOUT_MS = 1000;

/** Resolves the tokens that an agent holds. Answers are cached, so one that arrives too late serves the next survey. */
export async function resolveOwnTokens(agent: TokenHolder, clock: Clock): Promise<(HeldToken & { readonly resolution: Resolution })[]> {
  const { permissions } = agent;
  if (permissions === undefined) return [];
  const held = agent.heldTokens();
  const resolutions = new Map<string, Resolution>();
  const distinct = new Map(held.map(({ token }) => [token.reveal(), token]));
  const resolving = Array.from(distinct, async ([secret, token]) => resolutions.set(secret, await resolve(permissions, token)));
  await doneWithin(clock, RESOLVE_TIMEOUT_MS, Promise.all(resolving));
  return held.map((each) => ({ ...each, resolution: resolutions.get(each.token.reveal()) ?? 'unresolved' }));
}

/** Names what holds a deleted or expired token. Such a token causes no error until its next use, which may be the next restart. */
export async function findUnknownTokens(agent: TokenHolder, clock: Clock): Promise<string[]> {
  return (await resolveOwnTokens(agent, clock)).filter(({ resolution }) => resolution === 'unknown').map(({ holder }) => holder);
}

async function resolve(permissions: TokenPermissions, token: Secret): Promise<Resolution> {
  try {
    return unobserved(await permissions.resolve(token));
  } catch (error) {
    return isTokenNotFound(error) ? 'unknown' : 'unresolved';
  }
}
