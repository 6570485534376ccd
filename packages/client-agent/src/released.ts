// The shapes that releases have promised, as adapters over the complete types. Only the entry points of packages use them.
import type { ReleasedLifecycle, TokenPermissions } from '@lictor/api/internal';
import { completeConfig, overlay, type ReleasedConfig } from '@lictor/config/internal';
import * as complete from './agent.ts';

type LaterMember = 'registrationToken' | 'lastSync' | 'heldTokens';

export type AgentDeps = complete.AgentDeps<ReleasedConfig>;

/** One agent: its services, checks, cache and anti-entropy. The HTTP API and DNS are built on these members. */
export interface Agent
  extends Omit<complete.Agent, LaterMember | 'config' | 'lifecycle' | 'permissions'>,
    Partial<Pick<complete.Agent, LaterMember>> {
  /** The configuration in force; a reload can change it. */
  config(): ReleasedConfig;
  readonly lifecycle: ReleasedLifecycle;
  /** Resolves the tokens of callers to their permissions. Undefined while ACLs are disabled. */
  readonly rights?: TokenPermissions | undefined;
}

export function createAgent(initial: ReleasedConfig, deps: AgentDeps): Agent {
  const loadConfig = () => completeConfig(deps.loadConfig());
  return toReleasedAgent(complete.createAgent(completeConfig(initial), overlay(deps, { loadConfig })));
}

export function toReleasedAgent({ permissions, ...agent }: complete.Agent): Agent {
  return { ...agent, rights: permissions };
}
