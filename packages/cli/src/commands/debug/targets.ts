import type { LictorClient } from '@lictor/sdk';
import { hiddenOf } from '../../framework/hidden.ts';

/** The values of `-capture`. The first six are Consul's. */
export const TARGETS = ['metrics', 'logs', 'pprof', 'host', 'agent', 'members', 'raft', 'autopilot', 'proxies'] as const;
export type Target = (typeof TARGETS)[number];

/** An answer of the agent that becomes a JSON file. */
export interface Reading {
  readonly target: Target;
  readonly file: string;
  readonly read: (client: LictorClient, signal: AbortSignal, warn: (message: string) => void) => Promise<unknown>;
}

export const READ_ONCE: readonly Reading[] = [
  { target: 'host', file: 'host.json', read: get('/v1/agent/host') },
  { target: 'agent', file: 'agent.json', read: get('/v1/agent/self') },
  // Consul's file of this name has the WAN pool.
  { target: 'members', file: 'members.json', read: list('/v1/agent/members', 'node:read', { wan: '1' }) },
  { target: 'members', file: 'members-lan.json', read: list('/v1/agent/members', 'node:read') },
  // The metrics are also read once, because their stream sends nothing until the agent's current interval ends.
  { target: 'metrics', file: 'metrics.json', read: get('/v1/agent/metrics') },
];

export const READ_EACH_INTERVAL: readonly Reading[] = [
  // A stale read also works without a leader, which is when this file is needed most.
  { target: 'raft', file: 'raft.json', read: (client, signal) => client.operator.raftConfiguration({ consistency: 'stale', signal }) },
  { target: 'autopilot', file: 'autopilot.json', read: get('/v1/operator/autopilot/state') },
  { target: 'proxies', file: 'proxies.json', read: list('/v1/agent/lictor/proxies', 'service:write') },
  { target: 'pprof', file: 'report.json', read: get('/debug/pprof/goroutine') },
];

export function parseTargets(names: readonly string[]): readonly Target[] {
  const targets = names.map((name) => {
    const target = TARGETS.find((known) => known === (name === 'cluster' ? 'members' : name));
    if (target === undefined) throw new Error(`target not found: ${name}. The targets are ${TARGETS.join(', ')}.`);
    return target;
  });
  return targets.length === 0 ? TARGETS : [...new Set(targets)];
}

/**
 * Reads a list that the agent filters by ACLs instead of refusing it. The filtering is reported, because a short list would mislead its
 * reader.
 */
function list(path: string, permission: string, parameters: Record<string, string> = {}): Reading['read'] {
  return async (client, signal, warn) => {
    const { value, meta } = await client.http.query(path, { signal, parameters });
    const hidden = hiddenOf(meta);
    if (hidden === 'all') throw new Error(`the ACL token hides all of them, because it lacks ${permission}`);
    if (hidden === 'some') warn(`those for which the ACL token lacks ${permission} are left out`);
    return value;
  };
}

function get(path: string): Reading['read'] {
  return async (client, signal) => (await client.http.query(path, { signal })).value;
}
