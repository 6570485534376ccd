import { arch, availableParallelism, platform } from 'node:os';
import type { AgentStats } from '@lictor/api/internal';
import type { Agent } from '@lictor/client-agent/internal';
import type { RuntimeConfig } from '@lictor/config/internal';
import { formatDuration, type RaftStats } from '@lictor/protocol/internal';
import type { Server } from '@lictor/server/internal';

// These functions collect the output of `lictor info` from all parts of the process.

/** Go's names for the processor architectures that Node names differently. */
const ARCHITECTURES: Readonly<Record<string, string>> = { x64: 'amd64', ia32: '386' };

/** Collects all sections of `lictor info`. `role` has the sections that differ between a server and a client. */
export function collectStats(agent: Agent, role: AgentStats): AgentStats {
  return {
    agent: agent.stats(),
    ...role,
    runtime: {
      arch: ARCHITECTURES[arch()] ?? arch(),
      cpu_count: String(availableParallelism()),
      max_procs: String(availableParallelism()),
      os: platform(),
      version: `node${process.version.slice(1)}`,
    },
    serf_lan: gossipStats(agent, false),
    ...(agent.config().server && { serf_wan: gossipStats(agent, true) }),
  };
}

export function serverStats(config: RuntimeConfig, { consensus }: Server, knownDatacenters: number): AgentStats {
  const raft = consensus.stats();
  return {
    consul: {
      ...commonStats(config),
      bootstrap: String(config.bootstrap),
      known_datacenters: String(knownDatacenters),
      leader: String(consensus.isLeader),
      leader_addr: consensus.leaderAddress,
    },
    raft: {
      applied_index: String(raft.appliedIndex),
      commit_index: String(raft.commitIndex),
      fsm_pending: '0',
      last_contact: lastContact(raft),
      last_log_index: String(raft.lastLogIndex),
      last_log_term: String(raft.lastLogTerm),
      last_snapshot_index: String(raft.lastSnapshotIndex),
      last_snapshot_term: String(raft.lastSnapshotTerm),
      num_peers: String(raft.numPeers),
      protocol_version: '3',
      protocol_version_max: '3',
      protocol_version_min: '0',
      state: raft.state,
      term: String(raft.term),
    },
  };
}

export function clientStats(config: RuntimeConfig, knownServers: number): AgentStats {
  return { consul: { ...commonStats(config), known_servers: String(knownServers) } };
}

function commonStats(config: RuntimeConfig): Readonly<Record<string, string>> {
  return { acl: config.aclEnabled ? 'enabled' : 'disabled', server: String(config.server) };
}

/** The last contact as Consul prints it: `0` on the leader, `never`, or how long ago it was. */
function lastContact({ state, lastContactMs }: RaftStats): string {
  if (state === 'Leader') return '0';
  return lastContactMs === undefined ? 'never' : formatDuration(lastContactMs);
}

function gossipStats(agent: Agent, wan: boolean): Readonly<Record<string, string>> {
  const { encrypted, member_queue: _queue, ...counters } = agent.membership.stats(wan);
  const texts = Object.entries(counters).map(([name, value]) => [name, String(value)] as const);
  return Object.fromEntries(
    [...texts, ['encrypted', String(encrypted === 1)] as const].toSorted(([one], [other]) => (one < other ? -1 : 1)),
  );
}
