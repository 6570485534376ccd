import type { Secret } from '@lictor/protocol/internal';
import type { AgentTokenStore } from '../acl/index.ts';
import type { LocalState } from './state.ts';

/** The recovery token is missing, because the agent never sends it to the servers. */
const OWN_TOKENS = [
  ['default', 'acl.tokens.default'],
  ['agent', 'acl.tokens.agent'],
  ['dns', 'acl.tokens.dns'],
  ['replication', 'acl.tokens.replication'],
  ['configFileRegistration', 'acl.tokens.config_file_service_registration'],
] as const;

/** A token that an agent keeps for later calls to the servers. */
export interface HeldToken {
  readonly kind: (typeof OWN_TOKENS)[number][0] | 'service' | 'check';
  /** What uses the token, such as `service "web"` or `acl.tokens.dns`. */
  readonly holder: string;
  readonly token: Secret;
}

/** Lists the tokens in use. A check that has the same token as its service is left out. */
export function listHeldTokens(own: AgentTokenStore, { services, checks }: LocalState): HeldToken[] {
  const held = OWN_TOKENS.map(([kind, holder]): HeldToken => ({ kind, holder, token: own.get(kind) }));
  for (const [id, { token, isDeleted }] of services) {
    if (!isDeleted) held.push({ kind: 'service', holder: `service ${JSON.stringify(id)}`, token });
  }
  for (const [id, { token, isDeleted, check }] of checks) {
    const isOwn = token.reveal() !== services.get(check.ServiceID)?.token.reveal();
    if (!isDeleted && isOwn) held.push({ kind: 'check', holder: `check ${JSON.stringify(id)}`, token });
  }
  return held.filter(({ token }) => !token.isEmpty);
}
